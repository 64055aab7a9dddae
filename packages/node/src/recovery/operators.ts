/** K-1, K-2: the validators that take part in a recovery, and the key changes that their statements ask for. */
import type {
  Chain,
  Committee,
  EndorsedKey,
  Recovery,
  ValidatorIndex,
  ValidatorKey,
} from "@touchmark/consensus";
import { bytesToHex, concatBytes, equalBytes, must } from "@touchmark/core";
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

const KEY_DIGITS = 8;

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
    const { participant, recovery } = must(view.get(validators, key), "the record of a validator");
    const name = [view.get(participants, participant)?.name, `(${bytesToHex(key).slice(0, KEY_DIGITS)})`];
    const statements = usable.filter(
      (it) => recovery !== undefined && equalBytes(it.recoveryKey, recovery.key),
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
export function newestStatements(operators: readonly Operator[]): Selection {
  const newest = operators.map((it) => it.statements[0]);
  const claims = (key: Uint8Array) =>
    newest.filter((it) => it !== undefined && equalBytes(it.nextKey, key)).length;
  return newest.map((it) => (it !== undefined && claims(it.nextKey) === 1 ? it : undefined));
}

/** The statements that another operator's proposal must be based on. */
export function statementsIn(operators: readonly Operator[], { changes }: Recovery): Selection {
  return operators.map(({ key, statements }) => {
    const next = changes.find((it) => equalBytes(it.previous, key))?.next;
    const isUnique = changes.filter((it) => next && it.next && equalBytes(it.next, next)).length === 1;
    return statements.find((it) => isUnique && next !== undefined && equalBytes(it.nextKey, next));
  });
}

/** An operator without a statement keeps its key, unless this is a fork (K-6), which removes it. */
export function recoveryOf(
  chain: Chain,
  operators: readonly Operator[],
  selection: Selection,
  isFork: boolean,
): Recovery {
  const changes = operators
    .map(({ key }, i) => ({ previous: key, next: selection[i]?.nextKey }))
    .filter((it) => isFork || it.next !== undefined);
  const digests = selection.flatMap((it) => (it === undefined ? [] : [statementDigest(chain, it)]));
  return { statements: chainDigest(chain, "recovery-statements", concatBytes(...digests)), changes };
}
