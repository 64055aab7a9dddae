/** Runs a task for a caller of the API. */
import { type JsonSchema, pascalCase } from "@touchmark/api";
import { TransactionError } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { idToText, type Json, propertiesOf, toJson } from "@touchmark/core";
import { withTaskNames } from "@touchmark/importer/internal/catalog";
import { type Op, participants, registry, roleCovers } from "@touchmark/state";
import {
  type AnyTask,
  DryRunStop,
  type Entry,
  performTask,
  preview,
  requireAcceptedTerms,
  type StepToSign,
  summaryLines,
  TaskClient,
  type TaskClientOptions,
} from "@touchmark/tasks/internal";
import { completeSummaries } from "@touchmark/tasks/internal/operations";
import { outputsOf, schemaOf } from "@touchmark/tasks/internal/reads";
import { isCaptureType } from "../epcis/capture-signature.ts";
import { HttpError } from "../server/http-error.ts";
import type { ParsersOf } from "./file-parsers.ts";
import { ACCEPT_TERMS, inputOf } from "./input.ts";
import { OUTPUT_SCHEMAS, writeOutputs } from "./output.ts";
import { requireUploadSize, UPLOAD, type Uploads } from "./uploads.ts";

/** The only provided field for which the server has a value. It receives a file. */
const DESTINATION = "destination";

interface TaskFiles {
  readonly uploads: Pick<Uploads, "get" | "add">;
  readonly parsersOf: ParsersOf;
}

export interface TaskCall {
  readonly task: AnyTask;
  readonly caller: string;
  readonly body: Json;
}

export type PerformTask = (client: TaskClient, call: TaskCall) => ReturnType<typeof perform>;

function notServed(): HttpError {
  const detail =
    "With this input, the task needs a key, a secret or a device of the user. Run it in the web app or the CLI.";
  return new HttpError(403, "TASK_NOT_SERVED", detail);
}

/** The server may also be an administrator, but callers must not get that role's rights. */
function needsCompanyKey(ops: readonly Op[]): boolean {
  return !ops.every((it) => roleCovers(["integration"], it.kind));
}

async function companyKey(client: TaskClient): Promise<Uint8Array> {
  return (await client.require(participants, await client.me())).key;
}

class SignatureRequired extends Error {
  readonly step: StepToSign;

  constructor(step: StepToSign) {
    super("the company's key must sign this step");
    this.step = step;
  }
}

/** The server discards a request's salts and documents when it returns a step unsigned. */
function cannotFinish(): HttpError {
  const detail =
    "The company's key must sign a step of this task, and the server could not finish the task afterwards. Run it in the web app or the CLI.";
  return new HttpError(403, "TASK_NOT_SERVED", detail);
}

/** A scope for files must not reveal or remove the documents of EPCIS partners. */
function checkFileType(mediaType: string): void {
  if (!isCaptureType(mediaType)) return;
  const detail =
    "Tasks cannot use the file of an EPCIS capture. Use the routes below /epcis, with an EPCIS scope.";
  throw new HttpError(403, "FILE_RESERVED", detail);
}

function restricted(client: TaskClient): TaskClientOptions {
  return {
    ...client.options,
    // The computer that runs the server may have other keys, including the company's.
    localKey: undefined,
    clientOn: undefined,
    chips: undefined,
    alias: undefined,
    checkFileType,
    async externalSender(ops, isLast) {
      if (!needsCompanyKey(ops)) return undefined;
      // A dry run stops before `review`.
      if (isLast === false) throw cannotFinish();
      return await companyKey(client);
    },
    async review(step) {
      if (step.isAuthorization) throw notServed();
      if (needsCompanyKey(step.ops)) throw step.isLast ? new SignatureRequired(step) : cannotFinish();
      return await client.options.review?.(step);
    },
  };
}

async function readEntries(uploads: TaskFiles["uploads"], { task, caller, body }: TaskCall) {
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
      } else {
        entries[key].push(value);
      }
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

