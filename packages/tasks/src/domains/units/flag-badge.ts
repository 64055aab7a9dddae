import type { Unit } from "@touchmark/state";
import type { Badge } from "../../declarations/output.ts";

/** A report of loss or theft replaces a unit's status. The unit's public part has it too. */
export function flagBadge({ flag }: Pick<Unit, "flag">): Badge | undefined {
  return flag === "none" ? undefined : [`Reported ${flag}`, "danger"];
}
