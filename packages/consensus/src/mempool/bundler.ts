import { Nanos } from "@touchmark/core";
import type { Params } from "../protocol/params.ts";
import { Batching } from "../state/batching.ts";
import type { MempoolPorts } from "./ports.ts";

/** The maximum number of transactions in a bundle, request or response. */
export const BUNDLE_MAX = 512;
/** A bundle is sent as soon as it reaches this size. */
const BUNDLE_BYTES = 64 * 1_024;

/**
 * N-413: collects client transactions into bundles for the other validators. It sends at once when idle, and
 * at most once per interval under load. The delay also postpones the other validators' timestamps.
 */
export class Bundler<Body> {
  private readonly ports: Pick<MempoolPorts<Body>, "gossip">;
  private readonly batching: Batching;
  private bodies: Body[] = [];
  private bytes = 0;
  private sentAt: bigint | undefined;

  constructor(params: Params, ports: Pick<MempoolPorts<Body>, "gossip">) {
    this.ports = ports;
    this.batching = new Batching(params);
  }

  /** P-10: the interval depends on the network's load, so valid transactions from every source count. */
  recordLoad(count: number, now: bigint): void {
    this.batching.record(count, Nanos.of(now));
  }

  add(body: Body, bytes: number, now: bigint): void {
    this.bodies.push(body);
    this.bytes += bytes;
    if (this.bytes >= BUNDLE_BYTES || this.bodies.length >= BUNDLE_MAX) this.send(now);
  }

  /** Sends the collected transactions if they are due. Otherwise returns when they will be. */
  flush(now: bigint): bigint | undefined {
    if (this.bodies.length === 0) return undefined;
    const dueAt = this.sentAt === undefined ? now : this.sentAt + this.batching.bundleDelay(Nanos.of(now));
    if (dueAt > now) return dueAt;
    this.send(now);
    return undefined;
  }

  private send(now: bigint): void {
    const { bodies } = this;
    this.bodies = [];
    this.bytes = 0;
    this.sentAt = now;
    this.ports.gossip(bodies);
  }
}
