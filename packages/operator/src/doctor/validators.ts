import type { Overview, OverviewValidator } from "@touchmark/api";
import { bytesToHex, equalBytes } from "@touchmark/core";

const KEY_DIGITS = 8;

/** Undefined on a follower. */
export function ownValidator({ validators, status }: Overview): OverviewValidator | undefined {
  return validators.find((it) => equalBytes(it.key, status.key));
}

/** The validators of the current epoch, without this node. */
export function otherValidators({ validators, status }: Overview): readonly OverviewValidator[] {
  return validators.filter((it) => it.isInSet && !equalBytes(it.key, status.key));
}

/** For example "Acme (1f2e3d4c)". */
export function labelOf({ key, name }: Pick<OverviewValidator, "key" | "name">): string {
  const digits = bytesToHex(key).slice(0, KEY_DIGITS);
  return name === undefined ? digits : `${name} (${digits})`;
}

export function labelOfKey({ validators }: Overview, key: Uint8Array): string {
  return labelOf(validators.find((it) => equalBytes(it.key, key)) ?? { key, name: undefined });
}
