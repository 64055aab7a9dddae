import type { MempoolPorts } from "./ports.ts";

/** The maximum number of transactions in a bundle, request or response. */
export const BUNDLE_MAX = 512;
/** A bundle is sent as soon as it reaches this size. */
const BUNDLE_BYTES = 64 * 1_024;

/**
 * N-413: collects the client transactions that were verified together into bundles for the other validators. A
 * bundle never waits for more, because that would postpone the other validators' timestamps (O-1).
 */
export class Bundler<Body> {
  private readonly ports: Pick<MempoolPorts<Body>, "gossip">;
  private bodies: Body[] = [];
  private bytes = 0;

  constructor(ports: Pick<MempoolPorts<Body>, "gossip">) {
    this.ports = ports;
  }

  add(body: Body, bytes: number): void {
    this.bodies.push(body);
    this.bytes += bytes;
    if (this.bytes >= BUNDLE_BYTES || this.bodies.length >= BUNDLE_MAX) this.flush();
  }

  flush(): void {
    if (this.bodies.length === 0) return;
    const { bodies } = this;
    this.bodies = [];
    this.bytes = 0;
    this.ports.gossip(bodies);
  }
}
