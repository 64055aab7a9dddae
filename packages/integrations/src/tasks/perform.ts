/** Runs a task for a caller of the API. */
import { bytesSource } from "@touchmark/client/files";
import { idToText, type Json, toJson } from "@touchmark/core";
import { type Op, participants, registry, roleCovers } from "@touchmark/state";
import {
  type AnyTask,
  DryRunStop,
  type Entry,
  performTask,
  preview,
  type Summary,
  TaskClient,
  type TaskClientOptions,
} from "@touchmark/tasks";
import { HttpError } from "../server/http-error.ts";
import { inputOf } from "./input.ts";
import { requireUploadSize, type Uploads } from "./uploads.ts";

/** The only provided field for which the server has a value. It receives a file. */
const DESTINATION = "destination";

export interface TaskCall {
  readonly task: AnyTask;
  readonly caller: string;
  readonly body: Json;
}

/** False if the task needs the user's own computer, for example to keep a new key. */
export function isServed({ isLocal, input }: AnyTask): boolean {
  const needsValue = Object.entries(input).some(
    ([name, { kind, options }]) =>
      kind.control.kind === "provided" && options.isRequired && name !== DESTINATION,
  );
  return !isLocal && !needsValue;
}

export function notServed(): HttpError {
  const detail = "This task needs a key, a secret or a device of the user. Run it in the web app or the CLI.";
  return new HttpError(403, "TASK_NOT_SERVED", detail);
}

/** The server may also be an administrator, but callers must not get that role's rights. */
function needsCompanyKey(ops: readonly Op[]): boolean {
  return !ops.every((it) => roleCovers(["integration"], it.kind));
}

function restricted(client: TaskClient): TaskClientOptions {
  const companyKey = async () => (await client.require(participants, await client.me())).key;
  return {
    ...client.options,
    // The computer that runs the server may have other keys, including the company's.
    ...{ localKey: undefined, clientOn: undefined, chips: undefined, alias: undefined },
    externalSender: async (ops) => (needsCompanyKey(ops) ? await companyKey() : undefined),
    async review(step) {
      const { ops, isAuthorization } = step;
      if (isAuthorization) throw notServed();
      if (!needsCompanyKey(ops)) return await client.options.review?.(step);
      const sender = await companyKey();
      throw await DryRunStop.after(client, ops, await preview(client, ops, { sender, for: undefined }));
    },
  };
}

async function entriesOf(uploads: Uploads, { task, caller, body }: TaskCall) {
  const entries: Record<string, Entry[]> = {};
  let bytes = 0;
  for (const [key, values] of Object.entries(inputOf(task).read(body, ""))) {
    entries[key] = [];
    for (const value of values) {
      if (typeof value === "object" && "upload" in value) {
        const { name, content } = await uploads.get(caller, value.upload, value.field);
        bytes += content.length;
        requireUploadSize(bytes);
        entries[key].push({ name, source: bytesSource(content) });
      } else entries[key].push(value);
    }
  }
  return entries;
}

async function readFile(stream: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    bytes += chunk.length;
    requireUploadSize(bytes);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function linesOf({ title, lines, notes = [] }: Summary): readonly string[] {
  return [title, ...lines.map((it) => `${it.label}: ${it.value}`), ...notes];
}

async function describeStop(client: TaskClient, { ops, preview: result, refusal }: DryRunStop) {
  if (refusal !== undefined) throw refusal;
  const prediction =
    result.kind === "unknown"
      ? `The result cannot be predicted, because ${result.reason}.`
      : "The ledger would accept this transaction. Later steps were not checked.";
  const unsigned = {
    chainId: client.chainId,
    account: idToText("acct", await client.me()),
    operations: ops.map((it) => toJson(registry.operationSchema, it)),
    needsCompanyKey: needsCompanyKey(ops),
    isChecked: result.kind === "ok",
  };
  return {
    message: `${unsigned.needsCompanyKey ? "The company's key must sign. " : ""}${prediction}`,
    unsigned,
  };
}

/** The response has `unsigned` if the task stopped before a signature. */
export async function perform(base: TaskClient, uploads: Uploads, call: TaskCall) {
  const summary: string[] = [];
  const warnings: string[] = [];
  const client = new TaskClient({
    ...restricted(base),
    onWarning: (it) => warnings.push(it),
    confirm(it) {
      summary.push(...linesOf(it));
      return Promise.resolve(true);
    },
  });
  let download: Json | undefined;
  const save = async (stream: AsyncIterable<Uint8Array>) => {
    client.stopDryRunBefore("save the file");
    download = await uploads.add(call.caller, "download", await readFile(stream));
  };
  const given =
    call.task.input[DESTINATION]?.kind.control.kind === "provided" ? { [DESTINATION]: { save } } : {};
  try {
    const { report } = await performTask(client, call.task, await entriesOf(uploads, call), given);
    const result: Json = JSON.parse(
      JSON.stringify({ ...report.fields, ...report.json, ...report.table?.json, download }),
    );
    return { message: report.message, result, summary, warnings };
  } catch (error) {
    if (error instanceof DryRunStop) return { ...(await describeStop(client, error)), summary, warnings };
    throw error;
  }
}
