import { untilChanged } from "../runtime/until-changed.ts";

const ANSWER_BYTES = 256;
const WORDS = 2;

/** What became of a request to sign. */
export const OUTCOME = { none: 0, signed: 1, refused: 2, lost: 3 } as const;

/** N-102: what the loop, which waits, and the signer's thread share: an answer at a time. */
export class AnswerRoom {
  readonly buffer: SharedArrayBuffer;
  private readonly words: Int32Array;
  private readonly bytes: Uint8Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(4 * WORDS + ANSWER_BYTES)) {
    this.buffer = buffer;
    this.words = new Int32Array(buffer, 0, WORDS);
    this.bytes = new Uint8Array(buffer, 4 * WORDS);
  }

  clear(): void {
    Atomics.store(this.words, 0, OUTCOME.none);
  }

  tell(outcome: number, answer: Uint8Array): void {
    // Who waits may be reading the first one: that the signer is gone, say, comes right behind its answer.
    if (Atomics.load(this.words, 0) !== OUTCOME.none) return;
    const taken = answer.subarray(0, ANSWER_BYTES);
    this.bytes.set(taken);
    Atomics.store(this.words, 1, taken.length);
    Atomics.store(this.words, 0, outcome);
    Atomics.notify(this.words, 0);
  }

  /** This thread stands still until the answer is there, or that time is over. */
  wait(ms: number): { readonly outcome: number; readonly answer: Uint8Array } {
    untilChanged(this.words, OUTCOME.none, ms);
    const answer = new Uint8Array(Atomics.load(this.words, 1));
    answer.set(this.bytes.subarray(0, answer.length));
    return { outcome: Atomics.load(this.words, 0), answer };
  }
}

export interface SignerThreadData {
  readonly path: string;
  readonly room: SharedArrayBuffer;
}

export type ToSignerThread =
  | { readonly kind: "sign"; readonly text: Uint8Array }
  | { readonly kind: "bind"; readonly number: number };

export type FromSignerThread =
  | { readonly kind: "key"; readonly key: Uint8Array }
  | { readonly kind: "bound"; readonly number: number }
  | { readonly kind: "lost" };
