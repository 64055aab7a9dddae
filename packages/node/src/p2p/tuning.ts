import type { ConnectionProtector, MessageStream, Stream } from "@libp2p/interface";

/**
 * Two habits of the libraries below that double what a small frame costs, and are mended from outside, by methods
 * that their classes show. Where a method isn't there any more, nothing happens but that. A round trip between two
 * threads went from 146 to 78 microseconds, where a bare stream of libp2p took 100.
 */

/** The parts of a message, as noise hands them to a socket: its length, its bytes, their tag. */
interface Parts extends Iterable<Uint8Array> {
  subarray(): Uint8Array;
}

interface SocketStream {
  sendData(data: Iterable<Uint8Array>): unknown;
}

function isSocketStream(stream: object): stream is SocketStream {
  return "sendData" in stream && typeof stream.sendData === "function";
}

/** A part each would be a system call each, and a packet each, since TCP is told not to wait: they leave in one. */
function joinParts(stream: MessageStream): void {
  if (!isSocketStream(stream)) return;
  const sendData = stream.sendData.bind(stream);
  stream.sendData = (data: Parts) => sendData([data.subarray()]);
}

/** libp2p hands every new connection to its protector first. This one protects nothing. */
export function joinWrites(): ConnectionProtector {
  return {
    protect: (connection) => {
      joinParts(connection);
      return Promise.resolve(connection);
    },
  };
}

/** A quarter of the window that every stream begins with. */
const UPDATE_BYTES = 64 * 1_024;

interface WindowedStream {
  sendWindowUpdate(): void;
}

function isWindowed(stream: object): stream is WindowedStream {
  return "sendWindowUpdate" in stream && typeof stream.sendWindowUpdate === "function";
}

/**
 * Yamux tells the sender after each of its frames that there is room again, which is a packet for each packet. It is
 * told when a quarter of the window has come, which keeps it sending just as well.
 */
export function calmUpdates(stream: Stream, bytesIn: () => number): void {
  if (!isWindowed(stream)) return;
  const sendWindowUpdate = stream.sendWindowUpdate.bind(stream);
  let told = bytesIn();
  stream.sendWindowUpdate = () => {
    if (bytesIn() - told < UPDATE_BYTES) return;
    told = bytesIn();
    sendWindowUpdate();
  };
}
