import { idToText } from "@touchmark/core";
import { fileDigests, holds } from "@touchmark/state";
import { formatDeadline, getIfReadable, participantName, resolve } from "@touchmark/tasks";
import type { Command } from "commander";
import { defineCommand, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { group } from "../terminal/groups.ts";

export function addHoldCommands(program: Command, sessionOf: SessionOf): void {
  const command = defineCommand(group(program, "pay hold"), "show", {
    summary: "Show a hold or a redemption",
    examples: ["pay hold show hold1… --as cy"],
  }).argument("<hold>", "The hold's id");
  onRead(command, sessionOf, async (cli, name: string, _: object) => {
    const { client } = cli;
    const { id, record } = await resolve(client, holds, name);
    const { payer, left, currency, owner, until } = record;
    const file =
      owner.kind === "redemption"
        ? await getIfReadable(client, fileDigests, { registrant: payer, digest: owner.payout })
        : undefined;
    cli.out.record({
      hold: idToText("hold", id),
      left: await client.money(left, currency),
      payer: await participantName(client, payer),
      ...(owner.kind === "parties" && {
        payee: await participantName(client, owner.payee),
        releaser: await participantName(client, owner.releaser),
      }),
      ...(owner.kind === "redemption" && { issuer: await participantName(client, owner.issuer) }),
      instructions: file && idToText("file", file),
      expires: until && formatDeadline(until),
    });
    cli.out.verification(true);
  });
}
