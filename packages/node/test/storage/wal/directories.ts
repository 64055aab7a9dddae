import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Prng } from "@touchmark/core";
import { onTestFinished } from "vitest";
import type { NodeError } from "../../../src/runtime/errors.ts";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { CHAIN } from "./records.ts";
import { type LogEnd, tearLog } from "./torn-disk.ts";

export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export async function openWal(
  path: string,
  onFailure: (error: NodeError) => void = (error) => {
    throw error;
  },
): Promise<Wal> {
  const wal = await Wal.open({ path, chain: CHAIN, onFailure });
  onTestFinished(() => wal.close());
  return wal;
}

/** Copies the directory as a power failure at this moment could leave it. */
export function crashedCopy(path: string, synced: LogEnd | undefined, prng: Prng): string {
  const copy = join(temporaryDirectory(), "wal");
  cpSync(path, copy, { recursive: true });
  tearLog(copy, synced ?? { file: "", bytes: 0 }, prng);
  return copy;
}
