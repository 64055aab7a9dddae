/**
 * N-1012: which validators vote, for operators. Only a running validator receives votes, and a certificate holds
 * only the fastest quorum, so every other node asks its peers. Consensus never uses the result.
 */
import { type PeerKey, VALIDATORS_MAX } from "@touchmark/consensus";
import {
  binary,
  boolean,
  decode,
  encode,
  equalBytes,
  integer,
  isRejection,
  list,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import type { TransportHandlers } from "../p2p/transport.ts";

export const VOTING_REQUEST = "voting";

const ASK_INTERVAL_MS = 3_000;
/** Below the interval, so that rounds never overlap. */
const TIMEOUT_MS = 2_000;
/** Enough to outvote one lying validator while two other validators do not respond. */
const PEERS_ASKED_MAX = 5;
/** Followers that are cut off pass their last report to each other, until it has made this many hops. */
const HOPS_MAX = 8;

const validatorVoting = tuple({ key: binary(32), isVoting: boolean });
type ValidatorVoting = ValueOf<typeof validatorVoting>;

/** `hops` is 0 if the sender has counted the votes itself. */
const votingReport = tuple({ hops: integer(0, HOPS_MAX), items: list(validatorVoting, 0, VALIDATORS_MAX) });
type VotingReport = ValueOf<typeof votingReport>;

interface VotingReportsOptions {
  /** This node's own count. Undefined unless it is a running validator. */
  counted(): readonly ValidatorVoting[] | undefined;
  validators(): readonly PeerKey[];
  isConfigured(key: PeerKey): boolean;
  /** The connected peers. */
  peers(): readonly PeerKey[];
  request(to: PeerKey, name: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
}

function claimOf({ items }: VotingReport, key: Uint8Array): boolean | undefined {
  return items.find((it) => equalBytes(it.key, key))?.isVoting;
}

/**
 * Uses only the reports with the fewest hops, because the others may repeat what this node sent earlier. Hops cannot
 * be verified. If no validator responds, one configured peer that claims fewer hops therefore decides the result.
 */
function combine(reports: readonly VotingReport[], validators: readonly PeerKey[]): VotingReport | undefined {
  const hops = Math.min(...reports.map((it) => it.hops));
  if (hops >= HOPS_MAX) return undefined;

  const nearest = reports.filter((it) => it.hops === hops);
  const items = validators.flatMap((key) => {
    const claims = nearest.flatMap((it) => claimOf(it, key) ?? []);
    const isVoting = 2 * claims.filter(Boolean).length > claims.length;
    return claims.length === 0 ? [] : [{ key, isVoting }];
  });
  return { hops: hops + 1, items };
}

export class VotingReports {
  private readonly options: VotingReportsOptions;
  private timer: NodeJS.Timeout | undefined;
  /** The result of the latest round of requests. */
  private received: VotingReport | undefined;

  constructor(options: VotingReportsOptions) {
    this.options = options;
  }

  start(): void {
    this.timer = setInterval(() => void this.askPeers(), ASK_INTERVAL_MS).unref();
  }

  close(): void {
    clearInterval(this.timer);
  }

  /** Validators about which this node knows nothing are left out. */
  get validators(): readonly ValidatorVoting[] {
    return this.report?.items ?? [];
  }

  /** Extends the given handlers with the request `voting`. */
  handlers<Handlers extends Pick<TransportHandlers, "request">>(handlers: Handlers): Handlers {
    const request: TransportHandlers["request"] = async (from, name, body) => {
      if (name !== VOTING_REQUEST) return await handlers.request(from, name, body);

      const { report } = this;
      if (report === undefined) throw new Error("this node does not know which validators vote");
      return encode(votingReport, report);
    };
    return { ...handlers, request };
  }

  private get report(): VotingReport | undefined {
    const items = this.options.counted();
    return items === undefined ? this.received : { hops: 0, items };
  }

  private async askPeers(): Promise<void> {
    const asked = this.options.counted() === undefined ? this.choosePeers() : [];
    const reports = await Promise.all(asked.map((it) => this.ask(it)));
    this.received = combine(reports.flat(), this.options.validators());
  }

  /** Validators come first. The rest of the order is random, so that no peer is always among those asked. */
  private choosePeers(): readonly PeerKey[] {
    const ranked = this.options
      .peers()
      .filter((key) => this.isValidator(key) || this.options.isConfigured(key))
      .map((key) => ({ key, rank: Math.random() + (this.isValidator(key) ? 0 : 1) }))
      .sort((a, b) => a.rank - b.rank);
    return ranked.slice(0, PEERS_ASKED_MAX).map((it) => it.key);
  }

  /** Empty if the peer has no valid report. Release 0.11 does not know the request. */
  private async ask(peer: PeerKey): Promise<readonly VotingReport[]> {
    const response = this.options.request(peer, VOTING_REQUEST, new Uint8Array(), TIMEOUT_MS);
    const bytes = await response.catch(() => undefined);
    const report = bytes && decode(votingReport, bytes);
    if (report === undefined || isRejection(report)) return [];

    const claimsToCountVotes = report.hops === 0;
    return claimsToCountVotes && !this.isValidator(peer) ? [] : [report];
  }

  private isValidator(key: PeerKey): boolean {
    return this.options.validators().some((it) => equalBytes(it, key));
  }
}
