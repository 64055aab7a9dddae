/** F-7: a licence holder challenges a file, and an arbiter examines it and rules. */

import { InputError, op } from "@touchmark/client";
import { encryptReleasedKey } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must } from "@touchmark/core";
import { type FileRecord, type FileRequest, fileRequests, firstRequests } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { KEY_PENDING } from "../../shared/files/direct-key.ts";
import { documentDigest, submitWithDocument } from "../../shared/files/documents.ts";
import { discardBytes, fetchFile, liveFile } from "../../shared/files/fetch-file.ts";
import { fileOwnerOf, mayReadFile } from "../../shared/files/file-access.ts";
import { bindingOf, isFileFault } from "../../shared/files/file-key.ts";
import { REASON_FIELDS, reasonDocument, rulingFields } from "../../shared/files/notes.ts";
import { storeFile } from "../../shared/files/store-file.ts";
import { fileFields } from "./file-field.ts";

async function isChallengeable(_: FileRecord, { client }: Viewer, file: Id<"file">): Promise<boolean> {
  const request = await client.get(firstRequests, { file, requester: await client.me() });
  return request !== undefined && (await client.get(fileRequests, request))?.status === "PENDING";
}

export const challengeFile = task({
  name: "dispute.create.file",
  operations: ["file.challenge"],
  audience: ["verified"],
  title: "Challenge the file",
  summary: "Ask an arbiter to confirm that a licensed file is unavailable or wrong",
  details: "If the arbiter agrees, you get the access fee back and may leave your order without penalty.",
  examples: ['"Wheel hub" --reason "It does not decrypt" --as mia'],
  input: { ...fileFields({ where: isChallengeable, isLicensed: true }), ...REASON_FIELDS },
  inbox: ["file.check"],
  async execute(client, { file, ...statement }, run) {
    const stored = await submitWithDocument(client, run, reasonDocument(statement), async (digest) => {
      const request = await challengeableRequest(client, file);
      const challenged = await liveFile(client, file);
      const owner = await fileOwnerOf(client, challenged.record);
      return { readers: [owner], ops: op("file.challenge", { request, digest }) };
    });
    const request = stored.receipt.event("file.challenged").request;
    return { request, statement: must(stored.file, "the stored statement") };
  },
  report: ({ input }) => ({
    message: "Challenged the file. An arbiter will be drawn.",
    next: [suggest("file.log", idToText("file", input.file))],
  }),
  output: (out) => ({
    request: out.id("Request", "freq", (it) => it.result.request),
    statement: out.id("Statement", "file", (it) => it.result.statement),
  }),
});

async function challengeableRequest(client: TaskClient, file: Id<"file">): Promise<Id<"freq">> {
  const name = shortId("file", file);
  const id = await client.get(firstRequests, { file, requester: await client.me() });
  if (id === undefined) {
    throw new InputError(
      `you have not requested ${name} under a licence`,
      "Try to download it first.",
      "NOT_FOUND",
      { fix: suggest("file.download", idToText("file", file)) },
    );
  }

  const { status } = await client.require(fileRequests, id);
  if (status === "PENDING") return id;
  if (status === "WAITING") {
    throw new InputError(
      `the key of ${name} has not been released yet`,
      "If it never is, your fee is refunded without a challenge.",
      "WRONG_STATUS",
    );
  }
  throw new InputError(
    status === "CHALLENGED"
      ? `you have already challenged ${name}`
      : `the challenge period for ${name} has ended`,
    "The access log shows the request.",
    "WRONG_STATUS",
    { fix: suggest("file.log", idToText("file", file)) },
  );
}

