/** The commands that start the node binary, with a stub in its place. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { EXIT, TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { claimPorts } from "../../support/ports.ts";

let user: TestUser;

beforeEach(async () => {
  user = await new TestUser().start();
});

afterEach(() => user.stop());

test("a devnet runs until it is interrupted", async () => {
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

test("a node that exits stops the devnet and its log tail is reported", async () => {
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

test("init and start forward arguments, output and exit codes to and from the node binary", async () => {
  const home = join(user.directory, "one");
  const [genesis, key] = ["genesis", "key"].map((name) => join(user.directory, name));
  await user.run("--home", user.directory, "key", "create", "validator", "--insecure-plain-keys");
  const file = join(user.directory, "keys/validator.json");
  const missing = await user.run(
    "--home",
    home,
    "node",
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
    "node",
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
    "node",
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
    "node",
    "start",
    "--log-level",
    "info",
  );
  expect(failed).toMatchObject({ code: 4, err: "STORE_IO: the disk is full\n" });
});

test("node audit order forwards its home and range to the node binary and returns its exit code", async () => {
  const home = join(user.directory, "one");
  const good = await user.run("--home", home, "node", "audit", "order");
  expect(good).toMatchObject({ code: EXIT.ok, err: "" });
  expect(JSON.parse(good.out)).toEqual({ home });
  const bad = await user.run("node", "audit", "order", "--home", home, "--from", "3", "--to", "8", "--json");
  expect(bad).toMatchObject({ code: 1, err: "" });
  expect(JSON.parse(bad.out)).toEqual({ home, from: "3", to: "8", json: true });
  expect(await user.run("node", "audit", "disorder")).toMatchObject({ code: EXIT.usage, out: "" });
});
