/** F-14, N-861: the owner of a direct file answers a request for its key. */

import { InputError, op } from "@touchmark/client";
import { encryptReleasedKey } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { bytesToHex, type Id } from "@touchmark/core";
import { awaitsRelease, fileRequests, files, isRequestAccepted } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { bindingOf, keyFromOwnCopy, noOwnCopyError } from "./file-key.ts";
import { isOwnEncrypted, ownEncryptedFile } from "./manage-file.ts";

async function requireAwaited(client: TaskClient, id: Id<"freq">): Promise<void> {
  const record = await client.require(fileRequests, id);
  const isAwaited = await withProvenState(client, (state) => awaitsRelease(state, record, client.now()));
  if (isAwaited) return;
  throw new InputError(
    `${shortId("freq", id)} no longer waits for the key`,
    "It was answered, its time has ended, or the reader has lost its access.",
    "WRONG_STATUS",
  );
}

export const releaseFileKey = task({
  name: "file.release",
  operations: ["file.release", "file.accept"],
  audience: ["verified"],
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
    const record = await client.require(fileRequests, request);
    const file = await ownEncryptedFile(client, record.file);
    const key = await keyFromOwnCopy(client, file);
    if (key === undefined) throw noOwnCopyError(file);
    const confirm = async () =>
      client.confirm({
        title: `Release the key of ${shortId("file", file.id)} to ${await participantName(client, record.requester)}`,
        lines: [{ label: "Reason for the request", value: record.reason.kind }],
        notes: ["The reader keeps the key. This cannot be undone."],
      });
    // A node can pass a release to the reader and withhold it. An accepted request then stays in the inbox.
    const wasAccepted = isRequestAccepted(record, file.record);
    if (!wasAccepted) {
      await run.submit(`accept ${bytesToHex(file.record.digest)}`, async () => {
        await requireAwaited(client, request);
        await confirm();
        return op("file.accept", { request });
      });
    }
    return await run.submit("release", async () => {
      if (wasAccepted) await confirm();
      const encrypted = encryptReleasedKey(key, bindingOf(client, file), record.recipient);
      // Even a refused transaction discloses `encrypted`, so the ledger's own check would come too late.
      return async () => {
        await requireAwaited(client, request);
        return op("file.release", { request, encrypted });
      };
    });
  },
  report: "Released the key.",
});
