import { bytesToHex, must } from "@touchmark/core";
import { type Named, type Receipt, validators } from "@touchmark/engine";
import type { DecodedStore } from "@touchmark/engine/testing";

/** G-5: proposal kinds that need a quorum of validators. The others need a simple majority. */
const BY_QUORUM: ReadonlySet<string> = new Set([
  "validator.add",
  "validator.remove",
  "operator.add",
  "member.add",
  "member.remove",
  "follower.add",
  "limits.set",
  "params.set",
  "version.activate",
  "module.activate",
  "upgrade.cancel",
  "kind.withdraw",
  "kind.restore",
]);

interface Ballot {
  readonly kind: string;
  /** By participant. */
  readonly votes: Map<string, boolean>;
}

function hexField(event: Named, field: string): string {
  const value = event[field];
  return value instanceof Uint8Array ? bytesToHex(value) : "";
}

function kindOf(action: unknown): string {
  return typeof action === "object" && action !== null && "kind" in action ? String(action.kind) : "";
}

/**
 * G-2: recounts votes from events, independently of the governance module, and checks that passed proposals
 * had enough.
 */
export class VoteChecker {
  private readonly ballots = new Map<string, Ballot>();
  /** Maps each validator key to its participant. */
  private readonly holders = new Map<string, string>();
  private readonly suspended = new Set<string>();
  private violations: string[] = [];

  constructor(genesis: DecodedStore) {
    for (const [key, { participant }] of genesis.all(validators))
      this.holders.set(bytesToHex(key), bytesToHex(participant));
  }

  /** Returns the violations in one block, given its validator set. */
  observe(receipts: readonly Receipt[], set: readonly Uint8Array[]): readonly string[] {
    this.violations = [];
    const names = set.map(bytesToHex);
    for (const { events } of receipts) for (const event of events) this.observeEvent(event, names);
    return this.violations;
  }

  private observeEvent(event: Named, set: readonly string[]): void {
    switch (event.kind) {
      case "validator.admitted":
        this.holders.set(hexField(event, "key"), hexField(event, "participant"));
        return;
      case "validator.suspended":
        this.suspended.add(hexField(event, "key"));
        return;
      case "proposal.opened":
        this.checkProposer(event, this.votersOf(set));
        this.ballots.set(hexField(event, "proposal"), { kind: kindOf(event["action"]), votes: new Map() });
        return;
      case "proposal.voted":
        this.observeVote(event, this.votersOf(set));
        return;
      case "proposal.passed":
      case "proposal.executed":
        this.checkThreshold(event, set);
        return;
      default:
    }
  }

  private votersOf(set: readonly string[]): ReadonlySet<string> {
    const keys = set.filter((key) => !this.suspended.has(key));
    return new Set(keys.map((key) => must(this.holders.get(key), "the participant of a validator")));
  }

  /** G-1: a participant without a validator can only request its own limits. */
  private checkProposer(event: Named, voters: ReadonlySet<string>): void {
    const [proposer, action] = [hexField(event, "proposer"), event["action"] as Named];
    const isRequest = action.kind === "limits.set" && hexField(action, "participant") === proposer;
    if (!isRequest && !voters.has(proposer))
      this.violations.push(`${proposer} opened a proposal but is not a validator`);
  }

  private observeVote(event: Named, voters: ReadonlySet<string>): void {
    const { votes } = must(this.ballots.get(hexField(event, "proposal")), "a proposal");
    const by = hexField(event, "by");
    // Removing a validator discards its vote, even if it rejoins later.
    for (const other of votes.keys()) if (!voters.has(other)) votes.delete(other);
    if (!voters.has(by)) this.violations.push(`${by} voted but is not a validator`);
    votes.set(by, event["approves"] === true);
  }

  private checkThreshold(event: Named, set: readonly string[]): void {
    const name = hexField(event, "proposal");
    const { kind, votes } = must(this.ballots.get(name), "a proposal");
    const voters = this.votersOf(set);
    const approving = [...votes].filter(([by, approves]) => approves && voters.has(by)).length;
    const n = set.length;
    const faulty = Math.floor((n - 1) / 3);
    const isEnough = BY_QUORUM.has(kind) ? 2 * approving >= n + faulty + 1 : 2 * approving > n;
    if (!isEnough)
      this.violations.push(`${event.kind} ${name} (${kind}) with only ${approving} of ${n} votes`);
  }
}
