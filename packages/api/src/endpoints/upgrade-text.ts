/** N-373: describes upgrades in the same words in logs, commands and pages. */
import { bytesToHex, type Digest } from "@touchmark/core";
import { isSameDigest, quorumOf, type Upgrade } from "@touchmark/state";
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

/** L-1005: for example "4f1c… (Acme, Globex), 90ab… (Hooli)". Leaves out the validators that report no digest. */
export function digestsToText(validators: readonly ValidatorVersion[]): string {
  const byDigest = Map.groupBy(validators, (it) => it.digest && bytesToHex(it.digest));
  return [...byDigest]
    .filter(([digest]) => digest !== undefined)
    .map(([digest, group]) => `${digest} (${validatorNames(group)})`)
    .join(", ");
}

/** L-1005: names the validators that have installed this version with another digest. Undefined if none has. */
export function otherBuildsToText(
  validators: readonly ValidatorVersion[],
  upgrade: Upgrade,
  digest: Digest | undefined,
): string | undefined {
  if (upgrade.kind !== "ledger" || digest === undefined) return undefined;
  const others = validators.filter(
    (it) => it.supported === upgrade.version && !isSameDigest(it.digest, digest),
  );
  return digestsToText(others) || undefined;
}
