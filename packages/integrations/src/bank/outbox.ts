/**
 * Writes each payment into at most one file, without relying on the database.
 *
 * Before the server locks a withdrawal, it creates an empty marker that is named after the lock's random id. Once that
 * lock is proven, it fills the marker and renames it into the outbox. The rename is atomic and uses up the marker. The
 * ledger accepts only one lock, so no marker that is created later can match it (BK-4).
 */
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createDirectory, syncDirectory } from "@touchmark/client/native";
import { bytesToHex, DIGEST_BYTES, type Digest, hexToBytes, type Id, toDigest } from "@touchmark/core";
import { paymentIdOf } from "@touchmark/tasks/internal/payments";

/** The bank's software may run as another user of the same group. */
const FILE_MODE = 0o640;

export function newLockId(): Digest {
  return toDigest(Uint8Array.from(randomBytes(DIGEST_BYTES)));
}

export class Outbox {
  private readonly directory: string;
  private readonly markers: string;

  constructor(directory: string) {
    this.directory = directory;
    this.markers = join(directory, ".pending");
    createDirectory(this.markers);
  }

  /** Returns the id with which to lock the withdrawal. Its marker is durable. */
  reserve(hold: Id<"hold">): Digest {
    const [earlier] = this.markersOf(hold).flatMap((it) => hexToBytes(it.slice(it.indexOf(".") + 1)) ?? []);
    if (earlier !== undefined) return toDigest(earlier);
    const lock = newLockId();
    writeFileSync(this.markerOf(hold, lock), "", { mode: FILE_MODE, flush: true });
    syncDirectory(this.markers);
    return lock;
  }

  /** Whether this server made the lock and has not released its file. */
  isReserved(hold: Id<"hold">, lock: Digest): boolean {
    return existsSync(this.markerOf(hold, lock));
  }

  /** Throws unless the lock is reserved. */
  release(hold: Id<"hold">, lock: Digest, xml: string): void {
    const marker = this.markerOf(hold, lock);
    truncateSync(marker);
    writeFileSync(marker, xml, { flag: "r+", flush: true });
    renameSync(marker, join(this.directory, `${paymentIdOf(hold)}.xml`));
    syncDirectory(this.directory);
    syncDirectory(this.markers);
  }

  removeMarkers(hold: Id<"hold">): void {
    for (const name of this.markersOf(hold)) rmSync(join(this.markers, name), { force: true });
  }

  private markerOf(hold: Id<"hold">, lock: Digest): string {
    return join(this.markers, `${paymentIdOf(hold)}.${bytesToHex(lock)}`);
  }

  private markersOf(hold: Id<"hold">): readonly string[] {
    const prefix = `${paymentIdOf(hold)}.`;
    return readdirSync(this.markers).filter((it) => it.startsWith(prefix));
  }
}
