/** The worker thread that talks to the signer while the consensus thread blocks. */
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { workerData } from "node:worker_threads";
import { WorkerRpc, workerPort } from "../runtime/worker-rpc.ts";
import { peerKeyOf, secureContextOf } from "./pinned-tls.ts";
import {
  frameOf,
  numberFrame,
  numberOf,
  OUTCOME,
  PERSIST_FRAME_BYTES,
  PING_INTERVAL_MS,
  REQUEST,
  RESPONSE,
  ResponseBuffer,
  readFrames,
  readKeyFrame,
  type SignerHostMethods,
  type SignerWorkerData,
  type SignerWorkerMethods,
} from "./signer-protocol.ts";

const data: SignerWorkerData = workerData;
const responses = new ResponseBuffer(data.responses);
let reason = "CLOSED";

function openSocket(): Socket {
  const { at, tls } = data.endpoint;
  if (tls === undefined) return connect(at, serve);
  const { host, port, ownKey, signerKey } = tls;
  // N-574: No certificate authority is involved. Nothing is sent or read before the key has been compared.
  const options = { host, port, secureContext: secureContextOf(ownKey), rejectUnauthorized: false };
  const secure = connectTls(options, () =>
    peerKeyOf(secure) === signerKey ? serve() : disconnect("WRONG_SIGNER"),
  );
  return secure.setNoDelay();
}

function disconnect(why: string): void {
  reason = why;
  socket.destroy();
}

function send(frame: Uint8Array): void {
  if (socket.destroyed) responses.respond(OUTCOME.disconnected, new Uint8Array());
  else socket.write(frame);
}

function selectVersion(body: Uint8Array): void {
  const offer = readKeyFrame(body);
  if (typeof offer === "string") disconnect(offer);
  else {
    send(frameOf(REQUEST.version, Uint8Array.of(offer.version)));
    rpc.notify("connected", [offer.key]);
  }
}

function serve(): void {
  const pings = setInterval(() => send(frameOf(REQUEST.ping)), PING_INTERVAL_MS);
  socket.once("close", () => clearInterval(pings));
  readFrames(socket, (frame) => {
    const kind = frame[0];
    const body = frame.slice(1);
    if (kind === RESPONSE.key) {
      selectVersion(body);
    } else if (kind === RESPONSE.signed) {
      responses.respond(OUTCOME.signed, body);
    } else if (kind === RESPONSE.refused) {
      responses.respond(OUTCOME.refused, body);
    } else if (kind === RESPONSE.persisted && frame.length === PERSIST_FRAME_BYTES) {
      rpc.notify("persisted", [numberOf(body)]);
    } else if (kind === RESPONSE.rejected) {
      disconnect(Buffer.from(body).toString("latin1"));
    } else if (kind !== RESPONSE.pong) {
      disconnect("MALFORMED");
    }
  });
}

const socket = openSocket();
const rpc = new WorkerRpc<SignerHostMethods, SignerWorkerMethods>(workerPort(), {
  origin: { code: "SIGNER_UNAVAILABLE", at: data.endpoint.at },
  handlers: {
    sign: (payload) => send(frameOf(REQUEST.sign, payload)),
    persist: (number) => send(numberFrame(REQUEST.persist, number)),
  },
});

rpc.notify("started", []);
socket.on("error", (error) => disconnect("code" in error ? String(error.code) : error.message));
socket.once("close", () => {
  responses.respond(OUTCOME.disconnected, new Uint8Array());
  rpc.notify("disconnected", [reason]);
});
