import { must, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import {
  castRecoveryVotes,
  NEW_VOTER,
  preferredManifests,
  type RecoveryVote,
  type RecoveryVoter,
  recoveryQuorums,
} from "../../src/recovery/votes.ts";

const QUORUM = 3;
const CORRECT = [0, 1, 2];
const BYZANTINE = 3;

class Operators {
  readonly votes: RecoveryVote[] = [];
  readonly voters: RecoveryVoter[] = CORRECT.map(() => NEW_VOTER);

  vote(validator: number, round: number, manifest: string, seen: readonly RecoveryVote[] = this.votes): void {
    const voter = must(this.voters[validator], "a voter");
    const cast = castRecoveryVotes(voter, validator, manifest, { round, quorum: QUORUM, votes: seen });
    this.voters[validator] = cast.voter;
    this.votes.push(...cast.phases.map((phase) => ({ phase, round, manifest, validator })));
  }

  get valid(): ReadonlySet<string> {
    return new Set(recoveryQuorums(this.votes, "precommit", QUORUM).map((it) => it.manifest));
  }
}

/** The Byzantine operator signs everything. The others see any subset of the votes, and are asked to sign anything. */
function attack(seed: number, forgetsLocks: boolean): Operators {
  const [prng, operators] = [new Prng(seed), new Operators()];
  for (const round of [1, 2, 3])
    for (const manifest of ["a", "b"])
      for (const phase of ["prevote", "precommit"] as const)
        operators.votes.push({ phase, round, manifest, validator: BYZANTINE });
  for (let step = 0; step < 36; step++) {
    const [validator, round] = [prng.pick(CORRECT), Math.max(1, Math.floor(step / 12) + prng.between(0, 1))];
    if (forgetsLocks)
      operators.voters[validator] = { ...must(operators.voters[validator], "a voter"), lock: undefined };
    operators.vote(
      validator,
      round,
      prng.pick(["a", "b"]),
      operators.votes.filter(() => prng.chance(0.85)),
    );
  }
  return operators;
}

const SEEDS = Array.from({ length: 300 }, (_, seed) => seed);

test("K-4 two manifests never both get a quorum of precommits, unless operators forget their locks", () => {
  const most = (forgetsLocks: boolean) => Math.max(...SEEDS.map((it) => attack(it, forgetsLocks).valid.size));
  expect([most(false), most(true)]).toEqual([1, 2]);
});

test("K-4 after any split, a later round decides without the Byzantine operator", () => {
  for (const seed of SEEDS) {
    const operators = attack(seed, false);
    for (const validator of [...CORRECT, ...CORRECT]) {
      const context = { round: 4, quorum: QUORUM, votes: operators.votes };
      const [manifest = "c"] = preferredManifests(must(operators.voters[validator], "a voter"), context);
      operators.vote(validator, 4, manifest);
    }
    const decided = recoveryQuorums(operators.votes, "precommit", QUORUM);
    expect([decided[0]?.round, operators.valid.size], `seed ${seed}`).toEqual([4, 1]);
  }
});
