import { connect } from "node:net";
import { parentPort, workerData } from "node:worker_threads";
import { isRejection, must } from "@touchmark/core";
import { FrameReader } from "../p2p/frames.ts";
import {
  AnswerRoom,
  type FromSignerThread,
  OUTCOME,
  type SignerThreadData,
  type ToSignerThread,
} from "./signer-link.ts";
import { ANSWER, ASK, FRAME_BYTES_MAX, frameOf, numberFrame, numberOf } from "./signer-wire.ts";

// remote-signer.ts is the only one that starts it.
const given: SignerThreadData = workerData;
const port = must(parentPort ?? undefined, "the port of a worker");
const room = new AnswerRoom(given.room);
const reader = new FrameReader();
const socket = connect(given.path);
let isLost = false;

function post(message: FromSignerThread): void {
  port.postMessage(message);
}

function lose(): void {
  if (isLost) return;
  isLost = true;
  room.tell(OUTCOME.lost, new Uint8Array());
  post({ kind: "lost" });
}

function take(frame: Uint8Array): void {
  const body = frame.slice(1);
  if (frame[0] === ANSWER.key) post({ kind: "key", key: body });
  else if (frame[0] === ANSWER.signed) room.tell(OUTCOME.signed, body);
  else if (frame[0] === ANSWER.refused) room.tell(OUTCOME.refused, body);
  else if (frame[0] === ANSWER.bound) post({ kind: "bound", number: numberOf(body) });
  else socket.destroy();
}

socket.on("error", () => socket.destroy());
socket.once("close", lose);
socket.on("data", (bytes) => {
  reader.push(bytes);
  for (;;) {
    const frame = reader.take(FRAME_BYTES_MAX);
    if (frame === undefined) return;
    if (isRejection(frame)) {
      socket.destroy();
      return;
    }
    take(frame);
  }
});

port.on("message", (message: ToSignerThread) => {
  if (isLost) room.tell(OUTCOME.lost, new Uint8Array());
  else if (message.kind === "sign") socket.write(frameOf(ASK.sign, message.text));
  else socket.write(numberFrame(ASK.bind, message.number));
});