function describeStop({ ops, preview: result, refusal }: DryRunStop) {
  if (refusal?.code === "APPROVAL_NEEDED") {
    return { message: "An approver must agree. Without dryRun, the server requests that.", isChecked: false };
  }
  if (refusal !== undefined) throw refusal;
  const prediction =
    result.kind === "unknown"
      ? `The result cannot be predicted, because ${result.reason}.`
      : "The ledger would accept the transaction.";
  const message = needsCompanyKey(ops) ? `The company's key must sign. ${prediction}` : prediction;
  return { message, isChecked: result.kind === "ok" };
}

async function describeUnsigned(client: TaskClient, { ops }: StepToSign) {
  if (ops.some((it) => registry.operation(it.kind).carriesFileKey)) throw notServed();
  const result = await preview(client, ops, { sender: await companyKey(client), for: undefined });
  const unsigned = {
    chainId: client.chainId,
    account: idToText("acct", await client.me()),
    operations: ops.map((it) => toJson(registry.operationSchema, it)),
  };
  return { ...describeStop(await DryRunStop.after(client, ops, result)), unsigned };
}

function savesFile({ input }: AnyTask): boolean {
  return input[DESTINATION]?.kind.control.kind === "provided";
}

export function resultSchema(task: AnyTask): JsonSchema {
  const schema = schemaOf(outputsOf(task), `${pascalCase(task.name)}Result`, OUTPUT_SCHEMAS);
  if (!savesFile(task)) return schema;
  const { properties, required } = schema;
  return { ...schema, properties: { ...properties, download: UPLOAD }, required: [...required, "download"] };
}

/** The response has `unsigned` if the task stopped at a step for the company's key. */
export async function perform(base: TaskClient, { uploads, parsersOf }: TaskFiles, call: TaskCall) {
  const { [ACCEPT_TERMS]: digests, ...entries } = await readEntries(uploads, call);
  const accepted = digests?.find((it) => typeof it === "string");

  let terms: string | undefined;
  const summary: string[] = [];
  const warnings: string[] = [];
  const client = new TaskClient({
    ...restricted(base),
    ...parsersOf(call.caller),
    onWarning: (it) => warnings.push(it),
    completeSummaries,
    confirm(confirmation) {
      if (accepted !== undefined || base.options.dryRun !== true) {
        requireAcceptedTerms(confirmation, accepted, ACCEPT_TERMS);
      }
      terms = confirmation.terms ?? terms;
      summary.push(...summaryLines({ ...confirmation, warnings: [] }));
      warnings.push(...(confirmation.warnings ?? []));
      return Promise.resolve(true);
    },
  });

  let download: Json | undefined;
  const save = async (stream: AsyncIterable<Uint8Array>) => {
    client.stopDryRunBefore("save the file");
    download = await uploads.add(call.caller, "download", await readFile(stream));
  };
  const given = savesFile(call.task) ? { [DESTINATION]: { save } } : {};

  try {
    const { report, data } = await performTask(client, call.task, entries, given);
    const written = await writeOutputs(client, outputsOf(call.task), data);
    const result: Json = JSON.parse(JSON.stringify({ ...propertiesOf(written), download }));
    return { message: report.message, result, summary, warnings };
  } catch (error) {
    const refusal = error instanceof DryRunStop ? error.refusal : error;
    if (refusal instanceof TransactionError) {
      refusal.advice = await withTaskNames(
        refusal.advice,
        (it) => `the task ${it.name.replaceAll(".", "/")}`,
      );
    }

    // A dry run is not in the audit log, so it must not return the operations, which can hold keys of files.
    if (error instanceof DryRunStop) {
      return { ...describeStop(error), ...(terms && { terms }), summary, warnings };
    }
    if (error instanceof SignatureRequired) {
      return { ...(await describeUnsigned(client, error.step)), summary, warnings };
    }
    throw error;
  }
}
