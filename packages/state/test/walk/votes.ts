import { bytesToHex, must } from "@touchmark/core";
import type { Receipt } from "../../src/engine/receipt.ts";
import type { Named } from "../../src/engine/registry.ts";
import { validators } from "../../src/engine/validators.ts";
import type { WalkStore } from "./store.ts";

/** G-5: kinds that need a quorum of the set; the others need more than half. */
const BY_QUORUM: ReadonlySet<string> = new Set([
  "validator.add",
  "validator.remove",
  "params.set",
  "version.activate",
  "kind.withdraw",
  "kind.restore",
]);

interface Ballot {
  readonly kind: string;
  /** By participant. */
  readonly votes: Map<string, boolean>;
}

function nameIn(event: Named, field: string): string {
  const value = event[field];
  return value instanceof Uint8Array ? bytesToHex(value) : "";
}

function kindOf(action: unknown): string {
  return typeof action === "object" && action !== null && "kind" in action ? String(action.kind) : "";
}

/** G-2: votes once more, from the events alone and with none of the machine's code: what passes has enough of them. */
export class VoteCount {
  private readonly ballots = new Map<string, Ballot>();
  /** By key of a validator: whose seat it is. */
  private readonly holders = new Map<string, string>();
  private readonly suspended = new Set<string>();
  private faults: string[] = [];

  constructor(genesis: WalkStore) {
    for (const [key, { participant }] of genesis.all(validators))
      this.holders.set(bytesToHex(key), bytesToHex(participant));
  }

  /** What a block under this set shows that can't be. */
  note(receipts: readonly Receipt[], set: readonly Uint8Array[]): readonly string[] {
    this.faults = [];
    const names = set.map(bytesToHex);
    for (const { events } of receipts) for (const event of events) this.noteEvent(event, names);
    return this.faults;
  }

  private noteEvent(event: Named, set: readonly string[]): void {
    switch (event.kind) {
      case "validator.admitted":
        this.holders.set(nameIn(event, "key"), nameIn(event, "participant"));
        return;
      case "validator.suspended":
        this.suspended.add(nameIn(event, "key"));
        return;
      case "proposal.opened":
        this.ballots.set(nameIn(event, "proposal"), { kind: kindOf(event["action"]), votes: new Map() });
        return;
      case "proposal.voted":
        this.noteVote(event, this.votersOf(set));
        return;
      case "proposal.passed":
      case "proposal.executed":
        this.judge(event, set);
        return;
      default:
    }
  }

  private votersOf(set: readonly string[]): ReadonlySet<string> {
    const keys = set.filter((key) => !this.suspended.has(key));
    return new Set(keys.map((key) => must(this.holders.get(key), "whose seat it is")));
  }

  private noteVote(event: Named, voters: ReadonlySet<string>): void {
    const { votes } = must(this.ballots.get(nameIn(event, "proposal")), "a proposal");
    const by = nameIn(event, "by");
    // Who has lost the seat has lost the vote, also if it comes back.
    for (const other of votes.keys()) if (!voters.has(other)) votes.delete(other);
    if (!voters.has(by)) this.faults.push(`${by} votes without a seat`);
    votes.set(by, event["approves"] === true);
  }

  private judge(event: Named, set: readonly string[]): void {
    const name = nameIn(event, "proposal");
    const { kind, votes } = must(this.ballots.get(name), "a proposal");
    const voters = this.votersOf(set);
    const approving = [...votes].filter(([by, approves]) => approves && voters.has(by)).length;
    const n = set.length;
    const faulty = Math.floor((n - 1) / 3);
    const isEnough = BY_QUORUM.has(kind) ? 2 * approving >= n + faulty + 1 : 2 * approving > n;
    if (!isEnough) this.faults.push(`${event.kind} ${name}, ${kind}, with ${approving} of ${n}`);
  }
}
