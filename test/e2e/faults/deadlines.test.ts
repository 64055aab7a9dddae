/** Deadlines and timers on a real node, after a bug in a timer and after an outage. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, expect, test, vi } from "vitest";
import { privateDevnet, scratchFile, TestDevnet } from "../../support/devnet.ts";
import { withClockShift } from "./support/clock-shift.ts";

const CLI = join(import.meta.dirname, "../../../scripts/touchmark.ts");
const FOUR_DAYS_MS = 4 * 86_400_000;
const POLLING = { timeout: 60_000, interval: 200 };

/** Makes the timer `pay.holdExpires` throw, in every thread that loads it. */
const PLANT_BUG = String.raw`import { registerHooks } from "node:module";
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.endsWith(".mjs")) return loaded;
    const handler = /name: ?.pay\.holdExpires.*?run\(.*?\) ?\{/s;
    return { ...loaded, source: String(loaded.source).replace(handler, '$& throw new Error("a planted bug");') };
  },
});`;
const withBug = `--import=${scratchFile("plant-bug.mjs", PLANT_BUG)}`;

let devnet = await privateDevnet("setup", "members", { NODE_OPTIONS: withBug });
afterAll(() => devnet.stop());

test("L-52 L-53 an operator lists a timer that hit a bug, retries it and refunds its money", async () => {
  const free = async () => (await devnet.json<{ free: number }>("pay balance --as cy")).free;
  const parked = () => devnet.run("governance timer list --as operator-0");
  const before = await free();
  // On a slow host, the hold can expire before it is placed.
  await vi.waitFor(() => devnet.run("pay hold create ben 5 --expires 2s --as cy"), POLLING);
  await expect.poll(parked, POLLING).toMatch(/^ *1 .*pay.holdExpires/m);
  await devnet.run("governance proposal create retry-timers --wait --as operator-0");
  await expect.poll(parked, POLLING).toMatch(/^ *2 .*pay.holdExpires/m);
  expect(await free()).toBe(before - 500);
  await devnet.run("governance proposal create refund-timer 2 --wait --as operator-0");
  expect(await parked()).toContain("No timers are parked.");
  expect(await free()).toBe(before);
});

test("L-58 a vote pauses the deadlines", async () => {
  expect(
    await devnet.json("governance proposal create pause-deadlines 1h --wait --as operator-0"),
  ).toMatchObject({
    action: "Pause every period for a response for 1h",
    status: "EXECUTED",
  });
});

test("L-54 after four days down, the buyer can dispute an order with a three-day review window", async () => {
  const design = `${scratchFile("cam.step", "cam")} --title Cam --price 1 --currency EUR --policy licensed`;
  await devnet.run(`design create ${design} --as ada`);
  const { order } = await devnet.json(
    "order create Cam --maker mia --price 20 --review-window 3d --carrier carl --as cy",
  );
  for (const step of ["order accept", "production job start", "production job finish", "order ship"])
    await devnet.run(`${step} ${order} --as mia`);
  expect(await devnet.run(`order deliver ${order} --as carl`)).toContain("DELIVERED");
  await devnet.stop();

  const later = withClockShift(FOUR_DAYS_MS).env;
  devnet = new TestDevnet(devnet.home, { NODE_OPTIONS: `${withBug} ${later?.["NODE_OPTIONS"]}` });
  await devnet.start();
  // A process never lowers the timestamps that it signs, so this one must keep its own clock.
  const env = { ...later, TOUCHMARK_HOME: devnet.home, TOUCHMARK_NODE: devnet.url };
  const runLater = async (line: string) =>
    (await promisify(execFile)(process.execPath, [CLI, ...line.split(" ")], { env })).stdout;
  expect(await vi.waitFor(() => runLater(`order show ${order} --as cy`), POLLING)).toContain("DELIVERED");
  expect(await runLater(`dispute create ${order} --reason cracked --yes --as cy`)).toContain("DISPUTED");
});
