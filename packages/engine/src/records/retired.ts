/** L-1025: the formats that the engine's own domains no longer use. See docs/guide/changing-a-rule.md. */
import type { Fields } from "@touchmark/core";
import type { Manifest } from "./manifest.ts";

/** L-1026: old blocks, receipts and states still contain these, so their names and numbers are never assigned again. */
export interface RetiredFormats extends Pick<Manifest, "keyspaces" | "refusals"> {
  readonly operations: readonly { readonly name: string; readonly number: number; readonly fields: Fields }[];
  /** The number of each name. */
  readonly parameters: Readonly<Record<string, number>>;
}

export const RETIRED_IN_ENGINE: RetiredFormats = {
  operations: [],
  parameters: {},
  keyspaces: [],
  refusals: {},
};
