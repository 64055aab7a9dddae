import { type SetChange, setFingerprint } from "@touchmark/consensus";
import { DAY, Duration, Epoch, Height, MILLISECOND, Nanos, utf8ToBytes } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { currencies, MemoryStore, StateStore, storeKey, ZERO_SECRET } from "@touchmark/engine";
import { testLedger } from "@touchmark/engine/testing";
import type { LightSource } from "@touchmark/light";
import { ClientError, LightClient, memoryTrustStore, type TrustPoint } from "@touchmark/light";
import {
  CHAIN,
  certify,
  changeOf,
  headEntry,
  keysOf,
  type TestValidator,
  validatorsOf,
} from "./signed-chain.ts";

const DAY_MS = 86_400_000;
const GENESIS_MS = Date.UTC(2027, 0, 1);
export const [RETIRED, CURRENT] = [validatorsOf(1, 2, 3, 4), validatorsOf(5, 6, 7, 8)];
export const HANDOVER = changeOf({ epoch: 0, height: 10, by: RETIRED, next: CURRENT });
export const FINGERPRINT = setFingerprint(CHAIN, Epoch.of(1), keysOf(CURRENT));
export const KEY = storeKey(currencies, "EUR");

export interface State {
  readonly by: readonly TestValidator[];
  readonly epoch: number;
  readonly height: number;
  readonly value: string;
  readonly validatorsSince?: number;
  readonly signerIndexes?: readonly number[];
  readonly changes?: readonly SetChange[];
}

export const HONEST: State = { by: CURRENT, epoch: 1, height: 20, value: "stolen", changes: [HANDOVER] };
export const FORGED: State = { by: RETIRED, epoch: 0, height: 30, value: "genuine" };

/** One user with a store, on a given day after the genesis. */
export class User {
  day = 1;
  trusted: TrustPoint;
  witnesses: readonly (State | undefined)[];
  readonly crypto = {
    hasher: nativeHasher,
    verifier: nativeVerifier,
    now: () => GENESIS_MS + this.day * DAY_MS,
  };

  constructor(...witnesses: readonly (State | undefined)[]) {
    this.witnesses = witnesses;
    const expiry = {
      confirmedAt: timeOf(0),
      period: Duration.of(30n * DAY),
    };
    const named = witnesses.length > 0 && { witnesses: { urls: witnesses.map((_, i) => `${i}`), quorum: 2 } };
    const store = memoryTrustStore();
    this.trusted = {
      chainId: CHAIN.chainId,
      epoch: Epoch.min,
      validators: keysOf(RETIRED),
      expiry,
      store,
      ...named,
    };
  }

  node({ value, changes = [], ...signed }: State): LightSource {
    const entries = [{ key: KEY, value: utf8ToBytes(value) }, headEntry(signed.height, this.crypto.now())];
    const { commitment, head, store } = StateStore.create(
      testLedger.catalog,
      { ...this.crypto, secret: ZERO_SECRET },
      new MemoryStore(),
      entries,
    );
    const certified = {
      height: Height.of(signed.height),
      stateRoot: head.root,
      finality: certify({ ...signed, stateRoot: head.root }),
    };
    return {
      url: "node",
      setChanges: (from) => Promise.resolve({ items: changes.filter((it) => it.finality.epoch >= from) }),
      proof: (key) =>
        Promise.resolve({
          ...certified,
          key,
          value: store.get(key),
          proof: commitment.prove(key, store.get(key)),
        }),
    };
  }

  client(state: State): LightClient {
    const witnessAt = (url: string): LightSource => {
      const witness = this.witnesses[Number(url)];
      const down = () => Promise.reject(new ClientError("NODE_UNREACHABLE", url));
      return witness === undefined ? { url, proof: down, setChanges: down } : this.node(witness);
    };
    return new LightClient(this.node(state), this.trusted, { ...this.crypto, witnessAt });
  }

  /** Each read is a new run with a new client. */
  read(state: State): Promise<string> {
    return resultOf(this.client(state));
  }
}

/** The entry's value, or the error code. */
export function resultOf(client: LightClient): Promise<string> {
  return client.readEntry(KEY).then(
    ({ value }) => new TextDecoder().decode(value),
    (error: unknown) => (error instanceof ClientError ? error.code : Promise.reject(error)),
  );
}

export function timeOf(day: number): Nanos {
  return Nanos.of(BigInt(GENESIS_MS + day * DAY_MS) * MILLISECOND);
}

const FIVE = validatorsOf(1, 2, 3, 4, 5);
const [BEFORE, ROTATED] = [FIVE.toSpliced(4, 1), FIVE.toSpliced(3, 1)];
const ROTATION = changeOf({ epoch: 0, height: 10, by: BEFORE, next: ROTATED });
const REVERSAL = changeOf({ epoch: 1, validatorsSince: 1, height: 15, by: ROTATED, next: BEFORE });

/** After each of these changes, the unchanged keys are a quorum. */
export const WITHHELD_CHANGES = [
  ["a key rotation", ROTATED, [ROTATION]],
  ["a change and its reversal", BEFORE, [ROTATION, REVERSAL]],
] as const;

export function withholding(by: readonly TestValidator[], changes: readonly SetChange[]) {
  const honest = { ...HONEST, by, epoch: 5, validatorsSince: changes.length, changes };
  const user = new User();
  user.trusted = { ...user.trusted, validators: keysOf(BEFORE) };
  return { user, honest, withheld: { ...honest, changes: [] } };
}
