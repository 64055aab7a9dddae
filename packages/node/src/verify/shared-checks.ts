/**
 * N-62: signatures that several threads check together. Whoever has time takes the next one that nobody has, and notes
 * what it is on a board that all of them see. So nobody waits for anybody, and no thread is needed.
 */
import type { MessagePort } from "node:worker_threads";
import {
  binary,
  bytesToKey,
  DIGEST_BYTES,
  decode,
  encode,
  equalBytes,
  isRejection,
  list,
  must,
  SIGNATURE_ALGORITHMS,
  SIGNATURE_BYTES,
  type SignatureVerifier,
  type SignedItem,
  tuple,
} from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { choice } from "@touchmark/state";

/** As many operations as the transactions have that are looked at ahead. */
const ITEMS_MAX = 16_384;
/** As chips have them (SE-2). */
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

/** What goes to a thread that helps. */
interface SharedItems {
  readonly items: Uint8Array;
  /** Shared memory: how many have been taken, and behind it a verdict for each. */
  readonly board: Int32Array;
}

const TAKEN = 0;
const FIRST = 1;
const [UNKNOWN, GOOD, BAD] = [0, 1, 2];

/** Items with a verdict for each, as soon as somebody has one. */
class SharedChecks {
  readonly items: readonly SignedItem[];
  private readonly board: Int32Array;

  constructor(items: readonly SignedItem[], board: Int32Array) {
    this.items = items;
    this.board = board;
  }

  verdict(at: number): number {
    return Atomics.load(this.board, FIRST + at);
  }

  /** Checks the next that nobody has taken; false where none is left. */
  checkNext(): boolean {
    const at = Atomics.add(this.board, TAKEN, 1);
    const item = this.items[at];
    if (item === undefined) return false;
    Atomics.store(this.board, FIRST + at, nativeVerifier.verify(item) ? GOOD : BAD);
    return true;
  }
}

/** So few at a time that what comes to the thread meanwhile doesn't wait long. */
const CHECKS_AT_A_TIME = 32;

/** The side of a thread that helps. */
export function helpWith(port: MessagePort): void {
  const work = (checks: SharedChecks): void => {
    for (let i = 0; i < CHECKS_AT_A_TIME; i++) if (!checks.checkNext()) return;
    setImmediate(work, checks);
  };
  port.on("message", ({ items: bytes, board }: SharedItems) => {
    const items = decode(itemsSchema, bytes);
    work(new SharedChecks(must(isRejection(items) ? undefined : items, "what was encoded"), board));
  });
}

interface Piece {
  readonly checks: SharedChecks;
  /** By message. Of several answers to one, the last has the place. */
  readonly places: ReadonlyMap<string, number>;
}

/** In all that a verdict follows from. */
function isSame(a: SignedItem, b: SignedItem): boolean {
  return (
    a.algorithm === b.algorithm &&
    equalBytes(a.publicKey, b.publicKey) &&
    equalBytes(a.message, b.message) &&
    equalBytes(a.signature, b.signature)
  );
}

/**
 * The side of the thread that needs the verdicts. What it asks about is looked up by everything that the verdict follows
 * from; what was never foreseen, or is in another's hand just now, it checks itself.
 */
export class SharedVerifier implements SignatureVerifier {
  private helpers: readonly MessagePort[] = [];
  /** The transactions that run now, and the ones behind them. */
  private pieces: readonly Piece[] = [];

  helpedBy(helpers: readonly MessagePort[]): void {
    this.helpers = helpers;
  }

  foresee(items: readonly SignedItem[]): void {
    // One is checked sooner than it is handed over.
    if (this.helpers.length === 0 || items.length < 2) return;
    const board = new Int32Array(
      new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT * (FIRST + items.length)),
    );
    const shared: SharedItems = { items: encode(itemsSchema, items), board };
    for (const port of this.helpers) port.postMessage(shared);
    const places = new Map(items.map((item, at) => [bytesToKey(item.message), at]));
    this.pieces = [...this.pieces.slice(-1), { checks: new SharedChecks(items, board), places }];
  }

  verify(item: SignedItem): boolean {
    const name = this.pieces.length === 0 ? "" : bytesToKey(item.message);
    for (const { checks, places } of this.pieces) {
      const at = places.get(name);
      if (at === undefined || !isSame(item, must(checks.items[at], "what has a place"))) continue;
      while (checks.verdict(at) === UNKNOWN && this.pieces.some((it) => it.checks.checkNext()));
      const verdict = checks.verdict(at);
      if (verdict !== UNKNOWN) return verdict === GOOD;
    }
    return nativeVerifier.verify(item);
  }

  verifyBatch(items: readonly SignedItem[]): Uint8Array {
    return nativeVerifier.verifyBatch(items);
  }
}
