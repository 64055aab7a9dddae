/**
 * K-4: how operators agree on one recovery manifest. Each round has two phases, and a precommit locks its
 * signer, as in Tendermint. Any two quorums share a correct operator, so two manifests cannot both be valid.
 */
import type { RecoveryPhase } from "../protocol/signing.ts";

/** A verified vote. `manifest` is the manifest's fingerprint. */
export interface RecoveryVote {
  readonly phase: RecoveryPhase;
  readonly round: number;
  readonly manifest: string;
  readonly validator: number;
}

/** What an operator has signed. It must be durable before any of its votes is published. */
export interface RecoveryVoter {
  /** The highest round in which the operator has voted. */
  readonly round: number;
  /** The manifest that it prevoted for in that round. */
  readonly prevote: string | undefined;
  /** Its latest precommit. */
  readonly lock: { readonly round: number; readonly manifest: string } | undefined;
}

export const NEW_VOTER: RecoveryVoter = { round: 0, prevote: undefined, lock: undefined };

/** The votes of one phase that form a quorum, grouped by round and manifest, highest round first. */
export function recoveryQuorums<Vote extends RecoveryVote>(
  votes: readonly Vote[],
  phase: RecoveryPhase,
  quorum: number,
): readonly { readonly round: number; readonly manifest: string; readonly votes: readonly Vote[] }[] {
  const groups = Map.groupBy(
    votes.filter((it) => it.phase === phase),
    (it) => `${it.round} ${it.manifest}`,
  );
  const quorums = [...groups.values()].flatMap((group) => {
    const distinct = [...new Map(group.map((it) => [it.validator, it])).values()];
    const [first] = distinct.sort((a, b) => a.validator - b.validator);
    if (first === undefined || distinct.length < quorum) return [];
    return [{ round: first.round, manifest: first.manifest, votes: distinct }];
  });
  return quorums.sort((a, b) => b.round - a.round);
}

export interface RecoveryRound {
  readonly round: number;
  readonly quorum: number;
  readonly votes: readonly RecoveryVote[];
}

/** The manifests that the operator should support in this round, best first. If none suits, it proposes its own. */
export function preferredManifests(
  voter: RecoveryVoter,
  { round, quorum, votes }: RecoveryRound,
): readonly string[] {
  const certified = recoveryQuorums(votes, "prevote", quorum).filter(
    (it) => it.round <= round && it.round > (voter.lock?.round ?? -1),
  );
  const current = certified.filter((it) => it.round === round);
  const own = voter.round === round ? voter.prevote : undefined;
  const all = [...current.map((it) => it.manifest), own, ...certified.map((it) => it.manifest)];
  return [...all, voter.lock?.manifest].filter((it) => it !== undefined);
}

/** The votes that the operator may sign for a manifest that it has checked, and its state after signing them. */
export function castRecoveryVotes(
  voter: RecoveryVoter,
  validator: number,
  manifest: string,
  { round, quorum, votes }: RecoveryRound,
): { readonly voter: RecoveryVoter; readonly phases: readonly RecoveryPhase[] } {
  if (round < voter.round) return { voter, phases: [] };

  const certifiedRounds = (all: readonly RecoveryVote[]) =>
    recoveryQuorums(all, "prevote", quorum).flatMap((it) => (it.manifest === manifest ? it.round : []));
  const { lock } = voter;

  // One prevote per round. Only a quorum of prevotes from a later round overrides a lock on another manifest.
  const isUnlocked =
    lock === undefined ||
    lock.manifest === manifest ||
    certifiedRounds(votes).some((it) => it > lock.round && it <= round);
  const earlier = voter.round === round ? voter.prevote : undefined;
  const prevotes = earlier === undefined ? isUnlocked : earlier === manifest;

  // One precommit per round. It needs a quorum of prevotes, which may include the operator's own.
  const own = prevotes ? [{ phase: "prevote" as const, round, manifest, validator }] : [];
  const isCertified = certifiedRounds([...votes, ...own]).includes(round);
  const hasPrecommittedOther = lock?.round === round && lock.manifest !== manifest;
  const precommits = isCertified && !hasPrecommittedOther;
  if (!prevotes && !precommits) return { voter, phases: [] };

  const phases: RecoveryPhase[] = [];
  if (prevotes) phases.push("prevote");
  if (precommits) phases.push("precommit");
  return {
    voter: { round, prevote: prevotes ? manifest : earlier, lock: precommits ? { round, manifest } : lock },
    phases,
  };
}
