/** The only validator of a devnet is replaced by its follower. The tests share one design, and run in order. */

import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { listValidators } from "@touchmark/api";
import { Api, op } from "@touchmark/client";
import { Amount, bytesToHex } from "@touchmark/core";
import { files } from "@touchmark/state";
import { resolveFile } from "@touchmark/tasks/internal/files";
import { afterAll, expect, test, vi } from "vitest";
import { privateDevnet, scratchDirectory, scratchFile } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";

const PATIENTLY = { timeout: 180_000, interval: 50 };
const DESIGN = "ISO-10303-21; a protected design";

const devnet = await privateDevnet();
const portBase = await claimPorts();
const successor = { env: { TOUCHMARK_NODE: `http://127.0.0.1:${portBase + 2}` } };
const successorHome = join(devnet.home, "node-follower");
const stop = new AbortController();
const following = devnet.attempt(`devnet follow --port-base ${portBase}`, { interrupted: stop.signal });

afterAll(async () => {
  stop.abort("SIGINT");
  await following;
  await devnet.stop();
});

async function readAs(name: string, file: string): Promise<string> {
  const out = join(scratchDirectory(), "copy");
  await devnet.run(`file download ${file} --out ${out} --as ${name}`, successor);
  return readFileSync(out, "utf8");
}

/** The status command first compares the node's files with the ledger. */
function sweepSuccessor() {
  return devnet.json(`node admin file status --home ${successorHome}`);
}

/** The validator set changes only after further blocks, so this makes payments while it waits. */
async function untilValidators(count: number): Promise<void> {
  const api = new Api({ url: successor.env.TOUCHMARK_NODE });
  const payer = await devnet.actors.as("cy");
  const payment = op("pay.transfer", {
    to: devnet.actors.account("ada"),
    currency: "EUR",
    amount: Amount.of(1),
  });
  await vi.waitFor(async () => {
    await payer.submit("payment", randomUUID(), () => payment);
    const { items } = await api.call(listValidators);
    expect(items.filter((it) => it.isInSet)).toHaveLength(count);
  }, PATIENTLY);
}

async function replaceValidator(): Promise<void> {
  const key = join(successorHome, "config", "validator_key.json");
  await vi.waitUntil(() => existsSync(key), PATIENTLY);
  const request = scratchFile(
    "request.json",
    (await devnet.attempt(`node validator request ${key} --as certifier`)).out,
  );
  await devnet.run(`governance proposal create add-validator ${request} --wait --as operator-0`);
  await untilValidators(2);
  // The old validator must not leave with the only copy of a file.
  await vi.waitFor(async () => expect(await sweepSuccessor()).toMatchObject({ missing: 0 }), PATIENTLY);
  const opened = await devnet.run("governance proposal create remove-validator operator-0 --as operator-0");
  expect(opened).toMatch(
    /Of (\d+) encrypted files, \1 would have fewer than k \+ f .* and \1 fewer than the k/,
  );
  await devnet.run("governance proposal vote operator-0 yes --wait --as certifier");
  await untilValidators(1);
}

test("F-10 N-199 after every custodian and the owner's key have been replaced, one command restores the licensees' access", async () => {
  await devnet.run(`design create ${scratchFile("vane.step", DESIGN)} --title Vane --price 1 --as ben`);
  await devnet.run("design sale create Vane --to ada --price 0 --as ben");
  await devnet.run("design sale accept Vane --unchecked --as ada");
  await devnet.run(`file create ${scratchFile("notes.txt", "notes")} --as ada`);
  await devnet.run(`file create ${scratchFile("log.txt", "log")} --as mia`);
  const rotated = await devnet.attempt("participant rotate --yes --as ada");
  expect(rotated).toMatchObject({ code: 0, err: expect.stringContaining("The old key still decrypts") });
  await replaceValidator();
  // The new validator registers its encryption key a moment after it has joined.
  const rekeyAll = () => devnet.json("file rekey --all --as ada", successor);
  expect(await devnet.run("inbox --as ada", successor)).toContain("file rekey file1");
  expect(await vi.waitFor(rekeyAll, PATIENTLY)).toMatchObject({ fileCount: 2 });
  expect(await devnet.run("file show Vane --as ada", successor)).toMatch(
    /custodians +certifier.*\nkey release +Needs 1 of/,
  );
  expect(await readAs("max", "Vane")).toBe(DESIGN);
  expect(await rekeyAll()).toMatchObject({ rekeyed: 0 });
});

test("F-8 an agent rekeys its participant's files unattended", async () => {
  const policy = scratchFile(
    "mia.yaml",
    `currency: EUR
machines: [mia-printer]
lead-time: 1h
pricing: { per-unit: 1.00, margin: 20%, materials: { PLA: 25.00/kg } }
limits: { per-order: 5.00, per-day: 10.00, open-orders: 1 }`,
  );
  expect(await devnet.run(`production agent ${policy} --until-idle --as mia`, successor)).toContain(
    "Shared the key again",
  );
  expect(await devnet.run("inbox --as mia", successor)).not.toContain("file rekey");
});

test("F-11 a file that is encrypted again keeps its readers, and the node deletes its old bytes", async () => {
  const max = await devnet.actors.as("max");
  const { digest } = await max.require(files, await resolveFile(max, { text: "Vane" }));
  const hasOldBytes = () =>
    readdirSync(successorHome, { recursive: true, encoding: "utf8" }).some((it) =>
      it.includes(bytesToHex(digest)),
    );
  expect(hasOldBytes()).toBe(true);
  expect(await devnet.json("file reencrypt --all --once leak --as ada", successor)).toMatchObject({
    fileCount: 2,
  });
  expect(await readAs("max", "Vane")).toBe(DESIGN);
  await vi.waitUntil(() => sweepSuccessor().then(() => !hasOldBytes()), PATIENTLY);
});

test("F-11 a file that must keep its bytes is reported, and does not stop the others", async () => {
  await devnet.run("design sale create Vane --to ben --price 1 --as ada", successor);
  const { err } = await devnet.attempt("file reencrypt --all --as ada", successor);
  expect(err).toMatch(/1 of 2 files could not be changed.*its design is on offer/s);
});

test("F-10 an owner that cannot open its replaced key gets the file keys from the custodians", async () => {
  const withPassphrase = {
    env: { ...successor.env, TOUCHMARK_PASSPHRASE: "insecure test passphrase, soon forgotten" },
  };
  for (const command of [
    "participant rotate",
    "file rekey --all",
    "participant rotate --insecure-plain-keys",
  ])
    await devnet.run(`${command} --as mia`, withPassphrase);
  expect(await devnet.json("file rekey --all --as mia", successor)).toMatchObject({ rekeyed: 1 });
});
