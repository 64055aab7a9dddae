import { idToText } from "@touchmark/core";
import { fileDigests, holds } from "@touchmark/state";
import { formatDeadline, getIfReadable, participantName, resolve } from "@touchmark/tasks";
import { command } from "../session/command.ts";

export const addHoldCommands = command("pay hold show <hold>", {
  summary: "Show a hold or a redemption",
  examples: ["pay hold show hold1… --as cy"],
  argument: "The hold's id",
}).onRead(async (cli, name: string) => {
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
