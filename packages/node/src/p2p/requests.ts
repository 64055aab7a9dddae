import type { Connection, Stream } from "@libp2p/interface";
import type { PeerKey } from "@touchmark/consensus";
import { concatBytes } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import { FrameStream } from "./frame-stream.ts";
import type { TransportLimits } from "./limits.ts";
import type { Link } from "./peer.ts";
import type { TransportHandlers } from "./transport.ts";

/** N-54: the first byte of an answer says whether it is one. */
const ANSWER_STATUS: Readonly<Record<"answered" | "busy" | "failed", number>> = {
  answered: 0,
  busy: 1,
  failed: 2,
};

/** What a request's stream is called in libp2p. */
export function requestProtocolOf(name: string): string {
  return `/touchmark/${name}/1`;
}

export interface Asker {
  readonly key: PeerKey;
  readonly link: Link;
}

/** N-54: a request has a stream of its own: a frame with what is asked, and a frame with what is answered. */
export class Requests {
  private readonly limits: TransportLimits;
  private readonly handlers: TransportHandlers;
  /** Whose connection serves; nobody else's requests are read. */
  private readonly askerOf: (connection: Connection) => Asker | undefined;

  constructor(
    limits: TransportLimits,
    handlers: TransportHandlers,
    askerOf: (connection: Connection) => Asker | undefined,
  ) {
    this.limits = limits;
    this.handlers = handlers;
    this.askerOf = askerOf;
  }

  async ask(link: Link, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const { requestsMax, requestBytesMax, answerBytesMax } = this.limits;
    const at = link.parts.connection.remoteAddr.toString();
    if (body.length > requestBytesMax) throw new NodeError("REQUEST_FAILED", { at });
    if (link.requestsOut >= requestsMax) throw new NodeError("REQUEST_BUSY", { at });
    link.requestsOut += 1;
    const signal = AbortSignal.timeout(timeoutMs);
    let stream: FrameStream | undefined;
    try {
      stream = new FrameStream(await link.parts.connection.newStream([requestProtocolOf(name)], { signal }));
      // A body may be empty, and a frame may not.
      stream.write(concatBytes(Uint8Array.of(0), body));
      const answer = await stream.next(1 + answerBytesMax, signal);
      await stream.close(signal);
      if (answer[0] === ANSWER_STATUS.answered) return answer.slice(1);
      throw new NodeError(answer[0] === ANSWER_STATUS.busy ? "REQUEST_BUSY" : "REQUEST_FAILED", { at });
    } catch (cause) {
      if (cause instanceof NodeError) throw cause;
      const error = new NodeError(signal.aborted ? "REQUEST_LATE" : "REQUEST_FAILED", { at, cause });
      stream?.abort(error);
      throw error;
    } finally {
      link.requestsOut -= 1;
    }
  }

  async serve(name: string, stream: Stream, connection: Connection): Promise<void> {
    const asker = this.askerOf(connection);
    if (asker === undefined) return stream.abort(new Error("nobody has greeted here"));
    const signal = AbortSignal.timeout(this.limits.helloMs);
    const frames = new FrameStream(stream);
    if (asker.link.requestsIn >= this.limits.requestsMax) {
      frames.write(Uint8Array.of(ANSWER_STATUS.busy));
      return frames.close(signal);
    }
    asker.link.requestsIn += 1;
    try {
      const body = await frames.next(1 + this.limits.requestBytesMax, signal);
      frames.write(await this.answer(asker.key, name, body.slice(1)));
      await frames.close(AbortSignal.timeout(this.limits.helloMs));
    } catch (error) {
      frames.abort(error instanceof Error ? error : new Error("a request ended"));
    } finally {
      asker.link.requestsIn -= 1;
    }
  }

  private async answer(from: PeerKey, name: string, body: Uint8Array): Promise<Uint8Array> {
    try {
      const answer = await this.handlers.request(from, name, body);
      if (answer.length > this.limits.answerBytesMax) return Uint8Array.of(ANSWER_STATUS.failed);
      return concatBytes(Uint8Array.of(ANSWER_STATUS.answered), answer);
    } catch {
      return Uint8Array.of(ANSWER_STATUS.failed);
    }
  }
}
