/** F-14, N-861: the owner of a direct file answers a request for its key. */

import { InputError, op } from "@touchmark/client";
import { encryptReleasedKey } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { bytesToHex, type Id } from "@touchmark/core";
import { awaitsRelease, type FileRequest, fileRequests, files, releaseDeadline } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import type { BuildStep } from "../runtime/run.ts";
import { task } from "../runtime/task.ts";
import { bindingOf, keyFromOwnCopy, noOwnCopyError } from "./file-key.ts";
import { isOwnEncrypted, ownEncryptedFile } from "./manage-file.ts";

const STEP = "release";

async function requireAwaited(client: TaskClient, id: Id<"freq">, record: FileRequest): Promise<void> {
  const isAwaited = await withProvenState(client, (state) => awaitsRelease(state, record, client.now()));
  if (isAwaited && client.now() <= releaseDeadline(record)) return;
  throw new InputError(
    `${shortId("freq", id)} no longer waits for the key`,
    "It was answered, too little of its time is left, or the reader has lost its access.",
    "WRONG_STATUS",
  );
}

export const releaseFileKey = task({
  name: "file.release",
  title: "Release the key",
  summary: "Give a waiting reader the key of your file that has no custodians",
  details:
    "The key is encrypted to the reader's own key. A running agent does this for every reader except arbiters.",
  examples: ["freq1… --as ada"],
  input: {
    request: field
      .record(fileRequests, {
        where: async (it, viewer) =>
          it.status === "WAITING" &&
          (await isOwnEncrypted(await viewer.client.require(files, it.file), viewer)),
      })
      .positional(),
  },
  inbox: ["file.release"],
  async execute(client, { request }, run) {
    let disclosure: string | undefined;
    const build: BuildStep = async () => {
      const record = await client.require(fileRequests, request);
      const file = await ownEncryptedFile(client, record.file);
      const key = await keyFromOwnCopy(client, file);
      if (key === undefined) throw noOwnCopyError(file);
      await client.confirm({
        title: `Release the key of ${shortId("file", file.id)} to ${await participantName(client, record.requester)}`,
        lines: [{ label: "Reason for the request", value: record.reason.kind }],
        notes: ["The reader keeps the key. This cannot be undone."],
      });
      const encrypted = encryptReleasedKey(key, bindingOf(client, file), record.recipient);
      const name = `release ${bytesToHex(request)} ${bytesToHex(encrypted)}`;
      // Once a node has seen these bytes, holding them back would only cost the owner its fee.
      const isDisclosed = (await client.secret(name)) !== undefined;
      // Even a refused transaction discloses `encrypted`, so the ledger's own check would come too late.
      return async () => {
        if (!isDisclosed) await requireAwaited(client, request, record);
        disclosure = name;
        return op("file.release", { request, encrypted });
      };
    };
    try {
      return await run.submit(STEP, build);
    } catch (error) {
      if (disclosure !== undefined && (await run.isSigned(STEP))) {
        await client.keepSecret(disclosure, () => request);
        client.warn(
          "The reader may already have the key. Repeat the release through another node before the request ends, or any access fee is refunded.",
        );
      }
      throw error;
    }
  },
  report: "Released the key.",
});
