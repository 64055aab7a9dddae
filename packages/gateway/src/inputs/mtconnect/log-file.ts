/** Reads the lines of a log file that may grow, or be rotated by renaming or by copying and truncating. */
import { createHash } from "node:crypto";
import { open, readdir, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

export const LINE_BYTES_MAX = 256 * 1024;
/** A file is recognised by this many bytes before the offset. They contain timestamps, so no other log has them. */
const FINGERPRINT_BYTES = 1024;
const NEWLINE = 0x0a;
/** The endings of rotated, uncompressed files, such as `.1` and `-20240501`. */
const ROTATED_SUFFIX = /^[.-]\d[\d_.T-]*$/;

export interface LogPlace {
  readonly offset: number;
  /** The number of complete lines before the offset. */
  readonly lines: number;
  /** Whether the offset is within a line that is too long. */
  readonly isInLongLine: boolean;
  readonly fingerprint: string;
}

export interface LogChunk {
  readonly path: string;
  /** The number of the first line. */
  readonly firstLine: number;
  /** Whole lines, or one piece of a line that is too long. Empty if there is nothing new. */
  readonly bytes: Buffer;
  readonly isLongLine: boolean;
  readonly end: LogPlace;
  /** Whether the file that was read before is gone, so that its last lines may be lost. */
  readonly followsGap?: boolean;
}

interface LogFile {
  readonly path: string;
  /** If set, the file is read only if it has not been replaced since it was listed. */
  readonly inode?: bigint;
}

function fingerprintOf(bytes: Buffer): string {
  return createHash("sha256").update(bytes.subarray(-FINGERPRINT_BYTES)).digest("hex");
}

const START: LogPlace = { offset: 0, lines: 0, isInLongLine: false, fingerprint: fingerprintOf(Buffer.of()) };

function ignoreMissing(error: unknown): undefined {
  if (error instanceof Error && "code" in error && error.code === "ENOENT") return undefined;
  throw error;
}

async function readBytes({ path, inode }: LogFile, position: number, length: number): Promise<Buffer> {
  await using handle = await open(path, "r");
  if (inode !== undefined && (await handle.stat({ bigint: true })).ino !== inode) {
    throw new Error(`${path} was rotated while it was read`);
  }
  const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}

/**
 * Reads the whole lines that follow `place`, or returns undefined if `place` belongs to another file. A line
 * that exceeds the limit comes in chunks of its own. The last line of a complete file needs no line break.
 */
async function readFrom(file: LogFile, place: LogPlace, isComplete: boolean): Promise<LogChunk | undefined> {
  const before = Math.min(place.offset, FINGERPRINT_BYTES);
  // One read covers the fingerprint and the new data, so that a truncation cannot come between them.
  const all = await readBytes(file, place.offset - before, before + LINE_BYTES_MAX);
  if (fingerprintOf(all.subarray(0, before)) !== place.fingerprint) return undefined;

  const rest = all.subarray(before);
  const isFull = rest.length === LINE_BYTES_MAX;
  const lineEnd = (place.isInLongLine ? rest.indexOf(NEWLINE) : rest.lastIndexOf(NEWLINE)) + 1;
  const bytes = lineEnd === 0 && (isFull || isComplete) ? rest : rest.subarray(0, lineEnd);
  const isLongLine = place.isInLongLine || (isFull && lineEnd === 0);

  const end = {
    offset: place.offset + bytes.length,
    lines: bytes.reduce((count, byte) => count + Number(byte === NEWLINE), place.lines),
    isInLongLine: isLongLine && lineEnd === 0,
    fingerprint: fingerprintOf(all.subarray(0, before + bytes.length)),
  };
  return { path: file.path, firstLine: place.lines + 1, bytes, isLongLine, end };
}

/** The rotated files, oldest first, and then the log itself. Empty files are left out. */
async function listGenerations(path: string): Promise<readonly LogFile[]> {
  const name = basename(path);
  const rotated = (await readdir(dirname(path)))
    .filter((it) => it.startsWith(name) && ROTATED_SUFFIX.test(it.slice(name.length)))
    // If two files have the same time, the higher number is the older file.
    .sort((a, b) => b.localeCompare(a, "en", { numeric: true }))
    .map((it) => join(dirname(path), it));

  const files: (LogFile & { readonly time: bigint })[] = [];
  for (const candidate of [...rotated, path]) {
    const stats = await stat(candidate, { bigint: true }).catch(ignoreMissing);
    if (stats !== undefined && stats.size > 0n) {
      files.push({ path: candidate, inode: stats.ino, time: stats.mtimeNs });
    }
  }

  const logLast = (a: LogFile, b: LogFile) => Number(a.path === path) - Number(b.path === path);
  return files.sort((a, b) => logLast(a, b) || Number(a.time - b.time));
}

/** The next lines of a finished log. A different file at the same path is read from its start. */
export async function replayChunk(path: string, place: LogPlace = START): Promise<LogChunk | undefined> {
  return (await readFrom({ path }, place, true)) ?? (await readFrom({ path }, START, true));
}

/** The next lines of a log that is still written. It finishes a rotated file before it starts the next. */
export async function followChunk(path: string, place: LogPlace = START): Promise<LogChunk | undefined> {
  const current = await readFrom({ path }, place, false).catch(ignoreMissing);
  if (current !== undefined || place.offset === 0) return current;

  // The list is made first. Once a newer file has data, the writer has finished the older one.
  const files = await listGenerations(path);
  for (const [at, file] of files.entries()) {
    const newer = files[at + 1];
    const chunk = await readFrom(file, place, newer !== undefined);
    if (chunk === undefined) continue;
    return chunk.bytes.length > 0 || newer === undefined
      ? chunk
      : await readFrom(newer, START, at + 2 < files.length);
  }

  const restarted = await readFrom({ path }, START, false).catch(ignoreMissing);
  return restarted && { ...restarted, followsGap: true };
}
