/** Governance invariants, for tests and random walks. They scan the whole store. */
import { bytesToHex, bytesToKey } from "@touchmark/core";
import {
  includesId,
  isVetoed,
  keys,
  memberVotes,
  openProposalKey,
  openProposals,
  participants,
  proposals,
  readMembers,
  readValidatorSet,
  VALIDATORS_MAX,
} from "@touchmark/engine";
import {
  JOINER_SLOTS,
  joinersOf,
  maxChangesPerEpoch,
  nextValidatorSet,
  type Reader,
  readAll,
  viewOf,
} from "@touchmark/engine/testing";

type Violation = string;

function hasDuplicates(names: readonly string[]): boolean {
  return new Set(names).size < names.length;
}

/** G-1: `openProposals` indexes exactly the open and passed proposals. */
function proposalViolations(reader: Reader): readonly Violation[] {
  const violations: Violation[] = [];
  const view = viewOf(reader);
  const memberVoteCounts = new Map<string, number>();
  for (const [{ proposal }] of readAll(reader, memberVotes)) {
    const name = bytesToKey(proposal);
    memberVoteCounts.set(name, (memberVoteCounts.get(name) ?? 0) + 1);
  }
  let open = 0;
  for (const [id, proposal] of readAll(reader, proposals)) {
    const { action, status, votes, executesAt } = proposal;
    const name = `proposal ${bytesToHex(id)}`;
    const isOpen = status === "OPEN" || status === "PASSED";
    if (isOpen) open++;
    const isIndexed = includesId(view.get(openProposals, openProposalKey(action)) ?? [], id);
    if (isIndexed !== isOpen)
      violations.push(`${name}: status ${status} does not match the open proposal index`);
    if (status === "PASSED" && executesAt === undefined)
      violations.push(`${name}: is PASSED but has no executesAt`);
    if (hasDuplicates(votes.map((it) => bytesToKey(it.participant))))
      violations.push(`${name}: has duplicate votes`);
    // G-3: a finished proposal is VETOED exactly when the members' votes say so.
    const isStopped = status === "VETOED";
    const isDone = isStopped || status === "EXECUTED" || status === "FAILED";
    if (isDone && isStopped !== isVetoed(proposal))
      violations.push(`${name}: status ${status} does not match the member votes`);
    if (proposal.membersFor + proposal.membersAgainst !== (memberVoteCounts.get(bytesToKey(id)) ?? 0))
      violations.push(`${name}: member vote counts do not match the stored votes`);
  }
  const indexed = [...readAll(reader, openProposals)].flatMap(([, ids]) => ids).length;
  if (indexed !== open) violations.push(`${open} proposals are open but ${indexed} are indexed`);
  return violations;
}

/** L-19, G-4: the validator set, and the validators joining and leaving it. */
function validatorViolations(reader: Reader): readonly Violation[] {
  const violations: Violation[] = [];
  const view = viewOf(reader);
  const { current } = readValidatorSet(view);
  const members = readMembers(view);
  const currentNames = new Set(current.map(bytesToKey));
  const nextSet = nextValidatorSet(view);
  const maxChanges = maxChangesPerEpoch(current.length);
  const joining = nextSet.filter((key) => !currentNames.has(bytesToKey(key))).length;
  const staying = nextSet.length - joining;
  if (joining > maxChanges || current.length - staying > maxChanges)
    violations.push("too many validators change in one epoch");
  if (nextSet.length < 1 || nextSet.length > VALIDATORS_MAX)
    violations.push(`the next validator set has an invalid size of ${nextSet.length}`);
  if (joinersOf(view).length > JOINER_SLOTS) violations.push("too many validators are joining");
  const legalDigests = members
    .filter((it) => it.replaces === undefined)
    .map((it) => view.get(participants, it.participant)?.legalDigest);
  if (hasDuplicates(legalDigests.map((it) => (it === undefined ? "nobody" : bytesToKey(it)))))
    violations.push("a legal entity has two validator slots");
  for (const { key, replaces, participant, status } of members) {
    const name = `validator ${bytesToHex(key)}`;
    const record = view.get(keys, key);
    if (record?.kind !== "validator" || bytesToKey(record.id) !== bytesToKey(participant))
      violations.push(`${name}: key is not registered to its participant`);
    const isCurrent = currentNames.has(bytesToKey(key));
    const isJoining = status === "WAITING" || status === "JOINING" || status === "READY";
    if (isCurrent === isJoining)
      violations.push(`${name}: status ${status} does not match its membership of the current set`);
    const target = replaces === undefined ? undefined : bytesToKey(replaces);
    const replaced = members.find((it) => bytesToKey(it.key) === target);
    if (replaces !== undefined && replaced?.status === "LEAVING")
      violations.push(`${name}: replaces a validator that is leaving`);
    if (replaces !== undefined && replaced === undefined)
      violations.push(`${name}: replaces a validator that does not exist`);
  }
  return violations;
}

export function governanceViolations(reader: Reader): readonly Violation[] {
  return [...proposalViolations(reader), ...validatorViolations(reader)];
}
