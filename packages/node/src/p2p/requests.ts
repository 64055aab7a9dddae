import type { Connection, Stream } from "@libp2p/interface";
import type { PeerKey } from "@touchmark/consensus";
import { concatBytes } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import { TimeBudgets } from "../runtime/time-budgets.ts";
import { FrameStream } from "./frame-stream.ts";
import type { Link } from "./peer.ts";
import type { TransportHandlers, TransportLimits } from "./transport.ts";

/** N-54: the first byte of a response. */
const RESPONSE_STATUS = { ok: 0, busy: 1, failed: 2 } as const;

/** The libp2p protocol name of a request. N-1040: it is the same in every wire version. */
export function requestProtocolOf(name: string): string {
  return `/touchmark/${name}/1`;
}

export interface Requester {
  readonly key: PeerKey;
  readonly isFollower: boolean;
  readonly link: Link;
}

/** N-54: each request uses its own stream, with one frame in each direction. */
export class Requests {
  private readonly limits: TransportLimits;
  private readonly handlers: TransportHandlers;
  /** Followers cannot take the share of the validators. */
  private readonly budgets = { admitted: new TimeBudgets(), followers: new TimeBudgets() };
  /** Undefined for a connection that has not completed the handshake. Its requests are not read. */
  private readonly requesterOf: (connection: Connection) => Requester | undefined;

  constructor(limits: TransportLimits, handlers: TransportHandlers, requesterOf: Requests["requesterOf"]) {
    this.limits = limits;
    this.handlers = handlers;
    this.requesterOf = requesterOf;
  }

  async send(link: Link, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const { requestsMax, requestBytesMax, responseBytesMax } = this.limits;
    const at = link.session.connection.remoteAddr.toString();
    const request = link.wire.downgrade(`request:${name}`, body);
    if (request === undefined || request.length > requestBytesMax) {
      throw new NodeError("REQUEST_FAILED", { at });
    }
    if (link.requestsOut >= requestsMax) throw new NodeError("REQUEST_BUSY", { at });
    link.requestsOut += 1;
    const signal = AbortSignal.timeout(timeoutMs);
    let stream: FrameStream | undefined;
    try {
      stream = new FrameStream(
        await link.session.connection.newStream([requestProtocolOf(name)], { signal }),
      );
      // The leading zero keeps the frame non-empty when the body is empty.
      stream.write(concatBytes(Uint8Array.of(0), request));
      const response = await stream.next(1 + responseBytesMax, signal);
      await stream.close(signal);
      if (response[0] === RESPONSE_STATUS.ok) return link.wire.upgrade(`response:${name}`, response.slice(1));
      throw new NodeError(response[0] === RESPONSE_STATUS.busy ? "REQUEST_BUSY" : "REQUEST_FAILED", { at });
    } catch (cause) {
      if (cause instanceof NodeError) throw cause;
      const error = new NodeError(signal.aborted ? "REQUEST_TIMED_OUT" : "REQUEST_FAILED", { at, cause });
      stream?.abort(error);
      throw error;
    } finally {
      link.requestsOut -= 1;
    }
  }

  async serve(name: string, stream: Stream, connection: Connection): Promise<void> {
    const requester = this.requesterOf(connection);
    if (requester === undefined) return stream.abort(new Error("the handshake is not complete"));
    const signal = AbortSignal.timeout(this.limits.handshakeMs);
    const frames = new FrameStream(stream);
    if (requester.link.requestsIn >= this.limits.requestsMax) {
      frames.write(Uint8Array.of(RESPONSE_STATUS.busy));
      return frames.close(signal);
    }
    requester.link.requestsIn += 1;
    try {
      const body = await frames.next(1 + this.limits.requestBytesMax, signal);
      frames.write(await this.respond(requester, name, body.slice(1)));
      await frames.close(AbortSignal.timeout(this.limits.handshakeMs));
    } catch (error) {
      frames.abort(error instanceof Error ? error : new Error("the request was aborted"));
    } finally {
      requester.link.requestsIn -= 1;
    }
  }

  private async respond(
    { key: from, isFollower, link }: Requester,
    name: string,
    body: Uint8Array,
  ): Promise<Uint8Array> {
    const budgets = isFollower ? this.budgets.followers : this.budgets.admitted;
    if (budgets.isExhausted(from)) return Uint8Array.of(RESPONSE_STATUS.busy);
    try {
      const handle = () => this.handlers.request(from, name, link.wire.upgrade(`request:${name}`, body));
      const response = link.wire.downgrade(`response:${name}`, await budgets.charge(from, handle));
      if (response === undefined || response.length > this.limits.responseBytesMax) {
        return Uint8Array.of(RESPONSE_STATUS.failed);
      }
      return concatBytes(Uint8Array.of(RESPONSE_STATUS.ok), response);
    } catch {
      return Uint8Array.of(RESPONSE_STATUS.failed);
    }
  }
}
