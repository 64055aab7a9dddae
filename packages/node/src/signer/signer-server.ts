/** The remote signer process. Its "signing state" records what it has signed, to prevent double-signing. */
import { once } from "node:events";
import { chmodSync, rmSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { bytesToHex, type Signer } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { KeyFileError, openSigner, probeSigner } from "@touchmark/light/native";
import { NodeError } from "../runtime/errors.ts";
import { hasReserve, isOutOfSpace, MIB } from "../storage/disk-space.ts";
import type { Log } from "../telemetry/log.ts";
import { ensureConnectionKey, type HostAndPort, readConnectionKey } from "./signer-endpoint.ts";
import {
  frameOf,
  keyFrame,
  numberFrame,
  numberOf,
  PERSIST_FRAME_BYTES,
  REQUEST,
  RESPONSE,
  readFrames,
  rejectConnection,
  SIGNER_VERSIONS,
} from "./signer-protocol.ts";
import { parseSigningPayload, SigningState } from "./signing-state.ts";
import { TlsListener } from "./tls-listener.ts";

/** A node waits for each signature, so only a faulty one leaves this many bytes of responses unread. */
const UNREAD_BYTES_MAX = 1_048_576;
/** Enough to compact the signing state. */
const RESUME_BYTES = 4 * MIB;
const SPACE_CHECK_MS = 1_000;

interface SignerServiceOptions {
  readonly signer: Signer;
  readonly state: SigningState;
  readonly log: Log;
  /** Called if the signing state cannot be written. */
  onFailure(cause: unknown): void;
}

/** N-102: Serves one authenticated node at a time. */
class SignerService {
  private readonly options: SignerServiceOptions;
  private node: Socket | undefined;
  private lastKeyError: string | undefined;

  constructor(options: SignerServiceOptions) {
    this.options = options;
  }

  get isServing(): boolean {
    return this.node !== undefined;
  }

  accept(socket: Socket): void {
    const { signer, state, log } = this.options;
    socket.on("error", () => socket.destroy());
    if (this.node !== undefined) {
      log.warn("rejected a second connection: another node may be using this validator key");
      rejectConnection(socket, "BUSY");
      return;
    }
    // N-572: A node restarts when the signer accepts it, which is useless while the HSM is down.
    if (!this.useKey(() => probeSigner(signer))) {
      rejectConnection(socket, "KEY_UNAVAILABLE");
      return;
    }
    this.node = socket;
    log.info("node connected", { address: socket.remoteAddress ?? "local" });
    socket.once("close", () => {
      this.node = undefined;
      state.discardPending();
      log.info("node disconnected");
    });
    this.serve(socket);
  }

  close(): void {
    this.node?.destroy();
  }

  private serve(socket: Socket): void {
    const { signer, state, onFailure } = this.options;
    socket.write(keyFrame(signer.publicKey));
    let requestNumber = 0;
    readFrames(socket, (frame) => {
      if (socket.writableLength > UNREAD_BYTES_MAX) socket.destroy();
      else if (frame[0] === REQUEST.sign) {
        requestNumber += 1;
        if (!this.useKey(() => socket.write(this.sign(frame.slice(1), requestNumber)))) socket.destroy();
      } else if (frame[0] === REQUEST.persist && frame.length === PERSIST_FRAME_BYTES) {
        const number = numberOf(frame.slice(1));
        state
          .persist(number)
          .then(() => void socket.write(numberFrame(RESPONSE.persisted, number)), onFailure);
      } else if (frame[0] === REQUEST.ping) socket.write(frameOf(RESPONSE.pong));
      else if (!selectsKnownVersion(frame)) socket.destroy();
    });
  }

  /** Signs only what the signing state allows. Returns the response frame. */
  private sign(bytes: Uint8Array, number: number): Uint8Array {
    const { signer, state, log } = this.options;
    const payload = parseSigningPayload(bytes);
    const digest = nativeHasher.sha256(bytes);
    const rejection = payload === undefined ? "UNKNOWN_PAYLOAD" : state.reserve(payload, digest, number);
    if (rejection === undefined) return frameOf(RESPONSE.signed, signer.sign(digest));
    const slot = payload?.slot === undefined ? "" : `${payload.slot.type} ${payload.slot.at.join(" ")}`;
    log.error("signing request rejected", { code: rejection, place: slot });
    return frameOf(RESPONSE.refused, Buffer.from(`${rejection} ${slot}`.trim()));
  }

  /** Returns false if the HSM has failed. */
  private useKey(run: () => void): boolean {
    try {
      run();
      this.lastKeyError = undefined;
      return true;
    } catch (error) {
      if (!(error instanceof KeyFileError)) throw error;
      const { code, message, advice } = error;
      if (message !== this.lastKeyError) {
        this.options.log.error("cannot sign", { code, error: message, fix: advice });
      }
      this.lastKeyError = message;
      return false;
    }
  }
}

function selectsKnownVersion([kind, version = 0]: Uint8Array): boolean {
  return kind === REQUEST.version && version >= SIGNER_VERSIONS.min && version <= SIGNER_VERSIONS.max;
}

function listen(server: Server, at: string, address: HostAndPort | { readonly path: string }): Promise<void> {
  return new Promise((done, fail) => {
    // The handler stays, because a server that runs out of file descriptors also emits errors.
    server.on("error", (cause) => fail(new NodeError("SIGNER_LISTEN", { at, detail: cause.message, cause })));
    server.listen(address, done);
  });
}

async function listenOnSocket(server: Server, path: string, mode: number): Promise<void> {
  if (await isListening(path)) throw new NodeError("SIGNER_RUNNING", { at: path });
  // Remove a stale socket left by a crash.
  rmSync(path, { force: true });
  // Set the umask so that the socket is never open to other users, even briefly.
  const previousMask = process.umask(0o777 & ~mode);
  const listening = listen(server, path, { path });
  process.umask(previousMask);
  await listening;
  chmodSync(path, mode);
}

function isListening(path: string): Promise<boolean> {
  return new Promise((done) => {
    const socket = connect(path);
    socket.once("connect", () => {
      socket.destroy();
      done(true);
    });
    socket.once("error", () => done(false));
  });
}

async function waitForSpace(home: string, log: Log, signal: AbortSignal): Promise<void> {
  log.warn("paused until disk space is available; see docs/guide/runbook.md", { at: home });
  do await setTimeout(SPACE_CHECK_MS, undefined, { signal }).catch(() => undefined);
  while (!signal.aborted && !hasReserve(home, RESUME_BYTES));
}

export interface RunSignerOptions {
  /** The signer's directory: `validator_key.json`, the state file `signed`, and the socket `signer.sock`. */
  readonly home: string;
  readonly isNew: boolean;
  /** If undefined, the first vote or batch determines the chain. */
  readonly chainId: string | undefined;
  /** A socket path that the signer's group can also open, for a node that runs as another user. */
  readonly socket: string | undefined;
  /** N-574: For nodes on other hosts, which need one of the `allowed` connection keys. */
  readonly tcp: (HostAndPort & { readonly allowed: readonly string[] }) | undefined;
  readonly log: Log;
  passphrase(): Promise<string>;
  onSignal(stop: () => void): void;
}

/** N-102: Runs the signer process until it receives a signal. */
export async function runSigner(options: RunSignerOptions): Promise<void> {
  const { home, isNew, chainId, socket, tcp, log } = options;
  const signer = await openSigner(join(home, "validator_key.json"), options.passphrase);
  const stopping = new AbortController();
  const stopped = once(stopping.signal, "abort");
  options.onSignal(() => stopping.abort());
  const statePath = join(home, "signed");
  const ownSocket = resolve(home, "signer.sock");
  const isOwnSocketShared = socket !== undefined && resolve(socket) === ownSocket;
  let [service, tls, state]: [SignerService?, TlsListener?, SigningState?] = [];
  const onNode = (node: Socket): void => void (service === undefined ? node.destroy() : service.accept(node));
  const own = createServer(onNode);
  const shared = createServer(onNode);
  const remote = createServer({ noDelay: true }, (it) => tls?.accept(it));
  try {
    // This socket is also the lock that stops a second signer from using the same signing state.
    await listenOnSocket(own, ownSocket, isOwnSocketShared ? 0o660 : 0o600);
    if (socket !== undefined && !isOwnSocketShared) await listenOnSocket(shared, socket, 0o660);
    const fields = { key: bytesToHex(signer.publicKey), at: socket ?? ownSocket };
    if (tcp !== undefined) {
      const { host, port, allowed } = tcp;
      const at = `${host.includes(":") ? `[${host}]` : host}:${port}`;
      fields.at = `${await ensureConnectionKey(home)}@${at}`;
      const isServing = () => service?.isServing === true;
      tls = new TlsListener({ ownKey: await readConnectionKey(home), allowed, log, isServing, onNode });
      await listen(remote, at, { host, port });
    }
    for (let isFirst = true; !stopping.signal.aborted; isFirst = false) {
      state = await SigningState.open(statePath, isNew && isFirst);
      if (chainId !== undefined) state.restrictTo(chainId);
      const { promise: failed, resolve: onFailure } = Promise.withResolvers<unknown>();
      service = new SignerService({ signer, state, log, onFailure });
      log.info("signing", fields);
      const cause = await Promise.race([failed, stopped]);
      if (stopping.signal.aborted) return;
      if (!isOutOfSpace(cause)) throw new NodeError("SIGNING_STATE_IO", { at: statePath, cause });
      // N-558: The state in memory is ahead of the file, so it is read again after the pause.
      service.close();
      service = undefined;
      await state.close().catch(() => undefined);
      await waitForSpace(home, log, stopping.signal);
    }
  } finally {
    service?.close();
    service = undefined;
    tls?.close();
    remote.close();
    shared.close();
    // A failed write has already been reported. The lock is released after the last write.
    await state?.close().catch(() => undefined);
    own.close();
  }
}
