import type { Connection, Stream } from "@libp2p/interface";
import type { PeerKey } from "@touchmark/consensus";
import { compareBytes, equalBytes, isRejection } from "@touchmark/core";
import { FrameStream } from "./frame-stream.ts";
import { GREETING_BYTES_MAX, type Hello, type HelloBook, refusalToBytes } from "./hello.ts";
import type { TransportLimits } from "./limits.ts";
import type { LinkParts, Peer } from "./peer.ts";
import type { Channel, RefusalCode, RefusalNotice } from "./transport.ts";

/** What a channel's stream is called in libp2p. */
export function protocolOf(channel: Channel): string {
  return `/touchmark/channel/${channel}/1`;
}

export interface GreeterHost {
  readonly ownKey: PeerKey;
  readonly limits: TransportLimits;
  readonly book: HelloBook;
  /** Whether this key may speak; asked before its signature is judged. */
  isHeard(key: PeerKey): boolean;
  /** Of a key that is heard. */
  peerOf(key: PeerKey): Peer;
  up(peer: Peer, parts: LinkParts): void;
  refused(notice: RefusalNotice): void;
}

/** A greeting that came and was answered; the content's stream is still to come on that connection. */
interface Answered {
  readonly peer: Peer;
  readonly hello: Hello;
  readonly theirs: Uint8Array;
  readonly ours: Uint8Array;
  readonly consensus: FrameStream;
}

/** How long a refusal may take to leave. */
const FAREWELL_MS = 1_000;

class Refused extends Error {
  override readonly name = "Refused";
}

/** Ends a connection so that what was said last still arrives. */
export async function closeGently(connection: Connection): Promise<void> {
  try {
    await connection.close({ signal: AbortSignal.timeout(FAREWELL_MS) });
  } catch {
    breakOff(connection, "it wouldn't close");
  }
}

/**
 * Ends a connection, as soon as libp2p isn't in the middle of something with it: its muxer throws where a connection
 * ends while it is telling its streams that they have ended, and that would end this process.
 */
export function breakOff(connection: Connection, reason: string): void {
  setImmediate(() => {
    const error = new Refused(reason);
    try {
      connection.abort(error);
    } catch {
      // The muxer couldn't say goodbye any more, and threw in front of the socket's turn.
      connection.abort(error);
    }
  });
}

/**
 * N-51: who is at the other end. Whoever dialled opens a stream for consensus and greets on it; the other one
 * answers with its own hello, or with the code of its refusal; then both sign both hellos on the stream for content.
 *
 * One connection serves a pair, however both dial. Nobody greets while a connection serves, so a hello that was
 * said after the one of the connection that serves here tells that the peer has lost it: the new one takes over. Where
 * both have greeted and neither was answered, the connection dialled by the smaller key counts, for both.
 */
export class Greeter {
  private readonly host: GreeterHost;
  private readonly answered = new WeakMap<Connection, Answered>();

  constructor(host: GreeterHost) {
    this.host = host;
  }

  /** As the one that dialled. */
  async greet(peer: Peer, connection: Connection, signal: AbortSignal): Promise<void> {
    const { book } = this.host;
    peer.greeted = connection;
    try {
      const ours = book.toBytes(connection.remotePeer.toString());
      const [consensus, theirs] = await this.exchange(connection, "consensus", ours, signal);
      const isPeer = (key: PeerKey) => equalBytes(key, peer.key);
      const judged = book.judge(theirs, connection.remotePeer.toString(), isPeer);
      if (isRejection(judged)) return this.refuse(connection, consensus, judged.code);
      if (judged.kind === "refused") return this.hearRefusal(connection, judged.code, peer.key);
      const [content, answer] = await this.exchange(
        connection,
        "content",
        book.answerTo(theirs, ours),
        signal,
      );
      const wrong = book.judgeAnswer(answer, { key: peer.key, heard: theirs, said: ours });
      if (wrong !== undefined) return this.refuse(connection, content, wrong.code);
      if (peer.greeted !== connection) throw new Refused("another connection serves");
      this.host.up(peer, { connection, hello: judged.hello, streams: { consensus, content } });
    } finally {
      if (peer.greeted === connection) peer.greeted = undefined;
    }
  }

