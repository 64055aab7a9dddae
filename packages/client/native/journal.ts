import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { OutboxEntry } from "@touchmark/client";
import { bytesToHex, hexToBytes, type Json, propertiesOf } from "@touchmark/core";
import { hasCode, writeDurably } from "@touchmark/light/native";
import { InputError, inputErrorFrom } from "../src/errors.ts";
import {
  equalEntries,
  hasEntries,
  RUN_REQUEST_KEY,
  type RunEntries,
  type RunOutbox,
  type RunStore,
} from "../src/submission/run-store.ts";
import { withFileLock } from "./file-lock.ts";

const EXTENSION = ".json";
/** One lock covers all journals of a home, because a lock inside a run would be deleted with it. */
const LOCK_FILE = "journal.lock";

/** A directory of signed transactions, one file per key, that several processes can share. */
export class Journal implements RunOutbox {
  private readonly directory: string;
  private readonly lock: string;

  private constructor(home: string, ...path: readonly string[]) {
    this.directory = join(home, ...path);
    this.lock = join(home, LOCK_FILE);
  }

  /** A store for a process that has no operator. It deletes runs at once. */
  static unattendedStore(home: string): RunStore {
    const open = (name: string) => Journal.run(home, name);
    return { open, remove: (name, expected) => open(name).remove(expected) };
  }

  /** The transactions sent with --once. They are kept. */
  static once(home: string): Journal {
    return new Journal(home, "sent");
  }

  /** The other transactions, until their outcome is known. */
  static pending(home: string): Journal {
    return new Journal(home, "pending");
  }

  /** The steps and secrets of one task run. */
  static run(home: string, name: string): Journal {
    return new Journal(home, "runs", name);
  }

  /** The runs that have not finished. A run with an idempotency key is kept for ever, so it is left out. */
  static unfinishedRuns(home: string): readonly Journal[] {
    const directory = join(home, "runs");
    const names = existsSync(directory) ? readdirSync(directory) : [];
    const runs = names.filter((it) => !it.includes(".")).map((it) => Journal.run(home, it));
    return runs.filter((it) => it.read(RUN_REQUEST_KEY) === undefined);
  }

  /**
   * Deletes the entries if they are still `expected`. It deletes all at once, so that a crash cannot leave some
   * steps of a run without the others.
   */
  async remove(expected: RunEntries): Promise<void> {
    if (!existsSync(this.directory)) return;
    const removed = `${this.directory}.${process.pid}.removed`;
    await withFileLock(this.lock, () => {
      if (!existsSync(this.directory) || !equalEntries(this.entries(), expected)) return;
      renameSync(this.directory, removed);
      rmSync(removed, { recursive: true, force: true });
    });
  }

  entries(): RunEntries {
    const keys = this.files()
      .filter((it) => it.endsWith(EXTENSION))
      .map((it) => it.slice(0, -EXTENSION.length));
    return keys.flatMap((key) => {
      const entry = this.read(key);
      return entry === undefined ? [] : [[key, entry] as const];
    });
  }

  get(key: string): Promise<OutboxEntry | undefined> {
    return Promise.resolve(this.read(key));
  }

  /** Removes the key if `entry` is undefined. */
  replace(
    key: string,
    previous: OutboxEntry | undefined,
    entry: OutboxEntry | undefined,
    required: RunEntries = [],
  ): Promise<boolean> {
    const path = this.pathOf(key);
    return withFileLock(this.lock, () => {
      if (!hasEntries((it) => this.read(it), [[key, previous], ...required])) return false;
      try {
        if (entry === undefined) {
          rmSync(path, { force: true });
        } else {
          writeDurably(
            path,
            `${JSON.stringify({ fingerprint: entry.fingerprint, transaction: bytesToHex(entry.bytes) })}\n`,
          );
        }
      } catch (cause) {
        throw inputErrorFrom(
          cause,
          `cannot write to ${this.directory}`,
          "Check its permissions, and the free disk space.",
        );
      }
      return true;
    });
  }

  /** Another process can delete the directory at any time. */
  private files(): readonly string[] {
    try {
      return readdirSync(this.directory);
    } catch (cause) {
      if (hasCode(cause, "ENOENT")) return [];
      throw inputErrorFrom(cause, `cannot read ${this.directory}`, "Check its permissions.");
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

    const { fingerprint, transaction } = propertiesOf(json);
    const bytes = typeof transaction === "string" ? hexToBytes(transaction) : undefined;
    if (bytes === undefined || typeof fingerprint !== "string") {
      throw new InputError(`${path} is corrupt`, advice);
    }
    return { fingerprint, bytes };
  }

  private pathOf(key: string): string {
    return join(this.directory, `${key}${EXTENSION}`);
  }
}
