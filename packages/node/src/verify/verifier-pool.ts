import { MessageChannel, type MessagePort, Worker } from "node:worker_threads";
import type { Committee, TransactionFacts } from "@touchmark/consensus";
import { assert, copyBytes, must, Nanos, toTxid } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import type {
  JudgedMessage,
  JudgedTransactions,
  VerifierReply,
  VerifierRequest,
  VerifierThreadData,
} from "./verifier-protocol.ts";

export interface VerifierOptions {
  readonly chainId: string;
  readonly threads: number;
  /** A thread has died, so nothing that it was asked will ever be answered. */
  readonly onFailure: (error: NodeError) => void;
}

/** What became of a transaction's bytes: its facts, or the code of what is wrong with it. */
export type TransactionVerdict =
  | { readonly facts: TransactionFacts; readonly code: undefined }
  | { readonly facts: undefined; readonly code: string };

interface Waiting {
  readonly bytes: Uint8Array;
  readonly answer: (verdict: TransactionVerdict) => void;
}

/** A thread takes at most so many at once, so that the other ones have work too. */
const BATCH_MAX = 256;
const ID_BYTES = 32;

/** One worker, and how much it has been given to do. */
class VerifierThread {
  readonly worker: Worker;
  /** N-62: the end for the executor. */
  readonly helper: MessagePort;
  private readonly answers = new Map<number, (answer: VerifierReply["answer"]) => void>();
  private lastId = 0;
  load = 0;

  constructor(chainId: string, onFailure: (error: unknown) => void) {
    const { port1: helped, port2: helper } = new MessageChannel();
    this.helper = helper;
    this.worker = new Worker(new URL("./verifier-worker.ts", import.meta.url), {
      name: "verifier",
      workerData: { chainId, helped } satisfies VerifierThreadData,
      transferList: [helped],
      execArgv: [],
    });
    this.worker.on("message", ({ id, answer }: VerifierReply) => {
      const taken = must(this.answers.get(id), "an answer to what was asked");
      this.answers.delete(id);
      taken(answer);
    });
    this.worker.on("error", onFailure);
  }

  ask(request: VerifierRequest, weight: number, done: (answer: VerifierReply["answer"]) => void): void {
    this.lastId += 1;
    this.load += weight;
    this.answers.set(this.lastId, (answer) => {
      this.load -= weight;
      done(answer);
    });
    this.worker.postMessage({ id: this.lastId, request });
  }
}

/**
 * N-60: signatures are checked by threads of their own. What comes within one turn of the loop goes to a thread in
 * one piece: a single signature is hardly worth the way.
 */
export class VerifierPool {
  private readonly threads: readonly VerifierThread[];
  private waiting: Waiting[] = [];
  private isScheduled = false;
  private isClosed = false;

  constructor({ chainId, threads, onFailure }: VerifierOptions) {
    assert(threads >= 1, "signatures are checked by one thread at least");
    const failed = (cause: unknown): void => {
      if (!this.isClosed) onFailure(new NodeError("VERIFIER_FAILED", { at: "verifier", cause }));
    };
    this.threads = Array.from({ length: threads }, () => new VerifierThread(chainId, failed));
  }

  /** N-62: one for each thread, for whoever executes: a port is given away once. */
  get helpers(): readonly MessagePort[] {
    return this.threads.map((it) => it.helper);
  }

  /** The bytes are not to be changed until the verdict is there. */
  transaction(bytes: Uint8Array, answer: (verdict: TransactionVerdict) => void): void {
    this.waiting.push({ bytes, answer });
    if (this.isScheduled) return;
    this.isScheduled = true;
    setImmediate(() => this.dispatch());
  }

  /** M-2: the code of what is wrong with a message, or nothing. */
  message(bytes: Uint8Array, committees: readonly Committee[]): Promise<string | undefined> {
    const sets = committees.map(({ epoch, keys }) => ({ epoch, keys }));
    return new Promise((resolve) => {
      this.idlest.ask({ kind: "message", bytes, committees: sets }, 1, (answer) => {
        resolve(asMessage(answer).code);
      });
    });
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all(this.threads.map((it) => it.worker.terminate()));
  }

  private get idlest(): VerifierThread {
    return this.threads.reduce((a, b) => (b.load < a.load ? b : a));
  }

  private dispatch(): void {
    this.isScheduled = false;
    const { waiting } = this;
    this.waiting = [];
    if (this.isClosed) return;
    // As even pieces as there are threads, none larger than the others can wait for.
    const size = Math.min(BATCH_MAX, Math.ceil(waiting.length / this.threads.length));
    for (let at = 0; at < waiting.length; at += size) this.send(waiting.slice(at, at + size));
  }

  private send(batch: readonly Waiting[]): void {
    const lengths = Uint32Array.from(batch, (it) => it.bytes.length);
    const bytes = new Uint8Array(lengths.reduce((sum, it) => sum + it, 0));
    let at = 0;
    for (const it of batch) {
      bytes.set(it.bytes, at);
      at += it.bytes.length;
    }
    this.idlest.ask({ kind: "transactions", bytes, lengths }, batch.length, (answer) => {
      const judged = asTransactions(answer);
      for (const [i, it] of batch.entries()) it.answer(verdictOf(judged, i, it.bytes.length));
    });
  }
}

function asTransactions(answer: VerifierReply["answer"]): JudgedTransactions {
  assert(answer.kind === "transactions", "transactions are answered with what they are");
  return answer;
}

function asMessage(answer: VerifierReply["answer"]): JudgedMessage {
  assert(answer.kind === "message", "a message is answered with what it is");
  return answer;
}

function verdictOf(
  { codes, txids, senders, validUntil }: JudgedTransactions,
  i: number,
  bytes: number,
): TransactionVerdict {
  const code = codes[i];
  if (code !== undefined) return { facts: undefined, code };
  const own = (all: Uint8Array): Uint8Array => copyBytes(all, ID_BYTES * i, ID_BYTES * (i + 1));
  const until = Nanos.of(must(validUntil[i], "a validity"));
  return {
    facts: { txid: toTxid(own(txids)), sender: own(senders), validUntil: until, bytes },
    code: undefined,
  };
}
