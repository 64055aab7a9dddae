import { multicodec } from "@libp2p/gossipsub";
import type { Connection, Stream } from "@libp2p/interface";

/**
 * N-420: gossipsub opens its streams one peer at a time, so a peer that never completes the negotiation would
 * block all others. On the returned connection, `newStream` never waits. It fails, opens the stream in the
 * background and calls `onReady`. The next call then returns that stream.
 */
export function openStreamsInBackground(connection: Connection, onReady: () => void): Connection {
  let ready: Stream | undefined;
  let isOpening = false;

  async function open(): Promise<void> {
    isOpening = true;
    ready = await connection.newStream(multicodec).catch(() => undefined);
    isOpening = false;
    if (ready !== undefined) onReady();
  }

  function newStream(): Promise<Stream> {
    const stream = ready;
    ready = undefined;
    if (stream?.status === "open") return Promise.resolve(stream);
    // A stream that the peer has already reset is not replaced at once, or the peer could cause a busy loop.
    if (stream === undefined && !isOpening) void open();
    return Promise.reject(new Error("the gossip stream is not open yet"));
  }

  return new Proxy(connection, {
    get: (target, name): unknown => (name === "newStream" ? newStream : Reflect.get(target, name)),
  });
}
