/** K-1, K-2: the validators that take part in a recovery, and the key changes that their statements ask for. */
import type {
  Chain,
  Committee,
  EndorsedKey,
  Recovery,
  ValidatorIndex,
  ValidatorKey,
} from "@touchmark/consensus";
import { bytesToHex, concatBytes, equalBytes, must, type Nanos } from "@touchmark/core";
import { nativeIsRegistrableKey } from "@touchmark/core/native";
import { chainDigest, keys, participants, type StateView, validators } from "@touchmark/state";
import { type Statement, statementDigest } from "./shared-directory.ts";

export interface Operator {
  readonly index: ValidatorIndex;
  readonly key: ValidatorKey;
  /** For messages. */
  readonly name: string;
  /** Undefined if the validator never registered a recovery key. */
  readonly recovery: EndorsedKey | undefined;
  /** Its usable statements, newest first. */
  readonly statements: readonly Statement[];
}

const KEY_DIGITS = 16;

/** Only the recovery keys in the ledger count, so a stolen validator key cannot endorse another. */
export function operatorsOf(
  view: StateView,
  committee: Committee,
  all: readonly Statement[],
): readonly Operator[] {
  const isUnused = (key: Uint8Array) =>
    view.get(keys, key) === undefined && nativeIsRegistrableKey("ed25519", key);
  const usable = all.filter((it) => isUnused(it.nextKey)).sort((a, b) => Number(b.at - a.at));
  return committee.indexes.map((index) => {
    const key = committee.keyOf(index);
    // A replay also passes through earlier epochs, whose validators may have left.
    const { participant, recovery } = view.get(validators, key) ?? {};
    const name = [
      participant && view.get(participants, participant)?.name,
      `(${bytesToHex(key).slice(0, KEY_DIGITS)})`,
    ];
    const statements = usable.filter(
      (it) =>
        recovery !== undefined && equalBytes(it.recoveryKey, recovery.key) && equalBytes(it.validator, key),
    );
    return { index, key, name: name.join(" ").trim(), recovery, statements };
  });
}

export function operatorWithKey(
  operators: readonly Operator[],
  recoveryKey: Uint8Array,
): Operator | undefined {
  return operators.find((it) => it.recovery !== undefined && equalBytes(it.recovery.key, recoveryKey));
}

/** The statement that each operator contributes to a recovery, if any. */
export type Selection = readonly (Statement | undefined)[];

/** Each operator's newest statement. A new key that two operators claim counts for neither. */
export function newestStatements(operators: readonly Operator[], excluded: readonly string[]): Selection {
  const isExcluded = ({ key }: Operator) => excluded.some((it) => bytesToHex(key).startsWith(it));
  const newest = operators.map((it) => (isExcluded(it) ? undefined : it.statements[0]));
  const claims = (key: Uint8Array) =>
    newest.filter((it) => it !== undefined && equalBytes(it.nextKey, key)).length;
  return newest.map((it) => (it !== undefined && claims(it.nextKey) === 1 ? it : undefined));
}

/**
 * K-5: when `quorum` operators had retired their keys. Enough of them are correct to have stopped the chain,
 * and a faulty operator's later statement cannot postpone this time.
 */
export function stopTime(selection: Selection, quorum: number): Nanos {
  const times = selection.flatMap((it) => it?.at ?? []).sort((a, b) => Number(a - b));
  return must(times[quorum - 1], "a quorum of statements");
}

/** An operator without a statement keeps its key, unless this is a fork (K-6), which removes it. */
export function recoveryOf(
  chain: Chain,
  operators: readonly Operator[],
  selection: Selection,
  isFork: boolean,
): Recovery {
  const successors = selection.map((it) => it && { key: it.nextKey, endorsement: it.endorsement });
  const changes = operators
    .map(({ key }, i) => ({ previous: key, next: successors[i] }))
    .filter((it) => isFork || it.next !== undefined);
  const digests = selection.flatMap((it) => (it === undefined ? [] : [statementDigest(chain, it)]));
  return { statements: chainDigest(chain, "recovery-statements", concatBytes(...digests)), changes };
}
