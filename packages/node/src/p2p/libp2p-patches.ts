/**
 * N-440: workarounds for noise and yamux. Three reduce the cost of every small frame, and one prevents a crash.
 * Each replaces a library method. `test/p2p/libp2p-patches.test.ts` fails if one of them stops applying.
 *
 * Keep a patch only if it prevents a crash or saves at least 3 % of the transport's CPU time. A round trip of a
 * 300-byte frame takes 22 % more without `joinParts`, 58 % more without `batchWindowUpdates`, and 73 % more
 * without `avoidExceptions`.
 */
import type { ConnectionProtector, MessageStream, Stream, StreamMuxerFactory } from "@libp2p/interface";
import { limitControlFrames } from "./control-frames.ts";
import { closeWhenStuck } from "./keep-alive.ts";
import { detectSilence } from "./silence.ts";

/** A message as noise passes it to the socket: length, ciphertext and tag. */
interface MessageParts extends Iterable<Uint8Array> {
  subarray(): Uint8Array;
}

interface SocketStream {
  sendData(data: Iterable<Uint8Array>): unknown;
}

function isSocketStream(stream: object): stream is SocketStream {
  return "sendData" in stream && typeof stream.sendData === "function";
}

/** Joins the parts into one write. With TCP_NODELAY, each part would be a separate system call and packet. */
function joinParts(stream: MessageStream): void {
  if (!isSocketStream(stream)) return;
  const sendData = stream.sendData.bind(stream);
  stream.sendData = (data: MessageParts) => sendData([data.subarray()]);
}

/** Applies `joinParts` to each new connection, using libp2p's "protector" purely as a hook. */
export function joinWrites(): ConnectionProtector {
  return {
    protect: (connection) => {
      joinParts(connection);
      return Promise.resolve(connection);
    },
  };
}

/** A quarter of a stream's initial window. */
const UPDATE_BYTES = 64 * 1_024;

interface WindowedStream {
  sendWindowUpdate(): void;
}

function isWindowed(stream: object): stream is WindowedStream {
  return "sendWindowUpdate" in stream && typeof stream.sendWindowUpdate === "function";
}

/**
 * Yamux sends a window update after every frame, which doubles the packet count. One update per quarter
 * window is enough to keep the sender going.
 */
export function batchWindowUpdates(stream: Stream, bytesIn: () => number): void {
  if (!isWindowed(stream)) return;
  const sendWindowUpdate = stream.sendWindowUpdate.bind(stream);
  let acknowledged = bytesIn();
  stream.sendWindowUpdate = () => {
    if (bytesIn() - acknowledged < UPDATE_BYTES) return;
    acknowledged = bytesIn();
    sendWindowUpdate();
  };
}

interface LengthDecoder {
  lengthDecoder(buffer: { readonly byteLength: number }): number;
}

function isLengthDecoder(value: unknown): value is LengthDecoder {
  return (
    typeof value === "object" &&
    value !== null &&
    "lengthDecoder" in value &&
    typeof value.lengthDecoder === "function"
  );
}

/** Noise prefixes each message with its length in this many bytes. */
const LENGTH_BYTES = 2;

/**
 * Noise detects the end of the received data by throwing and catching an error, once for every packet. With a
 * length of zero, its decoder waits for more data in the same way, without the cost of a stack trace.
 */
function avoidExceptions(stream: MessageStream): void {
  if (!("decoder" in stream && isLengthDecoder(stream.decoder))) return;
  const { decoder } = stream;
  const readLength = decoder.lengthDecoder.bind(decoder);
  decoder.lengthDecoder = (buffer) => (buffer.byteLength < LENGTH_BYTES ? 0 : readLength(buffer));
}

interface WritingMuxer {
  send(data: unknown): boolean;
}

function isWritingMuxer(muxer: object): muxer is WritingMuxer {
  return "send" in muxer && typeof muxer.send === "function";
}

/**
 * Yamux throws if it writes to a closed connection, also where nothing can catch the exception: it announces a
 * new stream in a microtask, and the connection may have been aborted by then.
 */
function discardLateWrites(muxer: object, connection: MessageStream): void {
  if (!isWritingMuxer(muxer)) return;
  const send = muxer.send.bind(muxer);
  muxer.send = (data) => {
    try {
      return send(data);
    } catch (error) {
      if (connection.status === "open") throw error;
      return false;
    }
  };
}

/** Applies the patches, N-53 and N-620 when the multiplexer receives an encrypted connection. */
export function withMuxerPatches(createFactory: () => StreamMuxerFactory): () => StreamMuxerFactory {
  return () => {
    const factory = createFactory();
    const createStreamMuxer = factory.createStreamMuxer.bind(factory);
    factory.createStreamMuxer = (stream) => {
      avoidExceptions(stream);
      const muxer = createStreamMuxer(stream);
      discardLateWrites(muxer, stream);
      limitControlFrames(muxer, stream);
      // Only now, because a listener that is added before the multiplexer's would consume its data.
      closeWhenStuck(stream);
      detectSilence(muxer, stream);
      return muxer;
    };
    return factory;
  };
}