  /** As the one that was dialled. The connection's own time limit ends whatever waits too long. */
  async onConsensus(stream: Stream, connection: Connection): Promise<void> {
    const { book } = this.host;
    const consensus = new FrameStream(stream);
    const theirs = await consensus.next(GREETING_BYTES_MAX, AbortSignal.timeout(this.host.limits.helloMs));
    const id = connection.remotePeer.toString();
    const judged = book.judge(theirs, id, (key) => this.host.isHeard(key));
    if (isRejection(judged)) return this.refuse(connection, consensus, judged.code);
    // Only whoever dialled greets, and once.
    if (judged.kind === "refused" || connection.direction === "outbound" || this.answered.has(connection)) {
      return this.refuse(connection, consensus, "HELLO_MALFORMED");
    }
    const { hello } = judged;
    const peer = this.host.peerOf(hello.key);
    if (!this.mayServe(peer, hello)) return this.refuse(connection, consensus, "DUPLICATE");
    if (peer.greeted !== undefined) breakOff(peer.greeted, "another connection serves");
    peer.greeted = undefined;
    if (peer.answered !== undefined) breakOff(peer.answered, "a newer connection serves");
    peer.answered = connection;
    const ours = book.toBytes(id);
    this.answered.set(connection, { peer, hello, theirs, ours, consensus });
    consensus.write(ours);
  }

  async onContent(stream: Stream, connection: Connection): Promise<void> {
    const content = new FrameStream(stream);
    const answer = await content.next(GREETING_BYTES_MAX, AbortSignal.timeout(this.host.limits.helloMs));
    const answered = this.answered.get(connection);
    if (answered === undefined) return this.refuse(connection, content, "HELLO_MALFORMED");
    const { peer, hello, theirs, ours, consensus } = answered;
    const wrong = this.host.book.judgeAnswer(answer, { key: hello.key, heard: theirs, said: ours });
    if (wrong !== undefined) return this.refuse(connection, content, wrong.code);
    if (peer.answered !== connection) throw new Refused("not awaited");
    peer.answered = undefined;
    content.write(this.host.book.answerTo(theirs, ours));
    this.host.up(peer, { connection, hello, streams: { consensus, content } });
  }

  private mayServe(peer: Peer, hello: Hello): boolean {
    if (peer.greeted !== undefined && compareBytes(this.host.ownKey, peer.key) < 0) return false;
    const answered = peer.answered === undefined ? undefined : this.answered.get(peer.answered);
    return [peer.link?.parts.hello, answered?.hello].every(
      (it) => it === undefined || it.session !== hello.session || it.number < hello.number,
    );
  }

  private async exchange(
    connection: Connection,
    channel: Channel,
    ours: Uint8Array,
    signal: AbortSignal,
  ): Promise<readonly [FrameStream, Uint8Array]> {
    const stream = new FrameStream(await connection.newStream([protocolOf(channel)], { signal }));
    stream.write(ours);
    return [stream, await stream.next(GREETING_BYTES_MAX, signal)];
  }

  private async refuse(connection: Connection, stream: FrameStream, code: RefusalCode): Promise<void> {
    if (code !== "DUPLICATE") {
      this.host.refused({ code, by: "us", address: connection.remoteAddr.toString() });
    }
    stream.write(refusalToBytes(code));
    await closeGently(connection);
  }

  private async hearRefusal(connection: Connection, code: RefusalCode, key: PeerKey): Promise<void> {
    if (code !== "DUPLICATE") {
      this.host.refused({ code, by: "them", address: connection.remoteAddr.toString(), key });
    }
    await closeGently(connection);
  }
}
