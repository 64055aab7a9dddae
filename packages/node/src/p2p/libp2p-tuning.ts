import type { ConnectionProtector, MessageStream, Stream } from "@libp2p/interface";

/**
 * Workarounds for two behaviours of noise and yamux that double the cost of a small frame. Both patch public
 * methods, and do nothing if a later library version removes the method.
 */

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

/** A connection protector that serves only as a hook on every new connection. */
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
