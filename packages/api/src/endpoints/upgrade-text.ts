/** N-373: describes upgrades in the same words in logs, commands and pages. */
import { bytesToHex, MILLISECOND } from "@touchmark/core";
import { quorumOf, type ScheduledUpgrade, type Upgrade } from "@touchmark/state";
import { validatorNames } from "./consensus-text.ts";
import type { ValidatorVersion } from "./node.ts";

export function upgradeToText(upgrade: Upgrade): string {
  if (upgrade.kind === "ledger") return `ledger version ${upgrade.version}`;
  const { name, version, digest } = upgrade.module;
  return `module ${name}@${version} (${bytesToHex(digest)})`;
}

/** The time is in UTC, because operators in several countries must agree on it. */
export function scheduleToText({ upgrade, time }: Pick<ScheduledUpgrade, "upgrade" | "time">): string {
  const utc = new Date(Number(time / MILLISECOND)).toISOString().replace(/\.\d+/, "");
  return `${upgradeToText(upgrade)} at ${utc}`;
}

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
