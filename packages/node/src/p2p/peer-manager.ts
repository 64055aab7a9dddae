/**
 * N-56: penalises and bans peers. An "admitted" peer is a member or a peer that this node dials. Admitted
 * peers and listed followers are scored by key, and other peers by host (IP address). At most f validators
 * are banned at a time: if more appear faulty, the fault is probably in this node.
 */
import type { Committee, PeerKey } from "@touchmark/consensus";
import { bytesToHex, equalBytes } from "@touchmark/core";
import type { Log } from "../telemetry/log.ts";
import type { NodeMetrics } from "../telemetry/node-metrics.ts";
import { hostOf, sourceOf } from "./addresses.ts";
import {
  type Ban,
  faultOfRejection,
  isKey,
  type Offender,
  type PeerFault,
  PeerScores,
} from "./peer-score.ts";
import type { ConnectionRejection, PeerAddress, PeerStatus, Transport } from "./transport.ts";

export interface PeerManagerOptions {
  readonly transport: Pick<Transport, "admit" | "peers">;
  /** Keys (in hex) and hosts that are never banned automatically. The operator can still ban them. */
  readonly allowed: readonly Offender[];
  /** Bans carried over from before an in-place restart. */
  readonly bans: readonly Ban[];
  /** The current committee. Undefined until the consensus loop exists. */
  readonly committee: () => Committee | undefined;
  /** N-421: whether the key is that of a permitted follower. */
  readonly isListed?: (key: PeerKey) => boolean;
  readonly now: () => number;
  readonly log: Pick<Log, "info" | "warn" | "error">;
  readonly metrics: Pick<NodeMetrics, "peerFault" | "bansChanged">;
}

interface ScoredPeer extends PeerStatus {
  /** N-56: from 0 to 100. The peer is banned at 100. */
  readonly score: number;
}

/** The connected peers and the active bans. */
export interface PeerReport {
  readonly peers: readonly ScoredPeer[];
  readonly bans: readonly Ban[];
}

export class PeerManager {
  private readonly options: PeerManagerOptions;
  private readonly scores: PeerScores;
  /** Call `admit` after a change. */
  allowed: readonly Offender[];
  private admitted: readonly PeerAddress[] = [];
  private trusted: ReadonlySet<Offender> = new Set();

  constructor(options: PeerManagerOptions) {
    this.options = options;
    this.allowed = options.allowed;
    this.scores = new PeerScores({
      now: options.now,
      mayBan: (target, fault) => this.mayBan(target, fault),
      isTrusted: (target) => this.trusted.has(target),
      onFault: (fault) => options.metrics.peerFault(fault),
      onBanChange: (target, ban) => this.onBanChange(target, ban),
    });
    this.scores.restore(options.bans);
  }

  close(): void {
    this.scores.close();
  }

  /** Like `Transport.admit`, but leaves out banned peers. */
  admit(peers: readonly PeerAddress[]): void {
    this.admitted = peers;
    this.trusted = new Set([...peers.map(({ key }) => bytesToHex(key)), ...this.allowed.map(normalise)]);
    this.apply();
  }

  /** Adds a fault to a peer's penalty score. */
  fault(from: PeerKey, fault: PeerFault): void {
    const isVoter = this.options.committee()?.indexOf(from) !== undefined;
    // A validator is rate limited (N-57) but never penalised for load, because its votes are needed.
    if (fault === "FLOOD" && isVoter) return;
    // N-65: an unlisted follower can change keys, so penalise its host, unless an admitted peer shares it.
    const host = this.hostOfFollower(from);
    const blamesHost = host !== undefined && !this.hostsAdmittedPeer(host);
    this.scores.penalise(blamesHost ? host : bytesToHex(from), fault);
  }

  /** Penalises the key of a rejected connection if it was authenticated, and otherwise its host. */
  connectionRejected({ code, by, address, key }: ConnectionRejection): void {
    const fault = by === "us" ? faultOfRejection(code) : undefined;
    if (fault === undefined) return;
    if (key !== undefined) this.fault(key, fault);
    else this.scores.penalise(sourceOf(hostOf(address)), fault);
  }

