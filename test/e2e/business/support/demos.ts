import { DEMOS } from "@touchmark/devnet";
import { onTestFinished } from "vitest";
import type { RunResult } from "../../../../packages/cli/test/support/test-io.ts";
import { operatorDevnet } from "../../../support/devnet.ts";
import { END_TO_END_DOMAINS } from "../../../support/domains/domains.ts";

/** `payments` is part of the default demo, and `channel` runs with the tests of channels. */
export const NAMED_DEMOS = Object.keys(DEMOS).filter((it) => it !== "payments" && it !== "channel");
export const TRADE_DEMOS = [...END_TO_END_DOMAINS.flatMap((it) => it.tradeDemos ?? []), "factory"];
/** These run on a network that has only the domains of a preset. */
const PRESET_DEMOS = ["series", "shop"];
/** All other demos, so that a new demo runs without being listed. */
export const LIFE_CYCLE_DEMOS = NAMED_DEMOS.filter(
  (it) => !TRADE_DEMOS.includes(it) && !PRESET_DEMOS.includes(it),
);

/** Runs demos on a new in-process chain, with the names that users see. Each demo checks its own results, and sets the exit code. */
export async function runDemos(names: readonly string[]): Promise<RunResult> {
  const devnet = await operatorDevnet("companies");
  onTestFinished(() => devnet.stop());
  return await devnet.attempt(`devnet --demo ${names.join(" ")}`);
}
