import { idToText } from "@touchmark/core";
import { holds } from "@touchmark/state";
import { formatDeadline, participantName, resolve } from "@touchmark/tasks";
import { command } from "../session/command.ts";
import { recordJson } from "../terminal/output.ts";

export const addHoldCommands = command("pay hold show <hold>", {
  summary: "Show a hold or a withdrawal",
  examples: ["pay hold show hold1… --as cy"],
  argument: "The hold's id",
}).onRead(async (cli, name: string) => {
  const { client } = cli;
  const { id, record } = await resolve(client, holds, name);
  if (cli.session.isJson) return cli.out.record({ ...recordJson(holds, { id, record }), isProven: true });
  const { payer, left, currency, owner, until } = record;
  cli.out.record({
    hold: idToText("hold", id),
    left: await client.money(left, currency),
    payer: await participantName(client, payer),
    ...(owner.kind === "parties" && {
      payee: await participantName(client, owner.payee),
      releaser: await participantName(client, owner.releaser),
    }),
    ...(owner.kind === "redemption" && {
      issuer: await participantName(client, owner.issuer),
      locked: owner.lock && formatDeadline(owner.lock.at),
    }),
    expires: until && formatDeadline(until),
  });
  cli.out.verification(true);
});
