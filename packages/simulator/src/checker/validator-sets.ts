import type { Election, Message, ValidatorKey } from "@touchmark/consensus";
import { bytesToKey, Epoch } from "@touchmark/core";
import type { Deliveries } from "./deliveries.ts";
import type { RunSetup } from "./property.ts";

/** The validators of one epoch. The thresholds are computed independently of the consensus package. */
export interface ValidatorSet {
  readonly epoch: number;
  /** The validators' keys, sorted and converted to strings for use in maps. */
  readonly keys: readonly string[];
  readonly correct: ReadonlySet<string>;
  /** E-1: the lanes whose timestamps and heads count: all except those suspended before the epoch began. */
  readonly counting: readonly string[];
  readonly n: number;
  readonly f: number;
  readonly quorum: number;
  /** The actual number of Byzantine validators in this set. */
  readonly byzantine: number;
  /** P-20: the key that the declared election chooses. */
  leaderOf(view: number): string | undefined;
}

function toSet(
  epoch: number,
  keys: readonly ValidatorKey[],
  suspended: readonly ValidatorKey[],
  correctKeys: ReadonlySet<string>,
  election: Election,
): ValidatorSet {
  const mapKeys = keys.map(bytesToKey);
  const suspendedKeys = new Set(suspended.map(bytesToKey));
  const counting = mapKeys.filter((key) => !suspendedKeys.has(key));
  const correct = new Set(mapKeys.filter((key) => correctKeys.has(key)));

  const n = keys.length;
  const f = Math.floor((n - 1) / 3);
  return {
    epoch,
    keys: mapKeys,
    correct,
    counting,
    n,
    f,
    quorum: Math.floor((n + f) / 2) + 1,
    byzantine: n - correct.size,
    leaderOf: (view) => mapKeys[election({ epoch: Epoch.of(epoch), keys, n, f }, view)],
  };
}

/**
 * E-1: the validator set of each epoch, starting from genesis. Each later set comes from executing the last
 * block of the previous epoch.
 */
export class ValidatorSets {
  /** Indexed by epoch. The last entry is the set that would follow if the current epoch ended now. */
  readonly all: readonly ValidatorSet[];
  /** The set of the last delivered height. */
  readonly newest: ValidatorSet;
  readonly correctKeys: ReadonlySet<string>;

  constructor({ genesis, validators, electionAt }: RunSetup, deliveries: Deliveries) {
    const correctKeys = new Set(validators.filter((it) => it.correct).map((it) => bytesToKey(it.key)));
    let keys = genesis.validators;
    let election = electionAt(genesis.settings?.version ?? 1);
    const first = toSet(0, keys, [], correctKeys, election);
    const sets = [first];

    for (const last of lastHeights(deliveries)) {
      const executed = deliveries.executedAt(last);
      keys = executed?.nextValidators ?? keys;
      if (executed !== undefined) election = electionAt(executed.nextSettings.version);
      sets.push(toSet(sets.length, keys, executed?.suspended ?? [], correctKeys, election));
    }

    this.correctKeys = correctKeys;
    this.all = sets;
    this.newest = sets.at(-2) ?? first;
  }

  /** The epochs from `first` up to but excluding `end` whose successor has other validators. */
  changesBetween(first: number, end: number): readonly number[] {
    return this.all
      .slice(first, end)
      .filter((it) => it.keys.join("") !== this.of(it.epoch + 1)?.keys.join(""))
      .map((it) => it.epoch);
  }

  /** The validator set of an epoch. Undefined for an epoch that no correct host can have reached. */
  of(epoch: number): ValidatorSet | undefined {
    return this.all[epoch];
  }
}

/** The key that a message claims as its signer: the validator that it names, or the leader of its view. */
export function signerOf(sets: ValidatorSets, message: Message): string | undefined {
  if (message.kind === "custom") return undefined;
  const set = "epoch" in message ? sets.of(message.epoch) : undefined;
  if ("validator" in message) return set?.keys[message.validator];
  return "view" in message ? set?.leaderOf(message.view) : undefined;
}

/** The last height of each epoch. For the current epoch, the last delivered height. */
function lastHeights({ chain, highest }: Deliveries): readonly number[] {
  const ends = chain
    .filter(({ block }, at) => at > 0 && block.epoch !== chain[at - 1]?.block.epoch)
    .map(({ block }) => block.height - 1);
  return [...ends, highest];
}
