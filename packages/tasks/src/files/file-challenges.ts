/** F-7: a licence holder challenges a file, and an arbiter examines it and rules. */

import { InputError, op } from "@touchmark/client";
import { digestOfSource, type FileInput } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, must } from "@touchmark/core";
import { type FileRequest, fileRequests, firstRequests } from "@touchmark/state";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { submitWithDocument } from "./documents.ts";
import { discardBytes, fetchFile, liveFile } from "./fetch-file.ts";
import { fileOwnerOf, mayReadFile } from "./file-access.ts";
import { isFileFault } from "./file-key.ts";
import { storeFile } from "./store-file.ts";

export interface ChallengeResult {
  readonly request: Id<"freq">;
  readonly statement: Id<"file">;
}

/** `statement` says what is wrong. It is stored encrypted for the file's owner and the arbiter. */
export async function challengeFile(
  client: WorkflowClient,
  { file, statement }: { readonly file: Id<"file">; readonly statement: FileInput },
): Promise<ChallengeResult> {
  const input = { file, document: statement };
  const stored = await submitWithDocument(client, "file.challenge", input, async (digest) => {
    const request = await challengeableRequest(client, file);
    const owner = await fileOwnerOf(client, (await liveFile(client, file)).record);
    return { readers: [owner], ops: op("file.challenge", { request, digest }) };
  });
  const request = stored.receipt.id("freq", "file.challenged", "request");
  return { request, statement: must(stored.file, "the stored statement") };
}

async function challengeableRequest(client: WorkflowClient, file: Id<"file">): Promise<Id<"freq">> {
  const name = shortId("file", file);
  const id = await client.get(firstRequests, { file, requester: await client.me() });
  if (id === undefined)
    throw new InputError(
      `you have not requested ${name} under a licence`,
      `Run \`touchmark file get ${name}\` first.`,
      "NOT_FOUND",
    );
  const { status } = await client.require(fileRequests, id);
  if (status === "PENDING") return id;
  throw new InputError(
    status === "CHALLENGED"
      ? `you have already challenged ${name}`
      : `the challenge period for ${name} has ended`,
    `Run \`touchmark file log ${name}\` to see the request.`,
    "WRONG_STATUS",
  );
}

export interface RuleOnFileInput {
  readonly request: Id<"freq">;
  /** True refunds the fee. False pays it to the owner. */
  readonly isUpheld: boolean;
  /** The reasons, stored encrypted for both parties. */
  readonly statement: FileInput;
}

/** Fetches the file, and shows the arbiter what happened before the ruling is signed. */
export async function ruleOnFile(
  client: WorkflowClient,
  { request, isUpheld, statement }: RuleOnFileInput,
): Promise<{ readonly statement: Id<"file"> }> {
  const digest = await digestOfSource(statement.source, client.hasher);
  return await client.run("file.rule", { request, isUpheld, digest }, async (run) => {
    const record = await client.require(fileRequests, request);
    const owner = await fileOwnerOf(client, (await liveFile(client, record.file)).record);
    await run.submit("rule", async () => {
      await requireArbiter(client, request, record);
      const problem = await examine(client, run, request, record);
      const payee = await participantName(client, isUpheld ? record.requester : owner);
      const { fee } = record;
      await client.confirm({
        title: `${isUpheld ? "Uphold" : "Dismiss"} the challenge of ${shortId("file", record.file)}`,
        lines: fee
          ? [
              {
                label: `${payee} receives the access fee`,
                value: await client.money(fee.amount, fee.currency),
              },
            ]
          : [],
        notes: [
          problem === undefined
            ? "The file decrypts and matches its digest."
            : `Fetching the file failed: ${problem}.`,
        ],
      });
      return op("file.rule", { request, upheld: isUpheld, digest });
    });
    const stored = await storeFile(client, { ...statement, digest, readers: [owner, record.requester] }, run);
    return { statement: stored.id };
  });
}

async function requireArbiter(client: WorkflowClient, id: Id<"freq">, { status, challenge }: FileRequest) {
  const advice = "Run `touchmark inbox` to see the challenges that wait for you.";
  if (status !== "CHALLENGED" || challenge === undefined)
    throw new InputError(`${shortId("freq", id)} is ${status}, not CHALLENGED`, advice, "WRONG_STATUS");
  if (challenge.arbiter === undefined)
    throw new InputError(
      `the arbiter of ${shortId("freq", id)} is still being drawn`,
      advice,
      "WRONG_STATUS",
    );
  if (equalBytes(challenge.arbiter, await client.me())) return;
  const arbiter = await participantName(client, challenge.arbiter);
  throw new InputError(`the arbiter of ${shortId("freq", id)} is ${arbiter}`, advice, "NOT_YOURS");
}

/** Returns what is wrong with the file, if anything. The plaintext is discarded. */
async function examine(client: WorkflowClient, run: Run, request: Id<"freq">, record: FileRequest) {
  const { file, isMachineOnly } = record;
  if (isMachineOnly && !(await mayReadFile(client, await liveFile(client, file))))
    return "it is restricted to certified machines, and its owner has not granted you access";
  try {
    const reason = isMachineOnly ? undefined : ({ kind: "challenge", request } as const);
    await fetchFile(client, { file, reason, save: discardBytes }, run);
    return undefined;
  } catch (error) {
    if (isFileFault(error)) return error.message;
    throw error;
  }
}
