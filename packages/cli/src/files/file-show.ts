/** Commands that show a file and its access log. */

import { formatSize, shortId, timeToText } from "@touchmark/client/text";
import { bytesToHex, type Digest, type Id, idToText, toJson } from "@touchmark/core";
import { contentDigestOf, fileDigests, files } from "@touchmark/state";
import { getIfReadable, participantName, type TaskClient } from "@touchmark/tasks";
import { fileAccessLog, readFileDetails, resolveFile } from "@touchmark/tasks/files";
import { command, commands } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";

interface FileFlags {
  readonly kit?: true;
}

const KIT_FLAG = ["--kit", "Use the settings file of the design's kit"] as const;

async function namesOf(client: TaskClient, ids: readonly Id<"acct">[]): Promise<string> {
  return (await Promise.all(ids.map((it) => participantName(client, it)))).join(", ");
}

const showCommand = command("file show <file>", {
  summary: "Show a file's owner, readers, fee, custodians and copies",
  examples: ['file show "Wheel hub" --as ada'],
  flags: [KIT_FLAG],
}).onRead(async (cli, text: string, flags: FileFlags) => {
  const { client } = cli;
  const id = await resolveFile(cli.client, { text, isKit: flags.kit });
  const { record, owner, threshold, sharedAt, custodians, grantees, restriction, stored } =
    await readFileDetails(client, id);
  const { attachedTo, fee, status } = record;
  if (cli.session.isJson)
    return cli.out.record({
      id: idToText("file", id),
      record: toJson(files.value, record),
      owner: idToText("acct", owner),
      threshold,
      sharedAt,
      custodians: custodians.map((it) => idToText("acct", it)),
      grantees: grantees?.map((it) => idToText("acct", it)),
      copies: stored?.copies,
    });
  cli.out.record({
    file: idToText("file", id),
    status,
    owner: await participantName(client, owner),
    "belongs to":
      attachedTo &&
      (attachedTo.kind === "kit" ? shortId("kit", attachedTo.id) : shortId("vers", attachedTo.id)),
    contents: `${record.mediaType}, ${formatSize(record.size)}, ${record.plainDigest ? "encrypted" : "public"}`,
    digest: bytesToHex(contentDigestOf(record)),
    "access fee": fee && (await client.money(fee.amount, fee.currency)),
    "restricted to": restriction,
    "granted to": grantees?.length ? await namesOf(client, grantees) : undefined,
    custodians: record.isDirect
      ? "none, so the owner releases the key to each reader"
      : threshold && `any ${threshold} of ${await namesOf(client, custodians)}`,
    "key shared": sharedAt && timeToText(sharedAt),
    copies: stored && `${stored.copies} (not verified)`,
  });
  if (status === "LIVE") cli.hint(`file download ${shortId("file", id)}`);
});

/** The file in which a challenger states what is wrong. Only its readers can look it up. */
async function statementOf({ client, session }: Invocation, registrant: Id<"acct">, digest: Digest) {
  const id = await getIfReadable(client, fileDigests, { registrant, digest });
  return id && (session.isCsv ? idToText : shortId)("file", id);
}

const logCommand = command("file log <file>", {
  summary: "List who has requested a file's key",
  examples: ['file log "Wheel hub" --as ada'],
  flags: [KIT_FLAG],
  csv: true,
}).onRead(async (cli, text: string, flags: FileFlags) => {
  const { client } = cli;
  const log = await fileAccessLog(client, {
    file: await resolveFile(cli.client, { text, isKit: flags.kit }),
  });
  const rows = await Promise.all(
    log.map(async ({ id, record: { at, requester, machine, reason, fee, status, challenge } }) => ({
      time: cli.session.isJson ? `${at}` : cli.out.time(at),
      requester: await participantName(client, requester),
      account: idToText("acct", requester),
      machine: machine && idToText("mach", machine),
      reason: reason.kind,
      arbiter: challenge?.arbiter && (await participantName(client, challenge.arbiter)),
      statement: challenge && (await statementOf(cli, requester, challenge.digest)),
      fee: fee && (await cli.amount(fee.amount, fee.currency)),
      currency: fee?.currency,
      status,
      request: cli.out.id("freq", id),
    })),
  );
  cli.out.list(
    ["time", "requester", "reason", "fee", "status", "request", "statement", "arbiter"],
    rows,
    "No requests.",
    { csvColumns: ["currency", "account", "machine"] },
  );
  if (rows.length > 0)
    cli.out.note("Each entry is verified. That the list is complete is the node's own report.");
});

export const addFileShowCommands = commands(showCommand, logCommand);
