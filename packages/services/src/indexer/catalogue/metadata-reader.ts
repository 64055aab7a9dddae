/** Reads the metadata files and bills of process that the index lacks. They are untrusted, and may never arrive. */
import { METADATA_BYTES_MAX } from "@touchmark/client/files";
import { bytesToHex, type Digest, hexToBytes, must, toDigest } from "@touchmark/core";
import { attachments, files, type StateView } from "@touchmark/state";
import { numberIn, queryEach, type Sql, textIn } from "../database.ts";
import { storedId } from "../ids.ts";
import { type MetadataResult, parseCatalogueFile } from "./catalogue.ts";

/** Returns the bytes with this digest, or undefined if no node has them yet. */
export type ReadFile = (digest: Digest, bytesMax: number) => Promise<Uint8Array | undefined>;

const FILES_PER_ROUND = { first: 256, retry: 16 } as const;
const FIRST_RETRY_MS = 500;
const RETRY_MS_MAX = 3_600_000;

/** First attempts and retries are separate rounds, so that files that never arrive do not delay new ones. */
export type Attempt = keyof typeof FILES_PER_ROUND;

/** Tries to read some of the files that are due. Returns no results if none is due. */
export async function readDueMetadata(
  sql: Sql,
  state: StateView,
  readFile: ReadFile,
  attempt: Attempt,
): Promise<readonly MetadataResult[]> {
  const due = await sql.query(
    `SELECT digest, attempts FROM metadata WHERE status = 'missing' AND retry_at BETWEEN ? AND ?
     ORDER BY retry_at LIMIT ?`,
    [...(attempt === "first" ? [0, 0] : [1, Date.now()]), FILES_PER_ROUND[attempt]],
  );
  const published = await publishedAmong(
    sql,
    state,
    due.map((it) => textIn(it, "digest")),
  );
  return await Promise.all(
    due.map(async (row): Promise<MetadataResult> => {
      const digest = textIn(row, "digest");
      const bytes = published.has(digest)
        ? await readFile(toDigest(must(hexToBytes(digest), "a digest")), METADATA_BYTES_MAX).catch(
            () => undefined,
          )
        : undefined;
      if (bytes === undefined) {
        const delay = Math.min(RETRY_MS_MAX, FIRST_RETRY_MS * 2 ** numberIn(row, "attempts"));
        return { digest, status: "missing", retryAt: Date.now() + delay };
      }
      return { digest, ...parseCatalogueFile(bytes) };
    }),
  );
}

/**
 * A version can name any digest. Only an attached file is public, so reading another one could publish the
 * contents of a private file through search.
 */
async function publishedAmong(
  sql: Sql,
  state: StateView,
  digests: readonly string[],
): Promise<ReadonlySet<string>> {
  const versions = [
    ...(await queryEach(sql, "SELECT id FROM versions WHERE meta_digest IN (?)", digests)),
    ...(await queryEach(sql, "SELECT id FROM versions WHERE process_digest IN (?)", digests)),
  ];
  const attached = versions.flatMap(
    (it) => state.get(attachments, { kind: "version", id: storedId("vers", textIn(it, "id")) }) ?? [],
  );
  // The ledger accepts an encrypted bill of process, whose digest is only its owner's claim.
  const published = attached.filter(({ role, file }) => {
    const record = role === "process" ? state.get(files, file) : undefined;
    return role === "metadata" || (record !== undefined && record.plainDigest === undefined);
  });
  return new Set(published.map((it) => bytesToHex(it.digest)));
}
