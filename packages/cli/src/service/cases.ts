/** Shows warranty claims, and the documents of a case. */

import { shortId } from "@touchmark/client/text";
import { type Digest, type Id, idToText } from "@touchmark/core";
import { warrantyClaims } from "@touchmark/state";
import { participantName, unitSerial } from "@touchmark/tasks";
import { caseDocument, resolveWarrantyClaim } from "@touchmark/tasks/service";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { formatTime, recordJson } from "../terminal/output.ts";

/** The command that fetches a party's document. */
export async function documentCommand(
  { client, session }: Invocation,
  by: Id<"acct">,
  digest: Digest,
): Promise<string | undefined> {
  const file = await caseDocument(client, by, digest);
  return file && session.commandLine(`file download ${shortId("file", file)}`);
}

export const addWarrantyCommands = command("service warranty show <claim>", {
  summary: "Show a warranty claim, by its id or its unit's serial number",
  details: "`unit show` lists a unit's warranties.",
  examples: ["service warranty show WHEEL-HUB-1 --as cy"],
}).onRead(async (cli, text: string) => {
  const { client, out } = cli;
  const { id, record } = await resolveWarrantyClaim(client, text);
  if (cli.session.isJson) return out.record(recordJson(warrantyClaims, { id, record }));
  const { status, claimant, warrantor, arbiters, fee, answer, until } = record;
  out.record({
    status,
    unit: await unitSerial(client, record.unit),
    claimant: await participantName(client, claimant),
    warrantor: await participantName(client, warrantor),
    defect: await documentCommand(cli, claimant, record.digest),
    remedy: answer?.remedy,
    refund: answer?.refund && (await client.money(answer.refund.amount, answer.refund.currency)),
    explanation: answer && (await documentCommand(cli, warrantor, answer.digest)),
    arbiters: (await Promise.all(arbiters.map((it) => participantName(client, it)))).join(", ") || undefined,
    "arbiter's fee": fee && (await client.money(fee.amount, fee.currency)),
    deadline: until && formatTime(`${until}`),
    id: idToText("wclm", id),
  });
  out.verification(true);
});
