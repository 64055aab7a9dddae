/**
 * N-62: parallel verification of the signatures inside operations. Each thread claims the next unclaimed
 * signature and writes the result to shared memory. No thread waits for another, so the executor also works
 * alone.
 */
import type { MessagePort } from "node:worker_threads";
import {
  binary,
  bytesToKey,
  DIGEST_BYTES,
  encode,
  equalBytes,
  list,
  must,
  SIGNATURE_ALGORITHMS,
  SIGNATURE_BYTES,
  type SignatureVerifier,
  type SignedItem,
  tuple,
} from "@touchmark/core";
import { choice } from "@touchmark/engine";
import { countingVerifier } from "../runtime/work-signatures.ts";
import { decodeTrusted } from "../runtime/worker-rpc.ts";

/** The most signatures that the engine can announce at once, one per upcoming operation. */
const ITEMS_MAX = 16_384;
/** The sizes cover the keys and signatures of every algorithm. */
const itemsSchema = list(
  tuple({
    algorithm: choice(SIGNATURE_ALGORITHMS),
    publicKey: binary(32, 33),
    message: binary(DIGEST_BYTES),
    signature: binary(SIGNATURE_BYTES, 72),
  }),
  1,
  ITEMS_MAX,
);

/** The message sent to each verifier thread. */
interface SharedItems {
  readonly items: Uint8Array;
  /** Shared memory: the number of claimed items, followed by one result per item. */
  readonly results: Int32Array;
}

const CLAIMED_INDEX = 0;
const RESULTS_START = 1;
const UNKNOWN = 0;
const VALID = 1;
const INVALID = 2;

class SharedChecks {
  readonly items: readonly SignedItem[];
  private readonly results: Int32Array;

  constructor(items: readonly SignedItem[], results: Int32Array) {
    this.items = items;
    this.results = results;
  }

  result(index: number): number {
    return Atomics.load(this.results, RESULTS_START + index);
  }

  /** Verifies the next unclaimed item. Returns false if there is none. */
  checkNext(): boolean {
    const index = Atomics.add(this.results, CLAIMED_INDEX, 1);
    const item = this.items[index];
    if (item === undefined) return false;
    Atomics.store(this.results, RESULTS_START + index, countingVerifier.verify(item) ? VALID : INVALID);
    return true;
  }
}

/** Kept small so that the verifier thread's other work does not wait long. */
const CHECKS_AT_A_TIME = 32;

/** Runs on a verifier thread: verifies the signatures that the executor shares on this port. */
export function serveSharedChecks(port: MessagePort): void {
  const work = (checks: SharedChecks): void => {
    for (let i = 0; i < CHECKS_AT_A_TIME; i++) if (!checks.checkNext()) return;
    setImmediate(work, checks);
  };
  port.on("message", ({ items: bytes, results }: SharedItems) => {
    work(new SharedChecks(decodeTrusted(itemsSchema, bytes), results));
  });
}

interface SharedBatch {
  readonly checks: SharedChecks;
  /** Item index by message. If several items have the same message, the last one wins. */
  readonly indexes: ReadonlyMap<string, number>;
}

/** Compares every input of the verification. */
function isSame(a: SignedItem, b: SignedItem): boolean {
  return (
    a.algorithm === b.algorithm &&
    equalBytes(a.publicKey, b.publicKey) &&
    equalBytes(a.message, b.message) &&
    equalBytes(a.signature, b.signature)
  );
}

/**
 * The executor thread's verifier. It uses another thread's result only if all inputs match. It verifies a
 * signature itself if that was not passed to `preverify`, or if another thread is still working on it.
 */
export class SharedVerifier implements SignatureVerifier {
  private helpers: readonly MessagePort[] = [];
  /** The batch for the transactions being executed, and the batch for the next ones. */
  private batches: readonly SharedBatch[] = [];

  useVerifiers(helpers: readonly MessagePort[]): void {
    this.helpers = helpers;
  }

  preverify(items: readonly SignedItem[]): void {
    // A single signature is faster to verify than to hand over.
    if (this.helpers.length === 0 || items.length < 2) return;
    const results = new Int32Array(
      new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT * (RESULTS_START + items.length)),
    );
    const shared: SharedItems = { items: encode(itemsSchema, items), results };
    for (const port of this.helpers) port.postMessage(shared);
    const indexes = new Map(items.map((item, index) => [bytesToKey(item.message), index]));
    this.batches = [...this.batches.slice(-1), { checks: new SharedChecks(items, results), indexes }];
  }

  verify(item: SignedItem): boolean {
    const key = this.batches.length === 0 ? "" : bytesToKey(item.message);
    for (const { checks, indexes } of this.batches) {
      const index = indexes.get(key);
      if (index === undefined || !isSame(item, must(checks.items[index], "the item at a recorded index"))) {
        continue;
      }
      while (checks.result(index) === UNKNOWN && this.batches.some((it) => it.checks.checkNext()));
      const result = checks.result(index);
      if (result !== UNKNOWN) return result === VALID;
    }
    return countingVerifier.verify(item);
  }

  verifyBatch(items: readonly SignedItem[]): Uint8Array {
    return countingVerifier.verifyBatch(items);
  }
}
