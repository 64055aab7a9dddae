import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { Outbox, OutboxEntry } from "@touchmark/client";
import { bytesToHex, hexToBytes, type Json } from "@touchmark/core";
import { InputError, inputErrorFrom } from "../src/errors.ts";
import { RUN_REQUEST_KEY, type RunStore } from "../src/submission/run-store.ts";
import { hasCode, writeDurably } from "./durable-files.ts";
import { createDirectory } from "./files.ts";

const EXTENSION = ".json";
/** A process holds a lock for one disk write, so a lock that lasts 10 seconds was left by a crash. */
const LOCK_ATTEMPTS = 500;
const LOCK_RETRY_MS = 20;

function hexOf(entry: OutboxEntry | undefined): string | undefined {
  return entry && bytesToHex(entry.bytes);
}

/** A directory of signed transactions, one file per key, that several processes can share. */
export class Journal implements Outbox {
  private readonly directory: string;
  private readonly isUnattended: boolean;

  private constructor(directory: string, isUnattended = false) {
    this.directory = directory;
    this.isUnattended = isUnattended;
  }

  /** A store for a process that has no operator. It deletes runs at once, and takes over stale locks. */
  static unattendedStore(home: string): RunStore {
    const open = (name: string) => new Journal(join(home, "runs", name), true);
    return { open, remove: (name) => Promise.resolve(open(name).remove()) };
  }

  /** The transactions sent with --once. They are kept. */
  static once(home: string): Journal {
    return new Journal(join(home, "sent"));
  }

  /** The other transactions, until their outcome is known. */
  static pending(home: string): Journal {
    return new Journal(join(home, "pending"));
  }

  /** The steps and secrets of one task run. */
  static run(home: string, name: string): Journal {
    return new Journal(join(home, "runs", name));
  }

  /** The runs that have not finished. A run with an idempotency key is kept for ever, so it is left out. */
  static unfinishedRuns(home: string): readonly Journal[] {
    const directory = join(home, "runs");
    const names = existsSync(directory) ? readdirSync(directory) : [];
    const runs = names.filter((it) => !it.includes(".")).map((it) => Journal.run(home, it));
    return runs.filter((it) => it.read(RUN_REQUEST_KEY) === undefined);
  }

  /** Deletes all entries at once, so that a crash cannot leave some steps of a run without the others. */
  remove(): void {
    if (!existsSync(this.directory)) return;
    const removed = `${this.directory}.${process.pid}.removed`;
    renameSync(this.directory, removed);
    rmSync(removed, { recursive: true, force: true });
  }

  entries(): readonly (readonly [key: string, entry: OutboxEntry])[] {
    const files = existsSync(this.directory) ? readdirSync(this.directory) : [];
    const keys = files.filter((it) => it.endsWith(EXTENSION)).map((it) => it.slice(0, -EXTENSION.length));
    return keys.flatMap((key) => {
      const entry = this.read(key);
      return entry === undefined ? [] : [[key, entry] as const];
    });
  }

  get(key: string): Promise<OutboxEntry | undefined> {
    return Promise.resolve(this.read(key));
  }

  /** Removes the key if `entry` is undefined. */
  async replace(
    key: string,
    previous: OutboxEntry | undefined,
    entry: OutboxEntry | undefined,
  ): Promise<boolean> {
    const path = this.pathOf(key);
    const lock = await this.lock(key);
    try {
      if (hexOf(this.read(key)) !== hexOf(previous)) return false;
      if (entry === undefined) rmSync(path, { force: true });
      else
        writeDurably(
          path,
          `${JSON.stringify({ fingerprint: entry.fingerprint, transaction: hexOf(entry) })}\n`,
        );
      return true;
    } finally {
      rmdirSync(lock);
    }
  }

  private read(key: string): OutboxEntry | undefined {
    const path = this.pathOf(key);
    const advice = "Check whether its transaction executed, then delete the file.";
    let json: Json;
    try {
      json = JSON.parse(readFileSync(path, "utf8"));
    } catch (cause) {
      if (hasCode(cause, "ENOENT")) return undefined;
      throw inputErrorFrom(cause, `cannot read ${path}`, advice);
    }
    const { fingerprint, transaction }: Readonly<Record<string, unknown>> = Object(json);
    const bytes = typeof transaction === "string" ? hexToBytes(transaction) : undefined;
    if (bytes === undefined || typeof fingerprint !== "string")
      throw new InputError(`${path} is corrupt`, advice);
    return { fingerprint, bytes };
  }

  /** Creating a directory is atomic, and fails if it exists. */
  private async lock(key: string): Promise<string> {
    const lock = join(this.directory, `${key}.lock`);
    for (let attempt = 0; attempt < LOCK_ATTEMPTS || this.isUnattended; attempt++) {
      try {
        createDirectory(this.directory);
        mkdirSync(lock);
        return lock;
      } catch (cause) {
        if (!hasCode(cause, "EEXIST"))
          throw inputErrorFrom(
            cause,
            `cannot write to ${this.directory}`,
            "Check its permissions, or choose another directory.",
          );
      }
      const lockedAt = statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
      if (this.isUnattended && Date.now() - lockedAt >= LOCK_ATTEMPTS * LOCK_RETRY_MS)
        rmSync(lock, { recursive: true, force: true });
      await setTimeout(LOCK_RETRY_MS);
    }
    throw new InputError(
      `${lock} is locked`,
      "If no other touchmark command is running, remove that directory.",
    );
  }

  private pathOf(key: string): string {
    return join(this.directory, `${key}${EXTENSION}`);
  }
}
