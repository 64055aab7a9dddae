/** K-4: the statements and votes of one validator set's operators. */
import {
  type Chain,
  type Committee,
  type Cut,
  type FinalBody,
  type FinalityCertificate,
  finalDigest,
  NEW_VOTER,
  preferredManifests,
  type Recovery,
  type RecoveryPhase,
  type RecoveryVote,
  type RecoveryVoter,
  recoveryQuorums,
  setFingerprint,
} from "@touchmark/consensus";
import { bytesToHex, type Digest, Epoch, must, View } from "@touchmark/core";
import { newestStatements, type Operator, operatorWithKey, type Selection } from "./operators.ts";
import type { RecoveryKey } from "./recovery-key.ts";
import type { Ballot } from "./shared-directory.ts";

export interface TallyOptions {
  /** Undefined on a follower, which only supplies data and learns the new keys. */
  readonly key: RecoveryKey | undefined;
  /** The first digits of the validator keys whose statements are ignored. */
  readonly excluded: readonly string[];
  readonly isFork: boolean;
  readonly round: number | undefined;
}

type Vote = RecoveryVote & { readonly ballot: Ballot; readonly operator: Operator };

/** A manifest that an operator has voted for. `manifest` is its fingerprint. */
export type Proposal = Cut & { readonly recovery: Recovery; readonly manifest: string };

export class Tally {
  readonly committee: Committee;
  readonly operators: readonly Operator[];
  readonly own: Operator | undefined;
  readonly selection: Selection;
  /** The number of votes that decide. A fork needs every operator that takes part. */
  readonly quorum: number;
  readonly votes: readonly Vote[];
  private readonly chain: Chain;
  private readonly options: TallyOptions;

  constructor(
    chain: Chain,
    committee: Committee,
    operators: readonly Operator[],
    ballots: readonly Ballot[],
    options: TallyOptions,
  ) {
    this.chain = chain;
    this.committee = committee;
    this.operators = operators;
    this.options = options;

    this.own = options.key && operatorWithKey(operators, options.key.publicKey);
    this.selection = newestStatements(operators, options.excluded);
    const present = operators.filter((it) => it === this.own || this.selection[it.index] !== undefined);
    const voters = options.isFork && present.length < committee.quorum ? present : operators;
    this.quorum = Math.min(committee.quorum, voters.length);

    this.votes = ballots.flatMap((ballot) => {
      const { phase, round, body, recoveryKey } = ballot;
      const operator = operatorWithKey(voters, recoveryKey);
      // The same keys voted in any earlier recovery, but that recovery ended its epoch.
      if (operator === undefined || body.epoch < committee.epoch) return [];
      return {
        phase,
        round,
        manifest: this.fingerprintOf(body),
        validator: operator.index,
        ballot,
        operator,
      };
    });
  }

  fingerprintOf(body: FinalBody): string {
    return bytesToHex(finalDigest(this.chain, body));
  }

  /** Identifies this recovery, because every recovery changes the set. A lock must outlast an epoch. */
  get set(): Digest {
    return setFingerprint(this.chain, Epoch.min, this.committee.keys);
  }

  /** What the operator has signed. Its published votes count too, in case its own record is out of date. */
  get voter(): RecoveryVoter {
    let voter = this.options.key?.voter(this.set) ?? NEW_VOTER;
    for (const { phase, round, manifest } of this.votes.filter((it) => it.operator === this.own)) {
      if (round > voter.round) voter = { ...voter, round, prevote: manifest };
      if (phase === "prevote" && round === voter.round) voter = { ...voter, prevote: manifest };
      if (phase === "precommit" && round > (voter.lock?.round ?? NEW_VOTER.round)) {
        voter = { ...voter, lock: { round, manifest } };
      }
    }
    return voter;
  }

  /** The highest round that this operator has chosen, or that more than f operators have voted in. */
  get round(): number {
    const highest = this.operators.map((operator) =>
      this.votes.reduce((max, it) => (it.operator === operator ? Math.max(max, it.round) : max), 0),
    );
    return Math.max(
      this.options.round ?? 1,
      this.voter.round,
      highest.sort((a, b) => b - a)[this.committee.f] ?? 0,
    );
  }

  proposal(manifest: string): Proposal | undefined {
    const cut = this.votes.find((it) => it.manifest === manifest && it.ballot.cut !== undefined)?.ballot.cut;
    return cut?.recovery && { ...cut, recovery: cut.recovery, manifest };
  }

  /** The latest proposal with a quorum of votes in this phase. */
  withQuorum(phase: RecoveryPhase): Proposal | undefined {
    return recoveryQuorums(this.votes, phase, this.quorum).flatMap(
      (it) => this.proposal(it.manifest) ?? [],
    )[0];
  }

  /**
   * The proposals to support, best first. This operator or a quorum has prevoted for each, so a correct operator
   * has checked its statements. They are not checked again, because a faulty operator can replace its own.
   */
  get preferred(): readonly Proposal[] {
    return preferredManifests(this.voter, this).flatMap((it) => this.proposal(it) ?? []);
  }

  /** Builds the body's finality certificate. Undefined until a quorum has precommitted the body. */
  certificateOf(body: FinalBody): FinalityCertificate | undefined {
    const manifest = this.fingerprintOf(body);
    const found = recoveryQuorums(this.votes, "precommit", this.quorum).find(
      (it) => it.manifest === manifest,
    );
    if (found === undefined) return undefined;
    const signers = found.votes.map((it) => ({
      validator: it.operator.index,
      signature: it.ballot.signature,
    }));
    const keys = found.votes.map((it) => must(it.operator.recovery, "the recovery key of a voter"));
    return { ...body, signers, recovery: { round: View.of(found.round), keys } };
  }
}