export const ruleOnFile = task({
  name: "dispute.rule.file",
  localReason: "severalSteps",
  operations: ["file.rule"],
  audience: ["arbiter"],
  title: "Rule on the challenge",
  summary: "Decide a challenge, as its arbiter",
  details: "The file is fetched first, and you see the result before you confirm.",
  examples: ['freq1… --dismiss --reason "The file decrypts" --as arbiter'],
  input: {
    request: field
      .record(fileRequests, {
        where: (it, { isMe }) => it.status === "CHALLENGED" && isMe(it.challenge?.arbiter),
      })
      .positional(),
    ...rulingFields("the access fee is refunded", "the file's owner gets the fee"),
  },
  inbox: ["file.rule"],
  async execute(client, { request, decision, ...reasons }, run) {
    const isUpheld = decision === "uphold";
    const statement = reasonDocument(reasons);
    const digest = await documentDigest(statement);
    const record = await client.require(fileRequests, request);
    const challenged = await liveFile(client, record.file);
    const owner = await fileOwnerOf(client, challenged.record);

    await run.submit("rule", async () => {
      await requireArbiter(client, request, record);

      const problem = await examine(client, run, request, record);
      const payee = await participantName(client, isUpheld ? record.requester : owner);
      const { fee } = record;
      const lines = fee
        ? [{ label: `${payee} receives the access fee`, value: await client.money(fee.amount, fee.currency) }]
        : [];
      const finding =
        problem === undefined
          ? "The file decrypts and matches its digest."
          : `Fetching the file failed: ${problem}.`;
      await client.confirm({
        title: `${isUpheld ? "Uphold" : "Dismiss"} the challenge of ${shortId("file", record.file)}`,
        lines,
        notes: [finding],
      });
      return op("file.rule", { request, upheld: isUpheld, digest });
    });

    const stored = await storeFile(client, { ...statement, digest, readers: [owner, record.requester] }, run);
    return { statement: stored.id };
  },
  report: ({ input }) => ({
    message: `${input.decision === "uphold" ? "Upheld" : "Dismissed"} the challenge.`,
    next: [suggest("inbox")],
  }),
  output: (out) => ({ statement: out.id("Statement", "file", (it) => it.result.statement) }),
});

async function requireArbiter(client: TaskClient, id: Id<"freq">, { status, challenge }: FileRequest) {
  const advice = "Your inbox lists the challenges that wait for you.";
  if (status !== "CHALLENGED" || challenge === undefined) {
    throw new InputError(`${shortId("freq", id)} is ${status}, not CHALLENGED`, advice, "WRONG_STATUS");
  }
  if (challenge.arbiter === undefined) {
    throw new InputError(
      `the arbiter of ${shortId("freq", id)} is still being drawn`,
      advice,
      "WRONG_STATUS",
    );
  }
  if (equalBytes(challenge.arbiter, await client.me())) return;
  const arbiter = await participantName(client, challenge.arbiter);
  throw new InputError(`the arbiter of ${shortId("freq", id)} is ${arbiter}`, advice, "NOT_YOURS");
}

/** Returns what is wrong with the file, if anything. The plaintext is discarded. */
async function examine(client: TaskClient, run: Run, request: Id<"freq">, record: FileRequest) {
  const { isMachineOnly, released, recipient } = record;
  const file = await liveFile(client, record.file);
  if (isMachineOnly && !(await mayReadFile(client, file))) {
    return "it is restricted to certified machines, and its owner has not granted you access";
  }
  try {
    const reason = isMachineOnly ? undefined : ({ kind: "challenge", request } as const);
    const { key } = await fetchFile(client, { file: file.id, reason, save: discardBytes }, run);
    if (key === undefined || !file.record.isDirect) return undefined;
    if (released === undefined || !equalBytes(released.digest, file.record.digest)) {
      return "its owner has replaced the bytes for which the challenger got a key";
    }
    // N-860: the owner may have given the right key only to the arbiter.
    const isSame = equalBytes(
      released.encrypted,
      encryptReleasedKey(key, bindingOf(client, file), recipient),
    );
    return isSame ? undefined : "its owner released a wrong key to the challenger";
  } catch (error) {
    if (isFileFault(error)) return error.message;
    if (error instanceof InputError && error.code === KEY_PENDING) {
      return `${error.message}. Allow the owner time to answer you before you rule`;
    }
    throw error;
  }
}
