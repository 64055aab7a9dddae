/** F-14, N-861: the owner of a direct file answers a request for its key. */

import { InputError, op } from "@touchmark/client";
import { encryptReleasedKey } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { Duration, MINUTE } from "@touchmark/core";
import { awaitsRelease, fileRequests, files } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { participantName } from "../records/names.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { task } from "../runtime/task.ts";
import { bindingOf, keyFromOwnCopy, noOwnCopyError } from "./file-key.ts";
import { isOwnEncrypted, ownEncryptedFile } from "./manage-file.ts";

/** A release that arrives after the deadline would disclose the key although the fee is refunded. */
const RELEASE_MARGIN = Duration.of(2n * MINUTE);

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
  execute: (client, { request }, run) =>
    run.submitOnly(async () => {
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
      // Even a refused transaction discloses `encrypted`, so the ledger's own check would come too late.
      return async () => {
        if (
          await withProvenState(client, (state) => awaitsRelease(state, record, client.after(RELEASE_MARGIN)))
        )
          return op("file.release", { request, encrypted });
        throw new InputError(
          `${shortId("freq", request)} no longer waits for the key`,
          "It was answered, its time is up, or the reader has lost its access.",
          "WRONG_STATUS",
        );
      };
    }),
  report: "Released the key.",
});
