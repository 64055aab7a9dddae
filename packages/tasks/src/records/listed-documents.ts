import { equalBytes, type Id, ZERO_DIGEST } from "@touchmark/core";
import { fileDigests, type Order, type OrderDocument } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";

export interface ListedDocument {
  readonly purpose: OrderDocument["purpose"] | "contract" | "configuration";
  readonly by: Id<"acct">;
  /** Absent if the file is not stored, or the caller may not read it. */
  readonly file: Id<"file"> | undefined;
  /** False if the caller can see the file's record, but cannot get its key. */
  readonly canOpen?: boolean;
}

/** The contract and the configuration, which one of `authors` stored. */
export async function termDocuments(
  client: TaskClient,
  { termsDigest, configDigest = ZERO_DIGEST }: Pick<Order["terms"], "termsDigest" | "configDigest">,
  authors: readonly [Id<"acct">, ...Id<"acct">[]],
): Promise<readonly ListedDocument[]> {
  const documents: ListedDocument[] = [];
  for (const [purpose, digest] of [
    ["contract", termsDigest],
    ["configuration", configDigest],
  ] as const) {
    if (equalBytes(digest, ZERO_DIGEST)) continue;
    const found = await Promise.all(
      authors.map(async (by) => ({
        purpose,
        by,
        file: await getIfReadable(client, fileDigests, { registrant: by, digest }),
      })),
    );
    documents.push(found.find((it) => it.file !== undefined) ?? { purpose, by: authors[0], file: undefined });
  }
  return documents;
}
