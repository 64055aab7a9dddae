/** L-1025: the formats that the manufacturing domains no longer use. See docs/guide/changing-a-rule.md. */
import type { RetiredFormats } from "@touchmark/engine";

export const RETIRED: RetiredFormats = {
  operations: [],
  parameters: {},
  keyspaces: [],
  refusals: {},
};
