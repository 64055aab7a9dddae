import type { Part } from "@touchmark/state";

/** A part as users type it, such as `BRK-100@B`. */
export function partLabel({ number, revision }: Pick<Part, "number" | "revision">): string {
  return revision === "" ? number : `${number}@${revision}`;
}
