import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { claimPorts } from "../../../test/support/ports.ts";
import { EXIT } from "../src/index.ts";
import { TestUser } from "./support/test-io.ts";

// These tests start about a dozen processes, which is slow on a busy host.
vi.setConfig({ testTimeout: 300_000, hookTimeout: 300_000 });

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

/** Runs a command with the default home and no environment, as in a new terminal. */
function inNewTerminal(command: string, interrupted?: AbortSignal) {
  const options = { env: { TOUCHMARK_NODE: undefined }, hasRealNodes: true };
  return user.runIn({ ...options, ...(interrupted && { interrupted }) }, ...command.split(" "));
}

async function statusOf(flags = "") {
  const { code, out } = await inNewTerminal(`status --json${flags}`);
  return code === EXIT.ok ? JSON.parse(out) : undefined;
}

const UNTIL_READY = { timeout: 120_000, interval: 100 };

test("N-95 N-230 N-231 N-232 L-39 a devnet is set up once, needs no flags, and serves a follower", async () => {
  const portBase = await claimPorts();
  const first = await inNewTerminal(`devnet --validators 1 --port-base ${portBase} --exit`);
  expect(first).toMatchObject({ code: EXIT.ok, err: "" });
  expect(first.out).toMatch(/^ {2}mia +maker/m);
  expect(first.out).not.toContain("export");
  expect(await inNewTerminal("devnet --validators 4 --exit")).toMatchObject({ code: EXIT.usage });
  // As if the first start had been killed just before the end of its setup.
  rmSync(join(user.directory, ".touchmark/devnet/setup.done"));

  const stop = new AbortController();
  const running = [inNewTerminal("devnet", stop.signal), inNewTerminal("devnet follow", stop.signal)];
  await expect.poll(() => statusOf(), UNTIL_READY).toMatchObject({ fastPeriods: true });
  await expect
    .poll(() => existsSync(join(user.directory, ".touchmark/devnet/setup.done")), UNTIL_READY)
    .toBe(true);
  expect((await inNewTerminal("pay balance --as cy")).out).toMatch(/\b10,?000\.?00\b/);
  const machines = await inNewTerminal("machine list --json");
  expect(machines.out.trimEnd().split("\n")).toHaveLength(3);
  const { finalHeight } = await statusOf();
  const followerHeight = async () =>
    (await statusOf(` --node http://127.0.0.1:${portBase + 12}`))?.finalHeight ?? 0;
  await expect.poll(followerHeight, UNTIL_READY).toBeGreaterThanOrEqual(finalHeight);
  stop.abort("SIGINT");
  expect(await Promise.all(running)).toMatchObject([{ code: EXIT.ok }, { code: EXIT.ok }]);
});

test("N-95 a devnet runs until it is interrupted", async () => {
  const stop = new AbortController();
  const home = join(user.directory, "net");
  const argv = [
    "--home",
    home,
    "--json",
    "devnet",
    "--validators",
    "1",
    "--port-base",
    `${await claimPorts()}`,
  ];
  const running = user.runIn({ interrupted: stop.signal }, ...argv);
  const log = join(home, "logs/node-0.log");
  while (!existsSync(log) || readFileSync(log, "utf8") === "")
    await new Promise((resolve) => setTimeout(resolve, 20));
  stop.abort("SIGINT");
  expect(await running).toMatchObject({ code: EXIT.ok, err: "" });
});

test("N-95 a node that exits stops the devnet and its log tail is reported", async () => {
  const env = { STUB_FAILS: "1" };
  const argv = [
    "--home",
    join(user.directory, "net"),
    "devnet",
    "--validators",
    "2",
    "--port-base",
    `${await claimPorts()}`,
    "--exit",
  ];
  const { code, err } = await user.runIn({ env }, ...argv);
  expect(code).toBe(EXIT.network);
  expect(err).toContain("NODE_EXITED");
  expect(err).toContain("the disk is full");
});

test("N-94 init and start forward arguments, output and exit codes to and from the node binary", async () => {
  const home = join(user.directory, "one");
  const [genesis, key] = ["genesis", "key"].map((name) => join(user.directory, name));
  await user.run("--home", user.directory, "key", "new", "validator", "--insecure-plain-keys");
  const file = join(user.directory, "keys/validator.json");
  const missing = await user.run(
    "--home",
    home,
    "init",
    "--genesis",
    genesis ?? "",
    "--validator-key",
    key ?? "",
  );
  expect(missing.code).not.toBe(EXIT.ok);
  const created = await user.run(
    "--home",
    join(user.directory, "two"),
    "init",
    "--genesis",
    file,
    "--validator-key",
    file,
  );
  expect(created).toMatchObject({ code: EXIT.ok });
  expect(JSON.parse(created.out)).toMatchObject({ home: join(user.directory, "two") });
  const twice = await user.run(
    "--home",
    join(user.directory, "two"),
    "init",
    "--genesis",
    file,
    "--validator-key",
    file,
  );
  expect(twice).toMatchObject({ code: 3, err: `HOME_EXISTS: ${join(user.directory, "two")}\n` });
  const failed = await user.runIn(
    { env: { STUB_FAILS: "1" } },
    "--home",
    join(user.directory, "two"),
    "start",
    "--log-level",
    "info",
  );
  expect(failed).toMatchObject({ code: 4, err: "STORE_IO: the disk is full\n" });
});

test("N-45 N-94 audit order forwards its home and range to the node binary and returns its exit code", async () => {
  const home = join(user.directory, "one");
  const good = await user.run("--home", home, "audit", "order");
  expect(good).toMatchObject({ code: EXIT.ok, err: "" });
  expect(JSON.parse(good.out)).toEqual({ home });
  const bad = await user.run("audit", "order", "--home", home, "--from", "3", "--to", "8", "--json");
  expect(bad).toMatchObject({ code: 1, err: "" });
  expect(JSON.parse(bad.out)).toEqual({ home, from: "3", to: "8", json: true });
  expect(await user.run("audit", "disorder")).toMatchObject({ code: EXIT.usage, out: "" });
});
