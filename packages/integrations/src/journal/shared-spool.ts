/** Encryption is randomised, so a replica can finish another's upload only with the same ciphertext. */
import type { RunStore } from "@touchmark/client";
import { bytesSource, readAllBytes, type Spool } from "@touchmark/client/files";
import { must } from "@touchmark/core";
import { HttpError } from "../server/http-error.ts";

/** The largest upload, with room for its encryption. */
const CIPHERTEXT_BYTES_MAX = 33 * 2 ** 20;
const KEY = "ciphertext";

/** A task renames a complete ciphertext before it signs the registration. That moves it from `local` to `store`. */
export function sharedSpool(local: Spool, store: RunStore): Spool {
  return {
    ...local,
    async read(name) {
      const entry = await store.open(name).get(KEY);
      return entry === undefined ? await local.read(name) : bytesSource(entry.bytes);
    },
    async rename(from, to) {
      const source = must(await local.read(from), "the encrypted file");
      if (source.size > CIPHERTEXT_BYTES_MAX) {
        throw new HttpError(413, "FILE_TOO_LARGE", "The file is too large for this API. Use the CLI.");
      }
      const bytes = await readAllBytes(source.stream(0));
      await store.open(to).replace(KEY, undefined, { fingerprint: to, bytes });
      await local.remove(from);
    },
    async remove(name) {
      await local.remove(name);
      await store.remove(name, await store.open(name).entries());
    },
  };
}
