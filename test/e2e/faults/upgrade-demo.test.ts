import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { promisify } from "node:util";
import { nodeHome } from "@touchmark/devnet";
import { expect, onTestFinished, test, vi } from "vitest";
import { scratchDirectory, scratchFile, stoppedDevnet } from "../../support/devnet.ts";
import { wordsOf } from "../../support/words.ts";
import { buildArchive, CLI_SOURCE, NEXT_VERSION, NODE_SOURCE } from "./support/next-release.ts";

const WAIT = { timeout: 240_000, interval: 250 };

test("N-376 the demo's chain upgrades with an open order, a dispute and a recall, and its old proofs still verify", async () => {
  const [devnet, { directory }] = await Promise.all([
    stoppedDevnet("manufacturing"),
    buildArchive("next", [NODE_SOURCE, CLI_SOURCE], scratchDirectory()),
  ]);
  const home = nodeHome(devnet.actors.devnet, 0);
  const node = spawn(join(directory, "bin/touchmark-node"), ["start", "--unsafe-storage", "--home", home]);
  let log = "";
  for (const stream of [node.stdout, node.stderr]) stream.on("data", (chunk: Buffer) => (log += chunk));
  const closed = once(node, "close");
  onTestFinished(async () => void (node.kill() && (await closed)));
  await vi.waitFor(async () => (await devnet.actors.as("alice")).light.readHead(), WAIT);
  /** Runs the archive's command line, which chooses its own program. */
  const touchmark = async (line: string) => {
    const env = { TOUCHMARK_HOME: devnet.home, TOUCHMARK_NODE: devnet.url };
    return (await promisify(execFile)(join(directory, "bin/touchmark"), [...wordsOf(line), "--yes"], { env }))
      .stdout;
  };
  const balance = async () => JSON.parse(await touchmark("pay balance --as ada --json")).free;

  await devnet.run(
    `design create ${scratchFile("gear.step", "gear")} --title Cog --price 1 --currency EUR --as ben`,
  );
  const place = async () => {
    const { order } = await devnet.json("order create Cog --maker mia --price 10 --as cy");
    await devnet.run(`order accept ${order} --as mia`);
    return order;
  };
  const [open, disputed] = [await place(), await place()];
  for (const step of ["production job start", "production job finish", "order ship"])
    await devnet.run(`${step} ${disputed} --as mia`);
  await devnet.run(`dispute create ${disputed} --reason Scratched --as cy`);
  const units = (await devnet.run("unit list --as cy --json")).match(/unit1\w+/g) ?? [];
  const [genuine, recalled] = new Set(units);
  await devnet.run(`service recall create --unit ${recalled} --reason Cracked --as mia`);
  const proof = scratchFile("unit.proof", await touchmark(`chain proof get ${genuine} --as cy`));
  const { txid } = await devnet.json("chain op pay transfer --to ada --currency EUR --amount 1 --as cy");
  const receipt = await touchmark(`chain tx get ${txid} --as cy --json`);
  const before = await balance();

  await devnet.run(`governance proposal create activate-version ${NEXT_VERSION} --in 8s --waive-delay --as operator-0`);
  // Each payment starts a new command, so some run before the switch, one during it, and one after it.
  let payments = 0;
  for (let isLast = false; !isLast; payments++) {
    isLast = log.includes("switching to the program") || node.exitCode !== null;
    await touchmark(`pay transfer ada 0.01 --as cy --once payment-${payments}`);
  }
  expect(await balance()).toBe(before + payments);
  expect(JSON.parse(await touchmark("chain status --json")).versions.active).toBe(NEXT_VERSION);

  expect(await touchmark(`unit verify ${genuine} --as cy`)).toMatch(/^RECORDS VERIFIED/);
  await expect(touchmark(`unit verify ${recalled} --as cy`)).rejects.toMatchObject({
    stdout: expect.stringContaining("Cracked"),
  });
  await touchmark(`chain proof verify ${proof}`);
  expect(await touchmark(`chain tx get ${txid} --as cy --json`)).toBe(receipt);
  await touchmark(`dispute rule ${disputed} --winner buyer --reason Scratched --as arbiter`);
  for (const step of ["production job start", "production job finish", "order ship"])
    await touchmark(`${step} ${open} --as mia`);
  expect(await touchmark(`order receive ${open} --as cy`)).toContain("SETTLED");
  // A client of the earlier version names the fix, and reports no forgery.
  expect(await devnet.failure(`order show ${open} --as cy`)).toMatch(/too old|upgrade/i);
  expect(log).not.toContain('"level":"error"');
});