  /** Whether connections from this address are dropped before the handshake. */
  isBarred(address: string): boolean {
    const host = sourceOf(hostOf(address));
    return this.scores.isBanned(host) && !this.hostsAdmittedPeer(host);
  }

  /** Dials a peer now, trying `address` first. Returns false if it is connected, banned or not admitted. */
  dial(key: Uint8Array, address: string | undefined): boolean {
    const known = this.admitted.find((it) => equalBytes(it.key, key));
    const isConnected = this.options.transport.peers.some((it) => equalBytes(it.key, key));
    if (known === undefined || isConnected || this.scores.isBanned(bytesToHex(key))) return false;
    const others = known.addresses.filter((it) => it !== address);
    const addresses = address === undefined ? others : [address, ...others];
    // Removing the peer and admitting it again resets its dial backoff.
    this.admit(this.admitted.filter((it) => it !== known));
    this.admit([...this.admitted, { key: known.key, addresses }]);
    return true;
  }

  isBanned(key: PeerKey): boolean {
    const host = this.hostOfFollower(key);
    return this.scores.isBanned(bytesToHex(key)) || (host !== undefined && this.scores.isBanned(host));
  }

  ban(target: Offender, ms: number): void {
    this.scores.ban(normalise(target), ms);
  }

  unban(target: Offender): boolean {
    return this.scores.clear(normalise(target));
  }

  get report(): PeerReport {
    const peers = this.options.transport.peers.map((it) => {
      const name = bytesToHex(it.key);
      const host = sourceOf(hostOf(it.address));
      const hostScore = this.isScoredByKey(it.key) ? 0 : this.scores.scoreOf(host);
      return { ...it, score: Math.max(this.scores.scoreOf(name), hostScore) };
    });
    return { peers, bans: this.scores.bans };
  }

  private onBanChange(target: Offender, ban: Ban | undefined): void {
    const { log, metrics } = this.options;
    if (ban === undefined) log.info("ban lifted", { target });
    else log.warn("banned", { target, reason: ban.reason, until: new Date(ban.until).toISOString() });
    metrics.bansChanged(this.scores.banned, ban?.reason);
    this.apply();
  }

  private isScoredByKey(key: PeerKey): boolean {
    return this.trusted.has(bytesToHex(key)) || this.options.isListed?.(key) === true;
  }

  /** The host of a connected follower. Undefined if the peer is scored by key or is not connected. */
  private hostOfFollower(key: PeerKey): Offender | undefined {
    if (this.isScoredByKey(key)) return undefined;
    const connected = this.options.transport.peers.find((it) => equalBytes(it.key, key));
    return connected && sourceOf(hostOf(connected.address));
  }

  private apply(): void {
    const { transport } = this.options;
    transport.admit(this.admitted.filter(({ key }) => !this.scores.isBanned(bytesToHex(key))));
  }

  private mayBan(target: Offender, fault: PeerFault): boolean {
    if (this.allowed.some((it) => normalise(it) === target)) return false;
    if (!isKey(target)) return !this.hostsAdmittedPeer(target);
    const committee = this.options.committee();
    if (committee === undefined || !committee.keys.some((key) => bytesToHex(key) === target)) return true;
    const banned = committee.keys.filter((it) => this.scores.isBanned(bytesToHex(it)));
    if (banned.length < committee.f) return true;
    this.options.log.error(
      "more than f validators appear faulty; not banning, because the fault may be local",
      { target, fault },
    );
    return false;
  }

  /** Whether an admitted peer uses this host. If so it is never banned, as an attacker may share its NAT. */
  private hostsAdmittedPeer(host: string): boolean {
    const connected = this.options.transport.peers.filter(({ key }) => this.trusted.has(bytesToHex(key)));
    const addresses = [...this.admitted.flatMap((it) => it.addresses), ...connected.map((it) => it.address)];
    return addresses.some((it) => sourceOf(hostOf(it)) === host);
  }
}

function normalise(target: Offender): Offender {
  return isKey(target) ? target.toLowerCase() : sourceOf(target);
}
