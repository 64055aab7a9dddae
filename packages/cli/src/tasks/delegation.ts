import {
  acceptDelegation,
  delegationsWith,
  describeScope,
  idToText,
  offerDelegation,
  participantName,
  revokeDelegations,
  shortId,
  timeToText,
} from "@touchmark/client";
import type { Command } from "commander";
import { usageError } from "../common/errors.ts";
import { subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite } from "../common/task.ts";
import { parseScope, type ScopeFlags, withScopeFlags } from "./scope-flags.ts";

function addOffer(noun: Command, sessionOf: SessionOf): void {
  const offer = defineTask(noun, "offer <participant>", {
    summary: "Let another participant act for you, within limits",
    details: "After accepting, the participant adds --for YOU to its commands.",
    examples: ["delegation offer ben --allow pay.transfer --limit 100EUR --expires 30d --as cy"],
  });
  onWrite(withScopeFlags(offer, "30d"), sessionOf, async (task, name: string, flags: ScopeFlags) => {
    if (flags.allow === undefined)
      throw usageError("no operation given", "Pass one with --allow, such as --allow pay.transfer.");
    const to = await task.participant(name);
    const { delegation } = await offerDelegation(task.client, { ...(await parseScope(task, flags)), to });
    task.done({
      message: `Offered a delegation, which ${name} must accept.`,
      fields: { delegation: idToText("dlgt", delegation) },
      next: [`delegation accept ${shortId("acct", await task.client.me())}`],
    });
  });
}

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineTask(noun, "show <participant>", {
    summary: "Show the delegations between you and a participant",
    examples: ["delegation show ben --as cy"],
  });
  onRead(show, sessionOf, async (task, name: string, _: object) => {
    const { client } = task;
    for (const { from, to, record } of await delegationsWith(client, await task.participant(name))) {
      const [operations, spending, only] = (await describeScope(client, record)).map((it) => it.value);
      task.out.record({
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
export function addDelegationTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "delegation");
  addOffer(noun, sessionOf);
  const accept = defineTask(noun, "accept <participant>", {
    summary: "Accept the delegation that a participant offered you",
    examples: ["delegation accept cy --as ben"],
  });
  onWrite(accept, sessionOf, async (task, name: string, _: object) => {
    const from = await task.participant(name);
    await acceptDelegation(task.client, { from });
    const message = `Accepted. To act for ${name}, add --for ${shortId("acct", from)} to a command.`;
    task.done({ message, fields: { for: idToText("acct", from) } });
  });
  const revoke = defineTask(noun, "revoke <participant>", {
    summary: "End the delegations between you and a participant",
    examples: ["delegation revoke ben --as cy"],
  });
  onWrite(revoke, sessionOf, async (task, name: string, _: object) => {
    const other = await task.participant(name);
    await revokeDelegations(task.client, { other });
    task.done({
      message: `Ended the delegation with ${name}.`,
      fields: { participant: idToText("acct", other) },
    });
  });
  addShow(noun, sessionOf);
}
