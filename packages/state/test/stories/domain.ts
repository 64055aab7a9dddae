import type { Keyspace } from "@touchmark/engine";
import type { Reader } from "@touchmark/engine/testing";
import type { Ledger } from "../support/ledger.ts";
import type { Fail } from "./literals.ts";
import type { Names } from "./names.ts";

export interface StoryFunctions {
  /** Undefined if `name` is not one of these functions. */
  evaluate(name: string, args: readonly string[], fail: Fail): unknown;
}

/** What an optional domain adds to the stories. */
export interface StoryDomain {
  /** By the name that an `expect` row uses. An entity whose noun is one word needs no entry. */
  readonly keyspaces: Readonly<Record<string, Keyspace<unknown, Readonly<Record<string, unknown>>>>>;
  createFunctions?(ledger: Ledger, names: Names): StoryFunctions;
  /** Checked after the last row of every story. */
  violations?(reader: Reader): readonly string[];
}
