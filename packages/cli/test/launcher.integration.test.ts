import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { newKey } from "@touchmark/client/keys";
import type { OtherProgram } from "@touchmark/core/internal/launcher";
import { INITIAL_VERSIONS, LEDGER_VERSION } from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { GENESIS_JSON, ProvableNode } from "../../../test/support/provable-node.ts";
import { choosePrevious, runService } from "../src/session/launcher.ts";
import { type GlobalOptions, Session } from "../src/session/session.ts";
import type { Io } from "../src/terminal/io.ts";

const NEXT = LEDGER_VERSION + 1;

/** An archive with both programs. `execute` only records its call. */
function install() {
  const root = mkdtempSync(join(tmpdir(), "touchmark-launcher-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [newest, previous] = [join(root, "bin/touchmark"), join(root, "previous/bin/touchmark")];
  for (const path of [newest, previous]) {
    mkdirSync(join(path, ".."), { recursive: true });
    writeFileSync(path, "");
  }
  const execute = vi.fn<(program: OtherProgram, args: readonly string[]) => never>();
  const lines: string[] = [];
  const unused = () => expect.fail("the launcher must not read input");
  const io: Io = {
    ...{ readInput: unused, promptHidden: unused, confirm: unused, execute },
    out: (text) => void lines.push(text),
    err: (text) => void lines.push(text),
    flush: () => Promise.resolve(undefined),
    env: { TOUCHMARK_RELEASE: root, TOUCHMARK_HOME: root },
    homeDirectory: root,
    isTerminal: false,
    nodeBinary: "",
    interrupted: new AbortController().signal,
  };
  return { root, newest, previous, io, execute, lines };
}

test("N-379 only a proven earlier version starts the previous program, and only for a command that needs it", async () => {
  const { url } = (await ProvableNode.start()).node;
  const { root, previous, io, execute } = install();
  writeFileSync(join(root, "genesis.json"), JSON.stringify(GENESIS_JSON));
  const switches = async (line: string, options: GlobalOptions = {}, env = {}, version = NEXT) => {
    const words = line.split(" ");
    execute.mockClear();
    const command = { words, options: { node: [url], ...options } };
    await choosePrevious({ ...io, env: { ...io.env, ...env } }, words, command, version);
    return execute.mock.calls.length > 0;
  };
  expect(await switches("chain tx send -")).toBe(true);
  const inherited = expect.objectContaining({ TOUCHMARK_NEXT_RELEASE: root });
  expect(execute).toHaveBeenCalledWith({ path: previous, env: inherited }, ["chain", "tx", "send", "-"]);

  expect(await switches("inbox", {}, {}, LEDGER_VERSION)).toBe(false);
  expect(await switches("inbox", {}, { TOUCHMARK_UPGRADED: "1" })).toBe(false);
  expect(await switches("inbox", { node: ["http://127.0.0.1:1"] })).toBe(false);
  for (const line of ["key list", "node start", "channel relay supply", "chain tx send /dev/fd/63"])
    expect(await switches(line), line).toBe(false);

  // Like a pipe, a device is not read a second time.
  await switches("inbox --passphrase-file /dev/null", { passphraseFile: "/dev/null" });
  expect(execute.mock.lastCall).toMatchObject([{ env: { TOUCHMARK_PASSPHRASE: "" } }, ["inbox"]]);
});

/** The node fails once, and then proves the next version. */
function upgradedChain() {
  const upgraded = { ...INITIAL_VERSIONS, active: NEXT };
  return { ledgerVersions: vi.fn().mockRejectedValueOnce(new Error("down")).mockResolvedValue(upgraded) };
}

test("N-379 at the activation a service stops, and then continues in the next program with its passphrase", async () => {
  const { root, newest, io, execute } = install();
  const args = ["production", "agent"];
  const typed = { promptHidden: () => Promise.resolve("typed"), env: { TOUCHMARK_NEXT_RELEASE: root } };
  const session = new Session({ ...io, ...typed, args }, {});
  await session.keys.write("mia", newKey(), { isPlain: false });
  await runService(session, [upgradedChain()], async (signal) => {
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    expect(execute).not.toHaveBeenCalled();
    throw new Error("stopped before the work was done");
  });
  const env = { TOUCHMARK_PASSPHRASE: "typed", TOUCHMARK_UPGRADED: "1" };
  expect(execute.mock.calls).toEqual([[{ path: newest, env }, args]]);
});

test.each([
  ["there is no next program", false, "policy.yaml", "Install its release"],
  ["it has read standard input", true, "-", "Restart this command"],
])("N-379 if %s, a service warns and keeps running", async (_, hasNext, file, advice) => {
  const { root, io, execute, lines } = install();
  const env = hasNext ? { TOUCHMARK_NEXT_RELEASE: root } : {};
  const session = new Session({ ...io, env, args: ["production", "agent", file] }, {});
  await runService(session, [upgradedChain()], async (signal) => {
    await expect.poll(() => lines.join(), { timeout: 30_000 }).toContain(advice);
    expect(signal.aborted).toBe(false);
  });
  expect(execute).not.toHaveBeenCalled();
});

/** The node is unreachable at first, and then proves the earlier version. The third poll finds the next one. */
function earlierChain() {
  const chain = upgradedChain();
  // An upgrade that is due keeps the polls frequent.
  const scheduled = { upgrade: { kind: "ledger" }, time: 0n };
  chain.ledgerVersions.mockResolvedValueOnce({ ...INITIAL_VERSIONS, active: LEDGER_VERSION - 1, scheduled });
  return chain;
}

test("N-379 a service that finds an earlier version after its start continues in the previous program", async () => {
  const { root, previous, io, execute } = install();
  const args = ["production", "agent"];
  await runService(new Session({ ...io, args }, {}), [earlierChain()], async (signal) => {
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
  });
  const env = { ...io.env, TOUCHMARK_NEXT_RELEASE: root };
  expect(execute.mock.calls).toEqual([[{ path: previous, env }, args]]);
});

test.each([
  ["a service that has switched forward", { TOUCHMARK_UPGRADED: "1" }, 1],
  ["a relayer", {}, 2],
])("N-379 %s never switches back", async (_, env, length) => {
  const { io, execute, lines } = install();
  const session = new Session({ ...io, env: { ...io.env, ...env }, args: [] }, {});
  await runService(session, Array.from({ length }, earlierChain), async () => {
    await expect.poll(() => lines.join(), { timeout: 30_000 }).toContain(`runs ledger version ${NEXT}`);
  });
  expect(execute).not.toHaveBeenCalled();
});
