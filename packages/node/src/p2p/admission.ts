import type { Committee, PeerKey } from "@touchmark/consensus";
import { bytesToHex, equalBytes } from "@touchmark/core";
import type { Log } from "../telemetry/log.ts";
import type { NodeMetrics } from "../telemetry/node-metrics.ts";
import { type Ban, Conduct, type Fault, faultOfRefusal, isKey, type Offender } from "./conduct.ts";
import { hostOf, sourceOf } from "./host.ts";
import type { PeerAddress, PeerStatus, RefusalNotice, Transport } from "./transport.ts";

export interface AdmissionParts {
  readonly transport: Pick<Transport, "admit" | "peers">;
  /** Keys in hexadecimal, and hosts, that are never banned but by the operator. */
  readonly allowed: readonly Offender[];
  /** Of an earlier run in this process. */
  readonly bans: readonly Ban[];
  /** Those who vote at the newest height; nothing before the loop knows them. */
  readonly committee: () => Committee | undefined;
  readonly now: () => number;
  readonly log: Pick<Log, "info" | "warn" | "error">;
  readonly metrics: Pick<NodeMetrics, "fault" | "banned">;
}

interface RatedPeer extends PeerStatus {
  /** N-56: from 0 to 100, where a ban begins. */
  readonly score: number;
}

/** Who is connected, and who is banned. */
export interface PeerReport {
  readonly peers: readonly RatedPeer[];
  readonly bans: readonly Ban[];
}

/**
 * N-56: who is admitted: those whom the chain and the configuration name, less those who are banned. Of the
 * validators no more than f are ever banned at once: more than f can't be faulty, so the fault would be here.
 */
export class Admission {
  private readonly parts: AdmissionParts;
  private readonly conduct: Conduct;
  private wanted: readonly PeerAddress[] = [];
  private named: ReadonlySet<Offender> = new Set();

  constructor(parts: AdmissionParts) {
    this.parts = parts;
    this.conduct = new Conduct({
      now: parts.now,
      mayBan: (who, fault) => this.mayBan(who, fault),
      isNamed: (who) => this.named.has(who),
      counted: (fault) => parts.metrics.fault(fault),
      changed: (who, ban) => this.changed(who, ban),
    });
    this.conduct.restore(parts.bans);
  }

  close(): void {
    this.conduct.close();
  }

  /** As `Transport.admit`. */
  admit(peers: readonly PeerAddress[]): void {
    this.wanted = peers;
    this.named = new Set([...peers.map(({ key }) => bytesToHex(key)), ...this.parts.allowed.map(nameOf)]);
    this.apply();
  }

  /** What a peer did that no honest node does. */
  fault(from: PeerKey, fault: Fault): void {
    const isVoter = this.parts.committee()?.indexOf(from) !== undefined;
    // Load is no fault of a validator: its frames wait (N-57), and its votes come.
    if (fault === "FLOOD" && isVoter) return;
    // N-65: a follower makes itself a new key in a moment, so it is its host that answers, unless a peer is there too.
    const host = this.followersHost(from);
    const isHosts = host !== undefined && !this.isPeersHost(host);
    this.conduct.note(isHosts ? host : bytesToHex(from), fault);
  }

  /** What a connection showed: of a key that has proven itself, or of the host that it came from. */
  refused({ code, by, address, key }: RefusalNotice): void {
    const fault = by === "us" ? faultOfRefusal(code) : undefined;
    if (fault === undefined) return;
    if (key !== undefined) this.fault(key, fault);
    else this.conduct.note(sourceOf(hostOf(address)), fault);
  }

  /** Whether connections from there are ended before they cost anything. */
  isBarred(address: string): boolean {
    const host = sourceOf(hostOf(address));
    return this.conduct.isBanned(host) && !this.isPeersHost(host);
  }

  /** Dials somebody at once, at this address first if one is said; false where it is there, or isn't admitted. */
  dial(key: Uint8Array, address: string | undefined): boolean {
    const known = this.wanted.find((it) => equalBytes(it.key, key));
    const isThere = this.parts.transport.peers.some((it) => equalBytes(it.key, key));
    if (known === undefined || isThere || this.conduct.isBanned(bytesToHex(key))) return false;
    const others = known.addresses.filter((it) => it !== address);
    const addresses = address === undefined ? others : [address, ...others];
    // Whoever is admitted anew is dialled anew.
    this.admit(this.wanted.filter((it) => it !== known));
    this.admit([...this.wanted, { key: known.key, addresses }]);
    return true;
  }

  isBanned(key: PeerKey): boolean {
    const host = this.followersHost(key);
    return this.conduct.isBanned(bytesToHex(key)) || (host !== undefined && this.conduct.isBanned(host));
  }

  ban(who: Offender, ms: number): void {
    this.conduct.ban(nameOf(who), ms);
  }

  unban(who: Offender): boolean {
    return this.conduct.forgive(nameOf(who));
  }

  get report(): PeerReport {
    const peers = this.parts.transport.peers.map((it) => {
      const [name, host] = [bytesToHex(it.key), sourceOf(hostOf(it.address))];
      const ofHost = this.named.has(name) ? 0 : this.conduct.scoreOf(host);
      return { ...it, score: Math.max(this.conduct.scoreOf(name), ofHost) };
    });
    return { peers, bans: this.conduct.bans };
  }

  private changed(who: Offender, ban: Ban | undefined): void {
    const { log, metrics } = this.parts;
    if (ban === undefined) log.info("banned no more", { who });
    else log.warn("banned", { who, why: ban.why, until: new Date(ban.until).toISOString() });
    metrics.banned(this.conduct.banned, ban?.why);
    this.apply();
  }

  /** None for whomever the chain or the configuration names, and for who isn't there. */
  private followersHost(key: PeerKey): Offender | undefined {
    if (this.named.has(bytesToHex(key))) return undefined;
    const there = this.parts.transport.peers.find((it) => equalBytes(it.key, key));
    return there && sourceOf(hostOf(there.address));
  }

  private apply(): void {
    const { transport } = this.parts;
    transport.admit(this.wanted.filter(({ key }) => !this.conduct.isBanned(bytesToHex(key))));
  }

  private mayBan(who: Offender, fault: Fault): boolean {
    if (this.parts.allowed.some((it) => nameOf(it) === who)) return false;
    if (!isKey(who)) return !this.isPeersHost(who);
    const committee = this.parts.committee();
    if (committee === undefined || !committee.keys.some((key) => bytesToHex(key) === who)) return true;
    const banned = committee.keys.filter((it) => this.conduct.isBanned(bytesToHex(it)));
    if (banned.length < committee.f) return true;
    this.parts.log.error("more validators look faulty than can be: the fault may be here", { who, fault });
    return false;
  }

  /** Others may speak from a validator's host, or from behind the same router: they must not bar it. */
  private isPeersHost(host: string): boolean {
    const there = this.parts.transport.peers.filter(({ key }) => this.named.has(bytesToHex(key)));
    const addresses = [...this.wanted.flatMap((it) => it.addresses), ...there.map((it) => it.address)];
    return addresses.some((it) => sourceOf(hostOf(it)) === host);
  }
}

function nameOf(who: Offender): Offender {
  return isKey(who) ? who.toLowerCase() : sourceOf(who);
}
