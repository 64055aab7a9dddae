import { ClientError, InputError } from "@touchmark/client";
import { isRejection, type Prng, utf8ToBytes } from "@touchmark/core";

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
