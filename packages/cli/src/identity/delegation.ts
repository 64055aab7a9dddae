import { shortId, timeToText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { participantName } from "@touchmark/tasks";
import {
  acceptDelegation,
  delegationsWith,
  describeScope,
  offerDelegation,
  revokeDelegations,
} from "@touchmark/tasks/identity";
import type { Command } from "commander";
import { defineCommand, onRead, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { group } from "../terminal/groups.ts";
import { parseScope, type ScopeFlags, withScopeFlags } from "./scope-flags.ts";

function addOffer(noun: Command, sessionOf: SessionOf): void {
  const offer = defineCommand(noun, "offer <participant>", {
    summary: "Let another participant act for you, within limits",
    details: "After accepting, the participant adds --for YOU to its commands.",
    examples: ["participant delegation create ben --allow pay.transfer --limit 100EUR --expires 30d --as cy"],
  });
  onWrite(withScopeFlags(offer, "30d"), sessionOf, async (cli, name: string, flags: ScopeFlags) => {
    if (flags.allow === undefined)
      throw usageError("no operation given", "Pass one with --allow, such as --allow pay.transfer.");
    const to = await cli.participant(name);
    const { delegation } = await offerDelegation(cli.client, { ...(await parseScope(cli, flags)), to });
    cli.done({
      message: `Offered a delegation, which ${name} must accept.`,
      fields: { delegation: idToText("dlgt", delegation) },
      next: [`participant delegation accept ${shortId("acct", await cli.client.me())}`],
    });
  });
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineCommand(noun, "show <participant>", {
    summary: "Show the delegations between you and a participant",
    examples: ["participant delegation show ben --as cy"],
  });
  onRead(show, sessionOf, async (cli, name: string, _: object) => {
    const { client } = cli;
    for (const { from, to, record } of await delegationsWith(client, await cli.participant(name))) {
      const [operations, spending, only] = (await describeScope(client, record)).map((it) => it.value);
      cli.out.record({
        delegation: idToText("dlgt", record.id),
        from: await participantName(client, from),
        to: await participantName(client, to),
        status: record.accepted ? "ACCEPTED" : "OFFERED",
        ...{ operations, spending, only },
        expires: timeToText(record.until),
      });
    }
  });
}

/** Acting for another participant. */
export function addDelegationCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "participant delegation");
  addOffer(noun, sessionOf);
  const accept = defineCommand(noun, "accept <participant>", {
    summary: "Accept the delegation that a participant offered you",
    examples: ["participant delegation accept cy --as ben"],
  });
  onWrite(accept, sessionOf, async (cli, name: string, _: object) => {
    const from = await cli.participant(name);
    await acceptDelegation(cli.client, { from });
    const message = `Accepted. To act for ${name}, add --for ${shortId("acct", from)} to a command.`;
    cli.done({ message, fields: { for: idToText("acct", from) } });
  });
  const revoke = defineCommand(noun, "revoke <participant>", {
    summary: "End the delegations between you and a participant",
    examples: ["participant delegation revoke ben --as cy"],
  });
  onWrite(revoke, sessionOf, async (cli, name: string, _: object) => {
    const other = await cli.participant(name);
    await revokeDelegations(cli.client, { other });
    cli.done({
      message: `Ended the delegation with ${name}.`,
      fields: { participant: idToText("acct", other) },
    });
  });
  addShow(noun, sessionOf);
}
