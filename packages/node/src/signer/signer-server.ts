/** The remote signer process. Its "signing state" records what it has signed, to prevent double-signing. */
import { chmodSync, existsSync, rmSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { readKeyFile } from "@touchmark/client/native";
import { bytesToHex, type Signer } from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";
import { NodeError } from "../runtime/errors.ts";
import type { Log } from "../telemetry/log.ts";
import {
  frameOf,
  numberFrame,
  numberOf,
  PERSIST_FRAME_BYTES,
  REQUEST,
  RESPONSE,
  readFrames,
} from "./signer-protocol.ts";
import { parseSigningPayload, SigningState } from "./signing-state.ts";

interface SignerServerOptions {
  /** The socket path. */
  readonly path: string;
  readonly isGroupAccessible: boolean;
  readonly signer: Signer;
  readonly state: SigningState;
  readonly log: Log;
  /** Called if the signing state cannot be written. */
  readonly onFailure: (error: NodeError) => void;
}

/** N-102: Serves one node at a time. Returns a function that closes the server. */
async function startSignerServer(options: SignerServerOptions): Promise<() => Promise<void>> {
  const { path, isGroupAccessible, state, log } = options;
  if (await isListening(path)) throw new NodeError("SIGNER_RUNNING", { at: path });
  // Remove a stale socket left by a crash.
  if (existsSync(path)) rmSync(path);
  let node: Socket | undefined;
  const server = createServer((socket) => {
    socket.on("error", () => socket.destroy());
    if (node !== undefined) {
      log.warn("rejected a second connection: another node may be using this validator key");
      socket.destroy();
      return;
    }
    node = socket;
    log.info("node connected");
    socket.once("close", () => {
      node = undefined;
      state.discardPending();
      log.info("node disconnected");
    });
    serveNode(options, socket);
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", (cause) => reject(new NodeError("SIGNER_LISTEN", { at: path, cause })));
    // Set the umask so that the socket is never open to other users, even briefly.
    const previousMask = process.umask(isGroupAccessible ? 0o117 : 0o177);
    server.listen(path, resolve);
    process.umask(previousMask);
  });
  chmodSync(path, isGroupAccessible ? 0o660 : 0o600);
  return async () => {
    node?.destroy();
    await new Promise((resolve) => server.close(resolve));
  };
}

function serveNode(options: SignerServerOptions, socket: Socket): void {
  const { path, signer, state, onFailure } = options;
  socket.write(frameOf(RESPONSE.key, signer.publicKey));
  let requestNumber = 0;
  readFrames(socket, (frame) => {
    if (frame[0] === REQUEST.sign) {
      requestNumber += 1;
      socket.write(sign(options, frame.slice(1), requestNumber));
    } else if (frame[0] === REQUEST.persist && frame.length === PERSIST_FRAME_BYTES) {
      const number = numberOf(frame.slice(1));
      state.persist(number).then(
        () => void socket.write(numberFrame(RESPONSE.persisted, number)),
        (cause: unknown) => onFailure(new NodeError("SIGNING_STATE_IO", { at: path, cause })),
      );
    } else socket.destroy();
  });
}

/** Signs only what the signing state allows. Returns the response frame. */
function sign({ signer, state, log }: SignerServerOptions, bytes: Uint8Array, number: number): Uint8Array {
  const payload = parseSigningPayload(bytes);
  const digest = nativeHasher.sha256(bytes);
  const rejection = payload === undefined ? "UNKNOWN_PAYLOAD" : state.reserve(payload, digest, number);
  if (rejection === undefined) return frameOf(RESPONSE.signed, signer.sign(digest));
  const slot = payload?.slot === undefined ? "" : `${payload.slot.type} ${payload.slot.at.join(" ")}`;
  log.error("signing request rejected", { code: rejection, place: slot });
  return frameOf(RESPONSE.refused, Buffer.from(`${rejection} ${slot}`.trim()));
}

function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}

export interface RunSignerOptions {
  /** The signer's directory: `validator_key.json`, the state file `signed`, and by default the socket. */
  readonly home: string;
  readonly isNew: boolean;
  /** A socket path that the signer's group can also open, for a node that runs as another user. */
  readonly socket: string | undefined;
  readonly log: Log;
  passphrase(): Promise<string>;
  onSignal(stop: () => void): void;
}

/** N-102: Runs the signer process until it receives a signal. */
export async function runSigner(options: RunSignerOptions): Promise<void> {
  const { home, isNew, socket, log, passphrase, onSignal } = options;
  const signer = nativeSigner(await readKeyFile(join(home, "validator_key.json"), passphrase));
  const state = await SigningState.open(join(home, "signed"), isNew);
  const { promise: ended, resolve: end } = Promise.withResolvers<NodeError | undefined>();
  onSignal(() => end(undefined));
  const path = socket ?? join(home, "signer.sock");
  const isGroupAccessible = socket !== undefined;
  const close = await startSignerServer({ path, isGroupAccessible, signer, state, log, onFailure: end });
  log.info("signing", { key: bytesToHex(signer.publicKey), at: path });
  const error = await ended;
  await close();
  if (error !== undefined) throw error;
  await state.close();
}
