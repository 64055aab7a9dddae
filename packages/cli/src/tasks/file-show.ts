/** Commands that show a file and its access log. */
import {
  ApiError,
  bytesToHex,
  contentDigestOf,
  type Digest,
  fileAccessLog,
  fileDigests,
  files,
  formatSize,
  type Id,
  idToText,
  participantName,
  readFileDetails,
  shortId,
  timeToText,
  toJson,
  type WorkflowClient,
} from "@touchmark/client";
import type { Command } from "commander";
import { withCsv } from "../common/csv.ts";
import { subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { onRead, type Task } from "../common/task.ts";
import { defineFileTask, type FileFlags, findFile } from "./file-access.ts";

async function namesOf(client: WorkflowClient, ids: readonly Id<"acct">[]): Promise<string> {
  return (await Promise.all(ids.map((it) => participantName(client, it)))).join(", ");
}

function addShow(parent: Command, sessionOf: SessionOf): void {
  const command = defineFileTask(parent, "show <file>", {
    summary: "Show a file's owner, readers, fee, custodians and copies",
    examples: ['file show "Wheel hub" --as ada'],
  });
  onRead(command, sessionOf, async (task, text: string, flags: FileFlags) => {
    const { client } = task;
    const id = await findFile(task, text, flags);
    const { record, owner, threshold, sharedAt, custodians, grantees, restriction, stored } =
      await readFileDetails(client, id);
    const { attachedTo, fee, status } = record;
    if (task.session.isJson)
      return task.out.record({
        id: idToText("file", id),
        record: toJson(files.value, record),
        owner: idToText("acct", owner),
        threshold,
        sharedAt,
        custodians: custodians.map((it) => idToText("acct", it)),
        grantees: grantees?.map((it) => idToText("acct", it)),
        copies: stored?.copies,
      });
    task.out.record({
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
      custodians: threshold && `any ${threshold} of ${await namesOf(client, custodians)}`,
      "key shared": sharedAt && timeToText(sharedAt),
      copies: stored && `${stored.copies} (not verified)`,
    });
    if (status === "LIVE") task.hint(`file get ${shortId("file", id)}`);
  });
}

/** The file in which a challenger states what is wrong. Only its readers can look it up. */
async function statementOf({ client, session }: Task, registrant: Id<"acct">, digest: Digest) {
  const id = await client.get(fileDigests, { registrant, digest }).catch((error: unknown) => {
    if (error instanceof ApiError && error.status === 403) return undefined;
    throw error;
  });
  return id && (session.isCsv ? idToText : shortId)("file", id);
}

function addLog(parent: Command, sessionOf: SessionOf): void {
  const command = defineFileTask(parent, "log <file>", {
    summary: "List who has requested a file's key",
    examples: ['file log "Wheel hub" --as ada'],
  });
  onRead(withCsv(command), sessionOf, async (task, text: string, flags: FileFlags) => {
    const { client } = task;
    const log = await fileAccessLog(client, { file: await findFile(task, text, flags) });
    const rows = await Promise.all(
      log.map(async ({ id, record: { at, requester, machine, reason, fee, status, challenge } }) => ({
        time: task.session.isJson ? `${at}` : task.out.time(at),
        requester: await participantName(client, requester),
        account: idToText("acct", requester),
        machine: machine && idToText("mach", machine),
        reason: reason.kind,
        arbiter: challenge?.arbiter && (await participantName(client, challenge.arbiter)),
        statement: challenge && (await statementOf(task, requester, challenge.digest)),
        fee: fee && (await task.amount(fee.amount, fee.currency)),
        currency: fee?.currency,
        status,
        request: task.out.id("freq", id),
      })),
    );
    task.out.list(
      ["time", "requester", "reason", "fee", "status", "request", "statement", "arbiter"],
      rows,
      "No requests.",
      { csvColumns: ["currency", "account", "machine"] },
    );
    if (rows.length > 0)
      task.out.note("Each entry is verified. That the list is complete is the node's own report.");
  });
}

export function addFileShowTasks(program: Command, sessionOf: SessionOf): void {
  const file = subcommand(program, "file");
  addShow(file, sessionOf);
  addLog(file, sessionOf);
}
