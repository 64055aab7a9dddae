/** Downloads files that are pinned by commit and hash. It imports only Node's modules, so it needs no installation. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** Files from one directory of a GitHub repository. */
export interface Source {
  readonly repository: string;
  readonly commit: string;
  /** The directory in the repository. */
  readonly from: string;
  /** The local directory. */
  readonly to: string;
  /** The SHA-256 of each file, by its local name. */
  readonly files: Readonly<Record<string, string>>;
  /** The names in the repository that differ from the local ones. */
  readonly originalNames?: Readonly<Record<string, string>>;
}

interface PinnedFile {
  readonly path: string;
  readonly url: string;
  readonly sha256: string;
}

export const FILE_BYTES_MAX = 8 * 2 ** 20;
const TIMEOUT_MS = 60_000;
/** The wait before each further attempt. GitHub limits the rate of anonymous downloads. */
const RETRY_DELAYS_MS = [0, 5_000, 60_000];
const TEMPORARY_STATUSES = [429, 500, 502, 503, 504];

function sha256Of(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

/** The files that are absent from `directory`, or have another hash. */
export function missingFiles(sources: readonly Source[], directory: string, server: string): PinnedFile[] {
  const pinned = sources.flatMap(({ repository, commit, from, to, files, originalNames }) =>
    Object.entries(files).map(([name, sha256]) => {
      const segments = posix.join(repository, commit, from, originalNames?.[name] ?? name).split("/");
      const url = [server.replace(/\/$/, ""), ...segments.map(encodeURIComponent)].join("/");
      return { path: join(directory, to, name), url, sha256 };
    }),
  );
  return pinned.filter(({ path, sha256 }) => !existsSync(path) || sha256Of(readFileSync(path)) !== sha256);
}

async function request(url: string, [delay, ...later] = RETRY_DELAYS_MS): Promise<Response> {
  const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (response.ok) return response;
  await response.body?.cancel();
  if (delay === undefined || !TEMPORARY_STATUSES.includes(response.status))
    throw new Error(`the server answered with status ${response.status}`);
  await sleep(delay);
  return await request(url, later);
}

/** Writes the file only if it has the pinned hash. */
export async function download({ path, url, sha256 }: PinnedFile): Promise<void> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of (await request(url)).body ?? []) {
    size += chunk.length;
    if (size > FILE_BYTES_MAX) throw new Error(`the file is larger than ${FILE_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  const bytes = Buffer.concat(chunks);
  if (sha256Of(bytes) !== sha256) throw new Error(`expected the SHA-256 ${sha256}, got ${sha256Of(bytes)}`);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.partial`, bytes);
  renameSync(`${path}.partial`, path);
}
