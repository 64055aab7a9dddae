import { ClientError, InputError } from "@touchmark/client";
import { isValidatorKey } from "@touchmark/consensus";
import {
  decode,
  Epoch,
  isRejection,
  type Json,
  type Prng,
  type Schema,
  toJson,
  utf8ToBytes,
} from "@touchmark/core";
import { randomEncoding } from "./inputs.ts";

/** A parser or expander of untrusted bytes. */
export interface Target {
  readonly name: string;
  /** Generates a valid or almost valid input. */
  sample(prng: Prng): Uint8Array;
  /** Returns whether the input is accepted. Throwing counts as a failure. */
  accepts(bytes: Uint8Array, prng: Prng): boolean | Promise<boolean>;
  /** For a target with a large fixed cost. It multiplies the base limit on work, and divides the number of cases. */
  readonly weight?: number;
  /** Costly inputs that a short run would rarely generate. */
  readonly worstCases?: readonly string[];
}

/** `read` rejects an input with undefined, false, a rejection or an error that is meant for the user. */
export function parser(
  name: string,
  samples: readonly (string | Uint8Array)[],
  read: (text: string, bytes: Uint8Array) => unknown,
  worstCases: readonly string[] = [],
): Target {
  const encoded = samples.map((it) => (typeof it === "string" ? utf8ToBytes(it) : new Uint8Array(it)));
  return {
    name,
    worstCases,
    sample: (prng) => prng.pick(encoded),
    async accepts(bytes) {
      try {
        const result = await read(new TextDecoder().decode(bytes), bytes);
        return result !== undefined && result !== false && !isRejection(result);
      } catch (error) {
        if (error instanceof InputError || error instanceof ClientError) return false;
        throw error;
      }
    },
  };
}

export function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function numbered(count: number, textOf: (at: number) => string): string {
  return Array.from({ length: count }, (_, at) => textOf(at)).join("");
}

const KEYS: readonly Uint8Array[] = [new Uint8Array(32).fill(1)];
/** No input is signed by this chain's validator. */
export const UNUSED_TRUST = {
  chainId: "fuzz-0011223344556677",
  epoch: Epoch.of(0),
  validators: KEYS.filter(isValidatorKey),
};

export function randomJson<T>(prng: Prng, schema: Schema<T>): Json {
  const value = decode(schema, randomEncoding(prng, schema));
  return isRejection(value) ? {} : toJson(schema, value);
}

/** Random values of large schemas are slow to generate. */
export const JSON_FILE_WEIGHT = 4;

/** For the checks that follow `fromJson`, which only an input of the right schema reaches. */
export function jsonFile(
  name: string,
  sample: (prng: Prng) => Json,
  read: (json: unknown) => unknown,
): Target {
  return {
    ...parser(name, [], (text) => read(jsonIn(text))),
    sample: (prng) => utf8ToBytes(JSON.stringify(sample(prng))),
    weight: JSON_FILE_WEIGHT,
  };
}
