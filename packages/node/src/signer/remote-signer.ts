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
import type { SignerEndpoint } from "./signer-endpoint.ts";
import {
  IDLE_TIMEOUT_MS,
  OUTCOME,
  ResponseBuffer,
  type SignerHostMethods,
  type SignerWorkerData,
  type SignerWorkerMethods,
} from "./signer-protocol.ts";

/** A signature takes milliseconds even in an HSM, so a signer that takes this long is hung. */
const SIGN_TIMEOUT_MS = 2_000;
/** Longer, because the signer may first have to log in to its HSM. */
const CONNECT_TIMEOUT_MS = 5_000;
const CONNECT_RETRY_MS = 500;
/** Long enough for a signer that is starting. */
const CONNECT_ATTEMPTS = 5;
/** N-576: Long enough for the signer to close the half-open connection of a node that has crashed. */
const BUSY_ATTEMPTS = IDLE_TIMEOUT_MS / CONNECT_RETRY_MS + CONNECT_ATTEMPTS;

const REASONS: ReadonlyMap<string, string> = new Map([
  ["BUSY", "it is serving another node, which may be using the same validator key"],
  [
    "UNKNOWN_KEY",
    "it does not allow this node; pass the output of `touchmark node signer key` to its --allow",
  ],
  ["WRONG_SIGNER", "its connection key differs from the key in signer.address"],
  ["MALFORMED", "it sent a malformed response"],
  ["KEY_UNAVAILABLE", "its HSM cannot sign"],
  ["CLOSED", "the connection was closed"],
  ["TIMEOUT", "it did not respond in time"],
]);

function unavailable(at: string, reason: string): NodeError {
  // Any other reason is already a message, or is a system error's code, such as ECONNREFUSED.
  return new NodeError("SIGNER_UNAVAILABLE", { at, detail: REASONS.get(reason) ?? reason });
}

interface Waiter {
  readonly number: number;
  readonly run: () => void;
}

export class RemoteSigner implements Signer {
  readonly algorithm = "ed25519";
  publicKey: Uint8Array = new Uint8Array();
  /** Called when the connection is lost, which may be while nothing is being signed. */
  onDisconnect: ((error: NodeError) => void) | undefined;
  private readonly at: string;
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
  /** Set once the connection is lost. */
  failure: NodeError | undefined;

  private constructor(endpoint: SignerEndpoint, onStart: () => void, onConnect: (failure?: string) => void) {
    const { at } = endpoint;
    this.at = at;
    const data: SignerWorkerData = { endpoint, responses: this.responses.buffer };
    this.worker = startWorker(new URL("./signer-worker.ts", import.meta.url), "signer", data);
    const handlers: SignerHostMethods = {
      started: onStart,
      connected: (publicKey) => {
        this.publicKey = publicKey;
        onConnect();
      },
      persisted: (number) => this.onPersisted(number),
      disconnected: (reason) => {
        this.failure ??= unavailable(at, reason);
        onConnect(reason);
        this.onDisconnect?.(this.failure);
      },
    };
    this.worker.on("error", (error: Error) => handlers.disconnected(error.message));
    this.rpc = new WorkerRpc(this.worker, { handlers, origin: { code: "SIGNER_UNAVAILABLE", at } });
  }

  static async open(endpoint: SignerEndpoint): Promise<RemoteSigner> {
    for (let attempt = 1; ; attempt++) {
      const result = await RemoteSigner.connect(endpoint);
      if (result instanceof RemoteSigner) return result;
      if (attempt >= (result === "BUSY" ? BUSY_ATTEMPTS : CONNECT_ATTEMPTS)) {
        throw unavailable(endpoint.at, result);
      }
      await setTimeout(CONNECT_RETRY_MS);
    }
  }

  /** Returns the reason if no signer accepts the connection. */
  static async connect(endpoint: SignerEndpoint): Promise<RemoteSigner | string> {
    const { promise, resolve } = Promise.withResolvers<string | undefined>();
    let timer: NodeJS.Timeout | undefined;
    // The timeout excludes the start of the worker thread, which can take seconds on a busy host.
    const startTimer = () => {
      timer = globalThis.setTimeout(resolve, CONNECT_TIMEOUT_MS, "TIMEOUT");
    };
    const signer = new RemoteSigner(endpoint, startTimer, resolve);
    const failure = await promise;
    clearTimeout(timer);
    if (failure === undefined) return signer;
    await signer.close();
    return failure;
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
    const { last, responses, at } = this;
    assert(
      last !== undefined && equalBytes(last.digest, digest),
      "N-102: the digest to sign must be the latest one hashed",
    );
    if (this.failure !== undefined) throw this.failure;

    responses.clear();
    this.signedCount += 1;
    this.rpc.notify("sign", [last.payload]);
    const { outcome, response } = responses.wait(SIGN_TIMEOUT_MS);

    if (outcome === OUTCOME.signed) return response;
    if (outcome === OUTCOME.refused) {
      throw new NodeError("SIGNER_REFUSED", { at, detail: Buffer.from(response).toString("utf8") });
    }

    const failure = unavailable(at, outcome === OUTCOME.none ? "TIMEOUT" : "CLOSED");
    this.failure = failure;
    // The signer serves one connection at a time, so release this one for the reconnect.
    void this.worker.terminate().then(() => this.onDisconnect?.(failure));
    throw failure;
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
    this.onDisconnect = undefined;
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

export async function isSignerAvailable(endpoint: SignerEndpoint): Promise<boolean> {
  const result = await RemoteSigner.connect(endpoint);
  if (result instanceof RemoteSigner) await result.close();
  return result instanceof RemoteSigner;
}

export async function signerPublicKey(endpoint: SignerEndpoint): Promise<Uint8Array> {
  const signer = await RemoteSigner.open(endpoint);
  await signer.close();
  return signer.publicKey;
}
