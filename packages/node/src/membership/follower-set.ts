import { randomInt } from "node:crypto";
import type { PeerKey } from "@touchmark/consensus";
import { isRejection } from "@touchmark/core";
import type { PeerAddress, Transport } from "../p2p/transport.ts";
import { Discovery } from "./discovery.ts";
import { DIRECTORY_REQUEST, PeerDirectory, type PeerDirectoryOptions } from "./peer-directory.ts";

/** How often a follower fetches records from one peer and replaces its unreachable peers. */
const ROUND_MS = 2_000;
const EXCHANGE_TIMEOUT_MS = 5_000;

export interface FollowerSetOptions extends Omit<PeerDirectoryOptions, "now"> {
  readonly transport: Pick<Transport, "request" | "peers">;
  /** `p2p.gossip-peers`. */
  readonly target: number;
  isBanned(key: PeerKey): boolean;
  fault(from: PeerKey, fault: "MALFORMED"): void;
  /** N-426: whether this node does not know the network's height. */
  isCutOff(): boolean;
  /** Sets the followers to dial, and disconnects those that are no longer permitted. */
  dial(peers: readonly PeerAddress[]): void;
}

/**
 * N-421, N-422: keeps the directory up to date and dials followers from it. A member only exchanges records
 * when a peer connects, so it runs no timer.
 */
export class FollowerSet {
  private readonly options: FollowerSetOptions;
  private readonly directory: PeerDirectory;
  private readonly discovery: Discovery;
  private chosen: readonly PeerAddress[] = [];
  private timer: NodeJS.Timeout | undefined;
  private turn = 0;

  constructor(options: FollowerSetOptions) {
    const { target, transport, isBanned, isCutOff } = options;
    this.options = options;
    this.directory = new PeerDirectory({ ...options, now: Date.now });
    this.discovery = new Discovery({
      target,
      candidates: () => this.directory.followers.filter(({ key }) => !isBanned(key)),
      connected: () => transport.peers.map((it) => it.key),
      isCutOff,
      random: (limit) => randomInt(limit),
    });
  }

  /** Call only on a follower. */
  start(addresses: readonly string[]): void {
    this.directory.announce(addresses);
    // Peers that connected before this call have not received the record.
    for (const { key } of this.options.transport.peers) void this.exchange(key);
    this.directory.load();
    this.timer = setInterval(() => this.runRound(), ROUND_MS);
  }

  close(): void {
    clearInterval(this.timer);
  }

  /** Forgets and disconnects the followers that are no longer permitted. */
  prune(): void {
    this.directory.prune();
    this.dial();
  }

  serve(from: PeerKey, body: Uint8Array): Promise<Uint8Array> {
    const response = this.directory.serve(body);
    if (!isRejection(response)) return Promise.resolve(response);
    this.options.fault(from, "MALFORMED");
    return Promise.reject(new Error("malformed request or forged record"));
  }

  /** A failure is not a fault, because the peer may be busy or may have disconnected. */
  async exchange(key: PeerKey): Promise<void> {
    const { transport, fault } = this.options;
    const body = this.directory.createRequest();
    const request = transport.request(key, DIRECTORY_REQUEST, body, EXCHANGE_TIMEOUT_MS);
    const response = await request.catch(() => undefined);
    if (response !== undefined && !this.directory.merge(response)) fault(key, "MALFORMED");
  }

  private runRound(): void {
    const { peers } = this.options.transport;
    this.turn += 1;
    const peer = peers[this.turn % Math.max(1, peers.length)];
    if (peer !== undefined) void this.exchange(peer.key);
    this.directory.save();
    this.chosen = this.discovery.next();
    this.dial();
  }

  private dial(): void {
    this.options.dial(this.chosen.filter(({ key }) => this.options.isPermitted(key)));
  }
}
