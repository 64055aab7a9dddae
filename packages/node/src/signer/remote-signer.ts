/**
 * N-102: The node's client for a remote signer. The replica signs synchronously, so the consensus thread
 * blocks while a worker thread talks to the signer's socket. The signer signs only one message per "slot",
 * such as a batch number. The node sends a message only after the signer has persisted its slot to disk.
 */
import { setTimeout } from "node:timers/promises";
import type { Worker } from "node:worker_threads";
import { assert, type Digest, equalBytes, type Hasher, type Signer } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { WalPort } from "../consensus/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import { startWorker, WorkerRpc } from "../runtime/worker-rpc.ts";
import {
  OUTCOME,
  ResponseBuffer,
  type SignerHostMethods,
  type SignerWorkerData,
  type SignerWorkerMethods,
} from "./signer-protocol.ts";

/** A signature takes about 0.1 ms, so a signer that takes this long is hung. */
const SIGN_TIMEOUT_MS = 2_000;
/** A signer needs a moment to notice that its previous node has disconnected. */
const CONNECT_ATTEMPTS = 10;
const CONNECT_RETRY_MS = 200;

interface Waiter {
  readonly number: number;
  readonly run: () => void;
}

export class RemoteSigner implements Signer {
  readonly algorithm = "ed25519";
  publicKey: Uint8Array = new Uint8Array();
  private readonly path: string;
  private readonly worker: Worker;
  private readonly rpc: WorkerRpc<SignerWorkerMethods, SignerHostMethods>;
  private readonly responses = new ResponseBuffer();
  private readonly waiters: Waiter[] = [];
  private last: { readonly payload: Uint8Array; readonly digest: Digest } | undefined;
  private signedCount = 0;
  /** How many signatures had been made when the last WAL record was appended. */
  private loggedCount = 0;
  private requestedCount = 0;
  private persistedCount = 0;
  private isDisconnected = false;

  private constructor(path: string, onStart: () => void, onConnect: (isConnected: boolean) => void) {
    this.path = path;
    const data: SignerWorkerData = { path, responses: this.responses.buffer };
    this.worker = startWorker(new URL("./signer-worker.ts", import.meta.url), "signer", data);
    const handlers: SignerHostMethods = {
      started: onStart,
      connected: (publicKey) => {
        this.publicKey = publicKey;
        onConnect(true);
      },
      persisted: (number) => this.onPersisted(number),
      disconnected: () => {
        this.isDisconnected = true;
        onConnect(false);
      },
    };
    this.worker.on("error", handlers.disconnected);
    this.rpc = new WorkerRpc(this.worker, { handlers, origin: { code: "SIGNER_UNAVAILABLE", at: path } });
  }

  static async open(path: string): Promise<RemoteSigner> {
    for (let attempt = 0; attempt < CONNECT_ATTEMPTS; attempt++) {
      const signer = await RemoteSigner.connect(path);
      if (signer !== undefined) return signer;
      await setTimeout(CONNECT_RETRY_MS);
    }
    throw new NodeError("SIGNER_UNAVAILABLE", { at: path });
  }

  /** Returns undefined if no signer accepts the connection. */
  static async connect(path: string): Promise<RemoteSigner | undefined> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    let timer: NodeJS.Timeout | undefined;
    // The timeout excludes the start of the worker thread, which can take seconds on a busy host.
    const startTimer = () => {
      timer = globalThis.setTimeout(resolve, SIGN_TIMEOUT_MS, false);
    };
    const signer = new RemoteSigner(path, startTimer, resolve);
    const isConnected = await promise;
    clearTimeout(timer);
    if (isConnected) return signer;
    await signer.close();
    return undefined;
  }

  /**
   * W-9: The remote signer checks the payload itself, but `sign` is given only a digest. Every payload is
   * hashed just before it is signed, so this hasher remembers its latest input for `sign` to send.
   */
  readonly hasher: Hasher = {
    sha256: (payload) => {
      const digest = nativeHasher.sha256(payload);
      // Copy the input, because the caller may reuse its buffer.
      this.last = { payload: payload.slice(), digest };
      return digest;
    },
    sha256Pairs: (level, output) => nativeHasher.sha256Pairs(level, output),
  };

  sign(digest: Uint8Array): Uint8Array {
    const { last, responses, path } = this;
    assert(
      last !== undefined && equalBytes(last.digest, digest),
      "N-102: the digest to sign must be the latest one hashed",
    );
    if (this.isDisconnected) throw new NodeError("SIGNER_UNAVAILABLE", { at: path });
    responses.clear();
    this.signedCount += 1;
    this.rpc.notify("sign", [last.payload]);
    const { outcome, response } = responses.wait(SIGN_TIMEOUT_MS);
    if (outcome === OUTCOME.signed) return response;
    if (outcome === OUTCOME.refused) {
      throw new NodeError("SIGNER_REFUSED", { at: path, detail: Buffer.from(response).toString("utf8") });
    }
    this.isDisconnected = true;
    // The signer serves one connection at a time, so release this one for the reconnect.
    void this.worker.terminate();
    throw new NodeError("SIGNER_UNAVAILABLE", { at: path });
  }

  /**
   * P-7: Wraps the WAL so that a message is sent only after it is durable both in the WAL and in the signer's
   * state. The signer persists only what the WAL already has. Otherwise, after a crash, the node could ask to
   * sign a different message for the same slot, and the signer would reject it forever.
   */
  guard(wal: WalPort): WalPort {
    // Signatures made so far were for messages recovered from the WAL, so the WAL already has them.
    this.loggedCount = this.signedCount;
    return {
      append: (record) => {
        this.loggedCount = this.signedCount;
        return wal.append(record);
      },
      storeBody: (bytes) => wal.storeBody(bytes),
      storeChunks: (chunks) => wal.storeChunks(chunks),
      truncateBefore: (position) => wal.truncateBefore(position),
      whenDurable: (run) => {
        const number = this.loggedCount;
        wal.whenDurable(() => this.whenPersisted(number, run));
      },
    };
  }

  async close(): Promise<void> {
    await this.worker.terminate();
  }

  private whenPersisted(number: number, run: () => void): void {
    if (this.waiters.length === 0 && number <= this.persistedCount) {
      run();
      return;
    }
    this.waiters.push({ number, run });
    if (number <= this.requestedCount) return;
    this.requestedCount = number;
    this.rpc.notify("persist", [number]);
  }

  private onPersisted(number: number): void {
    this.persistedCount = number;
    const end = this.waiters.findIndex((it) => it.number > number);
    for (const { run } of this.waiters.splice(0, end < 0 ? this.waiters.length : end)) run();
  }
}

export async function isSignerAvailable(path: string): Promise<boolean> {
  const signer = await RemoteSigner.connect(path);
  await signer?.close();
  return signer !== undefined;
}

export async function signerPublicKey(path: string): Promise<Uint8Array> {
  const signer = await RemoteSigner.open(path);
  await signer.close();
  return signer.publicKey;
}
