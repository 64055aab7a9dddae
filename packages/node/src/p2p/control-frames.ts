/**
 * N-53: limits yamux's pings and stream resets. They reach no stream, so flow control and N-57 do not apply.
 * Each costs the consensus thread a write or a new stream, and a few hundred kilobytes can stall it for seconds.
 */
import type { Connection, MessageStream } from "@libp2p/interface";
import { KEEP_ALIVE_MS } from "./keep-alive.ts";

/** Per keep-alive interval. A correct peer sends a few pings, and resets only the requests that time out. */
const CONTROL_FRAMES_MAX = 256;
/** Anyone can open connections, and each new one has its own limit. */
const UNAUTHENTICATED_CONTROL_FRAMES_MAX = 16;

/** From the yamux specification. */
const PING_TYPE = 2;
const RESET_FLAG = 8;

interface FrameHeader {
  readonly type: number;
  readonly flag: number;
}

interface FramingMuxer {
  handleFrame(frame: { readonly header: FrameHeader }): void;
  sendFrame(header: FrameHeader, data: unknown): boolean;
}

function isFramingMuxer(muxer: object): muxer is FramingMuxer {
  return (
    "handleFrame" in muxer &&
    typeof muxer.handleFrame === "function" &&
    "sendFrame" in muxer &&
    typeof muxer.sendFrame === "function"
  );
}

const authenticated = new WeakSet<object>();
const flooded = new WeakSet<object>();

export function muxerOf(connection: Connection): object {
  return "muxer" in connection && connection.muxer instanceof Object ? connection.muxer : connection;
}

/** Raises the limit of a connection that has completed the handshake (N-51). */
export function markAuthenticated(connection: Connection): void {
  authenticated.add(muxerOf(connection));
}

/** Whether this node closed the connection because the peer exceeded its limit. */
export function wasFlooded(connection: Connection): boolean {
  return flooded.has(muxerOf(connection));
}

/** Also counts the resets that this node sends, because a peer can open streams that the node must refuse. */
export function limitControlFrames(muxer: object, connection: MessageStream): void {
  if (!isFramingMuxer(muxer)) return;
  const handleFrame = muxer.handleFrame.bind(muxer);
  const sendFrame = muxer.sendFrame.bind(muxer);
  let count = 0;
  const timer = setInterval(() => {
    count = 0;
    if (connection.status !== "open") clearInterval(timer);
  }, KEEP_ALIVE_MS).unref();
  muxer.sendFrame = (header, data) => {
    if (header.flag & RESET_FLAG) count++;
    return sendFrame(header, data);
  };
  muxer.handleFrame = (frame) => {
    // Yamux continues with the frames that it has already read, even after an abort.
    if (flooded.has(muxer)) return;
    if (frame.header.type === PING_TYPE || frame.header.flag & RESET_FLAG) count++;
    const countMax = authenticated.has(muxer) ? CONTROL_FRAMES_MAX : UNAUTHENTICATED_CONTROL_FRAMES_MAX;
    if (count <= countMax) return handleFrame(frame);
    flooded.add(muxer);
    connection.abort(new Error("too many pings and stream resets"));
  };
}
