import { setTimeout } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { assert, type Digest, equalBytes, type Hasher, type Signer } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { LogPort } from "../consensus/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import {
  AnswerRoom,
  type FromSignerThread,
  OUTCOME,
  type SignerThreadData,
  type ToSignerThread,
} from "./signer-link.ts";

/** A signer takes a tenth of a millisecond; one that takes this long stands still. */
const PATIENCE_MS = 2_000;
/** One that has just lost a node takes a moment to notice. */
const TRIES = 10;
const TRIES_APART_MS = 200;

interface Waiting {
  readonly number: number;
  readonly run: () => void;
}

/**
 * N-102: the validator's key in another process. The replica signs in the middle of a step, so the loop waits for the
 * answer, which a thread of its own brings. Nothing leaves the node before the signer has bound what was signed.
 */
export class RemoteSigner implements Signer {
  readonly algorithm = "ed25519";
  readonly publicKey: Uint8Array;
  private readonly path: string;
  private readonly worker: Worker;
  private readonly room: AnswerRoom;
  private readonly waiting: Waiting[] = [];
  private last: { readonly text: Uint8Array; readonly digest: Digest } | undefined;
  private signed = 0;
  /** So many of these are in the log, or on their way there. */
  private logged = 0;
  private asked = 0;
  private bound = 0;
  private isLost = false;

  private constructor(path: string, worker: Worker, room: AnswerRoom, publicKey: Uint8Array) {
    this.path = path;
    this.worker = worker;
    this.room = room;
    this.publicKey = publicKey;
    worker.on("error", () => {
      this.isLost = true;
    });
    worker.on("message", (message: FromSignerThread) => {
      if (message.kind === "lost") this.isLost = true;
      else if (message.kind === "bound") this.onBound(message.number);
    });
  }

  static async open(path: string): Promise<RemoteSigner> {
    for (let tries = 0; tries < TRIES; tries++) {
      const signer = await RemoteSigner.connect(path);
      if (signer !== undefined) return signer;
      await setTimeout(TRIES_APART_MS);
    }
    throw new NodeError("SIGNER_AWAY", { at: path });
  }

  /** None where nobody answers there. */
  static async connect(path: string): Promise<RemoteSigner | undefined> {
    const room = new AnswerRoom();
    const data: SignerThreadData = { path, room: room.buffer };
    const worker = new Worker(new URL("./signer-worker.ts", import.meta.url), {
      name: "signer",
      workerData: data,
      execArgv: [],
    });
    const first = await new Promise<FromSignerThread | undefined>((resolve) => {
      const timer = globalThis.setTimeout(() => resolve(undefined), PATIENCE_MS);
      worker.once("message", (message: FromSignerThread) => {
        clearTimeout(timer);
        resolve(message);
      });
    });
    if (first?.kind === "key") return new RemoteSigner(path, worker, room, first.key);
    await worker.terminate();
    return undefined;
  }

  /**
   * W-9: a digest doesn't say what it is the digest of, and the signer wants to know. What is signed was hashed just
   * before, by this hasher, which keeps the text that it was given last.
   */
  readonly hasher: Hasher = {
    sha256: (text) => {
      const digest = nativeHasher.sha256(text);
      // The text is the caller's, who may write something else there next.
      this.last = { text: text.slice(), digest };
      return digest;
    },
    sha256Pairs: (level, room) => nativeHasher.sha256Pairs(level, room),
  };

  sign(digest: Uint8Array): Uint8Array {
    const { last, room, path } = this;
    assert(
      last !== undefined && equalBytes(last.digest, digest),
      "N-102: what is signed was hashed just before",
    );
    if (this.isLost) throw new NodeError("SIGNER_AWAY", { at: path });
    room.clear();
    this.signed += 1;
    this.post({ kind: "sign", text: last.text });
    const { outcome, answer } = room.wait(PATIENCE_MS);
    if (outcome === OUTCOME.signed) return answer;
    if (outcome === OUTCOME.refused) {
      throw new NodeError("SIGNER_REFUSED", { at: path, what: Buffer.from(answer).toString("utf8") });
    }
    this.isLost = true;
    // A signer that stood still serves one node at a time, and would take this connection for that.
    void this.worker.terminate();
    throw new NodeError("SIGNER_AWAY", { at: path });
  }

  /**
   * P-7: what leaves the node waits for its log, and then until the signer will never sign otherwise. What isn't in the log
   * yet is not bound with it: a node that died then would sign something else there, and be refused for good.
   */
  guard(log: LogPort): LogPort {
    // What was signed by now was told again from the log.
    this.logged = this.signed;
    return {
      append: (record) => {
        this.logged = this.signed;
        return log.append(record);
      },
      truncateBefore: (place) => log.truncateBefore(place),
      whenDurable: (run) => {
        const number = this.logged;
        log.whenDurable(() => this.whenBound(number, run));
      },
    };
  }

  async close(): Promise<void> {
    await this.worker.terminate();
  }

  private post(message: ToSignerThread): void {
    this.worker.postMessage(message);
  }

  private whenBound(number: number, run: () => void): void {
    if (this.waiting.length === 0 && number <= this.bound) {
      run();
      return;
    }
    this.waiting.push({ number, run });
    if (number <= this.asked) return;
    this.asked = number;
    this.post({ kind: "bind", number });
  }

  private onBound(number: number): void {
    this.bound = number;
    const end = this.waiting.findIndex((it) => it.number > number);
    for (const { run } of this.waiting.splice(0, end < 0 ? this.waiting.length : end)) run();
  }
}

/** Whether a signer is there that would serve. */
export async function signerAnswers(path: string): Promise<boolean> {
  const signer = await RemoteSigner.connect(path);
  await signer?.close();
  return signer !== undefined;
}

export async function keyOfSigner(path: string): Promise<Uint8Array> {
  const signer = await RemoteSigner.open(path);
  await signer.close();
  return signer.publicKey;
}
