/** N-373: describes upgrades in the same words in logs, commands and pages. */
import { quorumOf } from "@touchmark/state";
import { validatorNames } from "./consensus-text.ts";
import type { ValidatorVersion } from "./node.ts";

export { scheduleToText, upgradeToText } from "@touchmark/light";

/** For example "2 of 4 ready (Acme, Globex), 4 needed, or 3 after a second vote. Not ready: Hooli, Initech". */
export function readinessToText(validators: readonly ValidatorVersion[], needed: number): string {
  const ready = validators.filter((it) => it.isReady);
  const others = validators.filter((it) => !it.isReady);
  const names = ready.length === 0 ? "" : ` (${validatorNames(ready)})`;
  const quorum = quorumOf(validators.length);
  const alternative = needed > quorum && ready.length < needed ? `, or ${quorum} after a second vote` : "";
  const count = `${ready.length} of ${validators.length} ready${names}, ${needed} needed${alternative}`;
  return others.length === 0 ? count : `${count}. Not ready: ${validatorNames(others)}`;
}
