/** F-7: a licence holder challenges a file, and an arbiter examines it and rules. */
import { equalBytes, type Id, must, type Nanos } from "@touchmark/core";
import { type FileRequest, fileRequests, firstRequests } from "@touchmark/state";
import { ApiError, ClientError, InputError } from "../errors.ts";
import { op } from "../transaction.ts";
import { digestOfSource } from "../transfer/file-source.ts";
import type { WorkflowClient } from "./client.ts";
import { discardBytes, fetchFile, liveFile } from "./fetch-file.ts";
import { fileOwnerOf } from "./file-access.ts";
import { shortId } from "./ids.ts";
import { participantName } from "./names.ts";
import type { Run } from "./run.ts";
import { type FileInput, storeFile } from "./store-file.ts";

export interface ChallengeResult {
  readonly request: Id<"freq">;
  readonly arbiter: Id<"acct">;
  /** If the arbiter has not ruled by then, the owner receives the fee. */
  readonly until: Nanos;
  readonly statement: Id<"file">;
}

/** `statement` says what is wrong. It is stored encrypted for the file's owner and the arbiter. */
export async function challengeFile(
  client: WorkflowClient,
  { file, statement }: { readonly file: Id<"file">; readonly statement: FileInput },
): Promise<ChallengeResult> {
  const digest = await digestOfSource(statement.source, client.hasher);
  return await client.run("file.challenge", { file, digest }, async (run) => {
    const receipt = await run.submit("challenge", async () =>
      op("file.challenge", { request: await challengeableRequest(client, file), digest }),
    );
    const request = receipt.id("freq", "file.challenged", "request");
    const { challenge, statusAt: until } = await client.require(fileRequests, request);
    const { arbiter } = must(challenge, "the challenge of a challenged request");
    const readers = [await fileOwnerOf(client, (await liveFile(client, file)).record), arbiter];
    const stored = await storeFile(client, { ...statement, digest, readers }, run);
    return { request, arbiter, until, statement: stored.id };
  });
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
  if (equalBytes(challenge.arbiter, await client.me())) return;
  const arbiter = await participantName(client, challenge.arbiter);
  throw new InputError(`the arbiter of ${shortId("freq", id)} is ${arbiter}`, advice, "NOT_YOURS");
}

/** The failures that describe the file, unlike those of the arbiter's own connection or account. */
const FILE_FAULTS = ["KEY_UNAVAILABLE", "FILE_MISMATCH", "FILE_CORRUPT", "FILE_UNAVAILABLE", "FILE_BLOCKED"];

/** Returns what is wrong with the file, if anything. The plaintext is discarded. */
async function examine(client: WorkflowClient, run: Run, request: Id<"freq">, { file }: FileRequest) {
  try {
    await fetchFile(client, { file, reason: { kind: "challenge", request }, save: discardBytes }, run);
    return undefined;
  } catch (error) {
    const hasCode = error instanceof InputError || error instanceof ClientError || error instanceof ApiError;
    if (hasCode && FILE_FAULTS.includes(error.code)) return error.message;
    throw error;
  }
}
