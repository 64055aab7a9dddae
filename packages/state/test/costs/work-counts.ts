/** Counts work by wrapping methods during one test, so that the product needs no counters. */
import { AsyncLocalStorage } from "node:async_hooks";
import { bytesToKey, DIGEST_BYTES, type SignedItem, Writer } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { type Keyspace, storeKey } from "@touchmark/engine";
import { KeyBytes, Overlay, Runner } from "@touchmark/engine/testing";
import { onTestFinished } from "vitest";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";

/** Test files share their modules. The context leaves out any work that an earlier file left running. */
const current = new AsyncLocalStorage<Map<string, number>>();

export function count(name: string, amount = 1): void {
  const counts = current.getStore();
  counts?.set(name, (counts.get(name) ?? 0) + amount);
}

export async function workOf(action: () => Promise<unknown>): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  await current.run(counts, action).finally(() => current.disable());
  return new Map(counts);
}

function replace(target: object, name: string, value: unknown): void {
  const original: unknown = Reflect.get(target, name);
  Object.assign(target, { [name]: value });
  onTestFinished(() => void Object.assign(target, { [name]: original }));
}

/** Unlike a spy, this retains no arguments, and sees a reused buffer before it changes. */
export function onCall<Name extends string, Target extends Record<Name, (...args: never[]) => unknown>>(
  target: Target,
  name: Name,
  listener: (...args: Parameters<Target[Name]>) => void,
): void {
  const original = target[name];
  replace(target, name, function (this: unknown, ...args: Parameters<Target[Name]>) {
    listener(...args);
    return Reflect.apply(original, this, args);
  });
}

/** An entry counts as distinct once from the start of one transaction to the start of the next. */
function countReads(): void {
  const seen = new Set<string>();
  onCall(Runner.prototype, "runTransaction", () => seen.clear());
  onCall(Overlay.prototype, "get", (space: Keyspace<unknown, unknown>, key: unknown) => {
    count("State reads");
    // Leaving the context keeps this encoding out of the counts.
    const name = current.exit(() => bytesToKey(storeKey(space, key)));
    if (!seen.has(name)) count("State reads, distinct");
    seen.add(name);
  });
}

function countEncodings(): void {
  onCall(KeyBytes.prototype, "set", () => count("Lookup keys encoded"));
  for (const kind of ["binary", "integer", "listLength", "text", "u64"] as const) {
    onCall(Writer.prototype, kind, () => count("Values encoded"));
  }
}

/** Hashes are counted above the native libraries, because the platform decides which library runs. */
export function countLedgerWork(): void {
  countReads();
  countEncodings();
  onCall(Overlay.prototype, "put", () => count("State writes"));
  onCall(Overlay.prototype, "remove", () => count("State writes"));
  for (const space of manufacturingLedger.keyspaces) {
    // Other formats can use the same schema object.
    replace(space, "value", Object.create(space.value));
    onCall(space.value, "read", () => count("State entries decoded"));
    onCall(space.value, "write", () => count("State entries encoded"));
  }
  onCall(nativeHasher, "sha256", (bytes: Uint8Array) => {
    count("Hashes");
    count("Hashes, bytes", bytes.length);
  });
  onCall(nativeHasher, "sha256Pairs", (level: Uint8Array) =>
    count("Hashes of Merkle pairs", level.length / (2 * DIGEST_BYTES)),
  );
  onCall(nativeVerifier, "verify", () => count("Signatures verified"));
  onCall(nativeVerifier, "verifyBatch", (items: readonly SignedItem[]) =>
    count("Signatures verified", items.length),
  );
}
