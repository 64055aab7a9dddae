import { execFileSync } from "node:child_process";
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex } from "@touchmark/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { withClockShift } from "./support/clock-shift.ts";
import { launchNetwork } from "./support/fault-network.ts";

const HOUR_MS = 3_600_000;

/** The tests in this file share one validator, so no peer can restore a payment that it loses. */
let network: TestNetwork;

beforeAll(async () => {
  network = await launchNetwork({ validators: 1 });
});

afterAll(() => TestNetwork.stopAll());

/** Stops a running process from writing beyond the first byte of any file. */
function failWrites(pid: number): void {
  execFileSync("prlimit", [`--pid=${pid}`, "--fsize=1"]);
}

/** Root ignores file modes unless these capabilities are dropped. */
const WITHOUT_ROOT_OVERRIDE =
  process.getuid?.() === 0 ? ["setpriv", "--bounding-set", "-dac_override,-dac_read_search"] : [];

test("a failing disk stops the node with an error, and the node neither loses nor falsely acknowledges a payment", async () => {
  const [before, after] = [network.payment(0, 1, 1), network.payment(0, 1, 2)];
  await network.api(0).submit(before, { wait: "received" });
  failWrites(network.pidOf(0));
  await expect(network.api(0).submit(after, { wait: "received" })).rejects.toThrow();
  expect(await network.exitCodeOf(0)).toBe(4);
  expect(network.outputOf(0)).toMatch(/STORE_IO: Cannot read or write/);
  await network.startNodes([0]);
  const isFinal = async () => (await network.api(0).transaction(before.txid)).status === "ok";
  await network.until("the acknowledged payment", isFinal);
  await network.pay(0, after);
  await network.expectOneChain();
});

test("an unwritable data directory is named in the error, and the node starts once it is writable", async () => {
  await network.kill(0, "SIGTERM");
  for (const directory of ["wal", "chain"]) {
    const path = join(network.homeOf(0), "data", directory);
    chmodSync(path, 0o500);
    network.startWith(0, { wrapper: WITHOUT_ROOT_OVERRIDE });
    expect(await network.exitCodeOf(0)).toBe(4);
    expect(network.outputOf(0)).toMatch(new RegExp(`STORE_IO: .*${path}`));
    chmodSync(path, 0o700);
  }
  // The next test steps the clock of this process.
  network.startWith(0, { wrapper: WITHOUT_ROOT_OVERRIDE, ...withClockShift(0, -HOUR_MS) });
  await network.healthy(0);
  await network.pay(0);
});

test("S-7 a node logs a warning when the wall clock goes back an hour, and keeps working across a restart", async () => {
  network.signal(0, "SIGUSR2");
  await network.untilLogged(0, "system clock was stepped");
  await network.pay(0);
  // After the restart, the node's clock continues from the last block, so it accepts a payment of that time.
  const payment = network.payment(0, 1, 1);
  await network.pay(0);
  await network.kill(0);
  network.startWith(0, withClockShift(-HOUR_MS));
  await network.healthy(0);
  await network.pay(0, payment);
  expect(await network.expectOneChain()).toContain(bytesToHex(payment.txid));
});
