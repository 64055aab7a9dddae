/** Times and upgrades in the words that logs, commands and pages share. */
import { bytesToHex, type Duration, durationToText, MILLISECOND, type Nanos } from "@touchmark/core";
import type { ScheduledUpgrade, Upgrade } from "@touchmark/engine";

/** Formats a time to the second, such as `2027-01-31T12:00:00Z`. */
export function timeToText(time: Nanos): string {
  return new Date(Number(time / MILLISECOND)).toISOString().replace(/\.\d+Z$/, "Z");
}

const UNIT_WORDS: Readonly<Record<string, string>> = { d: "day", h: "hour", m: "minute", s: "second" };

/** Formats a duration for a sentence, such as "1 day 12 hours". Parts of a second keep their symbols. */
export function durationInWords(duration: Duration): string {
  return [...durationToText(duration).matchAll(/(\d+)(\D+)/g)]
    .map(([, count, unit = ""]) => {
      const word = UNIT_WORDS[unit];
      return word === undefined ? `${count} ${unit}` : `${count} ${word}${count === "1" ? "" : "s"}`;
    })
    .join(" ");
}

export function upgradeToText(upgrade: Upgrade): string {
  if (upgrade.kind === "ledger") return `ledger version ${upgrade.version}`;
  const { name, version, digest } = upgrade.module;
  return `module ${name}@${version} (${bytesToHex(digest)})`;
}

/** N-373: the time is in UTC, because operators in several countries must agree on it. */
export function scheduleToText({ upgrade, time }: Pick<ScheduledUpgrade, "upgrade" | "time">): string {
  return `${upgradeToText(upgrade)} at ${timeToText(time)}`;
}
