/**
 * S-2 (b) of lanes: whose transactions a state takes, and which of a block's writes can change that. Whoever keeps a
 * verdict forgets it when a leaf from which it followed is among these.
 */
import { bytesToKey } from "@touchmark/core";
import { keys, machines, participants, sessions } from "../modules/identity/records.ts";
import { decodeStored, type Keyspace, numberOfKey, type StateView } from "../store/keyspace.ts";
import type { Reader, Write } from "../store/reader.ts";
import { payerOf } from "./actor.ts";
import { parameterOf, parameters } from "./parameters.ts";
import { validators } from "./validators.ts";

const OPEN = 1;

/** Whether this key has a place in the state, or may take one by registering itself. */
export function acceptsSender(state: StateView, sender: Uint8Array): boolean {
  if (state.get(keys, sender) !== undefined) return payerOf(state, sender) !== undefined;
  const { number, defaultValue: standard } = parameterOf("selfRegistration");
  return (state.get(parameters, number)?.value ?? standard) === OPEN;
}

type Fact = Uint8Array | number | boolean | string | undefined;

/** What of a record a verdict follows from, as text. */
function factsOf<V>(
  { number, value: schema, name }: Pick<Keyspace<never, V>, "number" | "value" | "name">,
  facts: (record: V) => readonly Fact[],
): readonly [number: number, textOf: (value: Uint8Array) => string] {
  const shown = (fact: Fact) => (fact instanceof Uint8Array ? bytesToKey(fact) : `${fact}`);
  return [
    number,
    (value) =>
      facts(decodeStored(schema, value, name))
        .map(shown)
        .join(),
  ];
}

/** All that `acceptsSender` looks at; most writes of these records are of other fields. */
const FACTS: ReadonlyMap<number, (value: Uint8Array) => string> = new Map([
  [keys.number, bytesToKey],
  [parameters.number, bytesToKey],
  factsOf(participants, ({ key, coldKey, lameKey, sessionGeneration }) => [
    key,
    coldKey,
    lameKey,
    sessionGeneration,
  ]),
  factsOf(machines, ({ owner, key, status }) => [owner, key, status]),
  factsOf(validators, ({ participant }) => [participant]),
  factsOf(sessions, ({ of, generation, revoked }) => [of, generation, revoked]),
]);

/** The keys in the store of those leaves whose change can change a verdict. The store is still as it was before. */
export function admissionChanges(before: Reader, writes: readonly Write[]): readonly Uint8Array[] {
  return writes.flatMap(({ key, value }) => {
    const textOf = FACTS.get(numberOfKey(key));
    if (textOf === undefined) return [];
    const old = before.get(key);
    const isSame = old !== undefined && value !== undefined && textOf(old) === textOf(value);
    return isSame ? [] : [key];
  });
}
