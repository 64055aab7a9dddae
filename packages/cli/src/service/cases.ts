/** Shows core deposits and warranty claims. */

import { shortId } from "@touchmark/client/text";
import { type Digest, type Id, idToText } from "@touchmark/core";
import { coreDeposits, warrantyClaims } from "@touchmark/state";
import { participantName, unitSerial } from "@touchmark/tasks";
import { caseDocument, resolveCoreDeposit, resolveWarrantyClaim } from "@touchmark/tasks/service";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { formatTime, recordJson } from "../terminal/output.ts";

/** The command that fetches a party's document. */
async function documentCommand(
  { client, session }: Invocation,
  by: Id<"acct">,
  digest: Digest,
): Promise<string | undefined> {
  const file = await caseDocument(client, by, digest);
  return file && session.commandLine(`file download ${shortId("file", file)}`);
}

export const addCoreCommands = command("service core show <deposit>", {
  summary: "Show a core deposit, by its id or its unit's serial number",
  examples: ["service core show WHEEL-HUB-1 --as cy"],
}).onRead(async (cli, text: string) => {
  const { client, out } = cli;
  const { id, record } = await resolveCoreDeposit(client, text);
  if (cli.session.isJson) return out.record(recordJson(coreDeposits, { id, record }));
  const { status, buyer, seller, core, dispute, until } = record;
  out.record({
    status,
    deposit: await client.money(record.amount, record.currency),
    buyer: await participantName(client, buyer),
    seller: await participantName(client, seller),
    sold: await unitSerial(client, record.sold),
    core: core && (await unitSerial(client, core)),
    arbiter: dispute?.arbiter && (await participantName(client, dispute.arbiter)),
    dispute: dispute && (await documentCommand(cli, seller, dispute.digest)),
    [status === "HELD" ? "return by" : status === "DISPUTED" ? "deadline" : "automatic refund"]:
      until && formatTime(`${until}`),
    id: idToText("core", id),
  });
  out.verification(true);
});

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
