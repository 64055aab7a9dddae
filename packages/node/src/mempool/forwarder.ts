import type { PeerKey } from "@touchmark/consensus";
import { decode, encode, isRejection, list, must, text, txidSchema, variant } from "@touchmark/core";
import { BUNDLE_MAX, bundle } from "./formats.ts";
import type { SubmitAnswer } from "./ports.ts";

/** N-67: by this request a node without a seat hands a validator what clients brought. */
export const SUBMIT_REQUEST = "submit";

/** A request has room for so much (N-54), with what stands around the transactions. */
const BYTES_MAX = 240 * 1024;
const UNDER_WAY_MAX = 8;
const WAITING_MAX = 10_000;
const WITHIN_MS = 3_000;
/** A validator says by then what it knows: behind the door (N-68) those of unknown senders may wait for long (S-2). */
const ANSWER_WITHIN_MS = 2_500;
const CODE_CHARS_MAX = 64;

/** N-67: one for each transaction that was handed on. */
export const submitAnswers = list(
  variant({
    received: [1, { txid: txidSchema }],
    refused: [2, { code: text(1, CODE_CHARS_MAX) }],
    busy: [3, {}],
  }),
  0,
  BUNDLE_MAX,
);

interface Waiting {
  readonly bytes: Uint8Array;
  answer(it: SubmitAnswer): void;
}

export interface ForwarderParts {
  /** Those of the set that are connected. */
  validators(): readonly PeerKey[];
  ask(of: PeerKey, name: string, body: Uint8Array, withinMs: number): Promise<Uint8Array>;
}

/**
 * N-67: a node without a seat has no lane that could name a transaction. So it hands on what clients bring, and tells
 * them what a validator has said: "received" is durable there.
 */
export class Forwarder {
  private readonly parts: ForwarderParts;
  private readonly waiting: Waiting[] = [];
  private underWay = 0;
  private turn = 0;
  private isScheduled = false;

  constructor(parts: ForwarderParts) {
    this.parts = parts;
  }

  submit(bytes: Uint8Array): Promise<SubmitAnswer> {
    if (this.waiting.length >= WAITING_MAX) return Promise.resolve({ status: "busy" });
    return new Promise((answer) => {
      this.waiting.push({ bytes, answer });
      this.schedule();
    });
  }

  /** What comes in one turn of the loop leaves together. */
  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    setImmediate(() => {
      this.isScheduled = false;
      while (this.waiting.length > 0 && this.underWay < UNDER_WAY_MAX) void this.hand(this.next());
    });
  }

  private next(): readonly Waiting[] {
    let size = 0;
    const count = this.waiting.findIndex((it, i) => {
      size += it.bytes.length;
      return i > 0 && (size > BYTES_MAX || i >= BUNDLE_MAX);
    });
    return this.waiting.splice(0, count < 0 ? this.waiting.length : count);
  }

  /** To one validator after the other until one answers: the same bytes twice are one transaction (L-4). */
  private async hand(sent: readonly Waiting[]): Promise<void> {
    this.underWay += 1;
    const body = encode(
      bundle,
      sent.map(({ bytes }) => bytes),
    );
    const validators = this.parts.validators();
    this.turn += 1;
    let told: readonly SubmitAnswer[] | undefined;
    for (let i = 0; i < validators.length && told === undefined; i++) {
      const one = must(validators[(this.turn + i) % validators.length], "a validator");
      const answer = await this.parts.ask(one, SUBMIT_REQUEST, body, WITHIN_MS).catch(() => undefined);
      told = answer === undefined ? undefined : answersIn(answer, sent.length);
    }
    for (const [i, { answer }] of sent.entries()) answer(told?.[i] ?? { status: "busy" });
    this.underWay -= 1;
    this.schedule();
  }
}

function answersIn(bytes: Uint8Array, count: number): readonly SubmitAnswer[] | undefined {
  const found = decode(submitAnswers, bytes);
  if (isRejection(found) || found.length !== count) return undefined;
  return found.map((it): SubmitAnswer => {
    if (it.kind === "received") return { status: "received", txid: it.txid };
    return it.kind === "busy" ? { status: "busy" } : { status: "refused", code: it.code };
  });
}

/** As the validator: each transaction as if a client had brought it here. */
export async function answerSubmit(
  body: Uint8Array,
  submit: (bytes: Uint8Array) => Promise<SubmitAnswer>,
): Promise<Uint8Array> {
  const transactions = decode(bundle, body);
  if (isRejection(transactions)) throw new Error(transactions.code);
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<SubmitAnswer>((resolve) => {
    timer = setTimeout(() => resolve({ status: "busy" }), ANSWER_WITHIN_MS);
  });
  // One that waits for long must not cost the others their answers.
  const told = await Promise.all(transactions.map((bytes) => Promise.race([submit(bytes), late])));
  clearTimeout(timer);
  return encode(
    submitAnswers,
    told.map((it) => {
      if (it.status === "received") return { kind: "received", txid: it.txid } as const;
      return it.status === "busy"
        ? ({ kind: "busy" } as const)
        : ({ kind: "refused", code: it.code } as const);
    }),
  );
}
