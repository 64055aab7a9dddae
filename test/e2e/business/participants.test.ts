import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSenderStorage } from "@touchmark/client";
import { LEDGER_VERSION } from "@touchmark/state";
import { afterAll, expect, test } from "vitest";
import { EXIT } from "../../../packages/cli/test/support/test-io.ts";
import { inProcessDevnet, scratchDirectory } from "../../support/devnet.ts";

/** The how-to pages cover the usual paths. These tests change parameters. */
const devnet = await inProcessDevnet();
const directory = scratchDirectory();

afterAll(() => devnet.stop());

/** `@name` is a file in the test's directory. */
function run(line: string) {
  return devnet.attempt(line.replaceAll(" @", ` ${directory}/`));
}

/** Runs a command that must succeed, and returns its JSON output. */
async function ok(line: string) {
  const { code, out, err } = await run(`${line} --json`);
  expect(code, `${line}\n${err}`).toBe(EXIT.ok);
  return JSON.parse(out);
}

async function errorOf(line: string): Promise<string> {
  const { err } = await run(`${line} --json`);
  return JSON.parse(err.trimEnd().split("\n").at(-1) || "{}").error;
}

function save(name: string, json: unknown): string {
  writeFileSync(join(directory, name), JSON.stringify(json));
  return `@${name}`;
}

async function admit(name: string): Promise<string> {
  const file = save(name, await ok(`participant request --name ${name} --country DE`));
  return (await ok(`participant approve ${file} --as registrar`)).participant;
}

test("an altered request registers nothing, and the original registers once", async () => {
  const request = await ok("participant request --name Erik --country se --legal-id 556-1");
  const other = await ok("participant request --name Eve --country SE");
  const approve = (changes: object) =>
    errorOf(`participant approve ${save("altered", { ...request, ...changes })} --as registrar`);
  for (const changes of [
    { name: "Eric" },
    { country: "NO" },
    { key: other.key },
    { legalDigest: other.legalDigest },
  ])
    expect(await approve(changes)).toBe("POSSESSION_UNPROVEN");
  expect(await approve({ legalId: "556-2" })).toBe("DIGEST_MISMATCH");
  expect(await approve({ chainId: "devnet-0000000000000000" })).toBe("WRONG_CHAIN");
  const file = save("erik", request);
  expect(await errorOf(`participant approve ${file} --as ada`)).toBe("ROLE_MISSING");
  expect(await errorOf(`participant approve ${file} --role arbiter --as registrar`)).toBe(
    "ROLE_NOT_GRANTABLE",
  );
  expect(await errorOf(`participant recover ${file} --as registrar`)).toBe("USAGE");
  await ok(`participant approve ${file} --role maker --role designer --as registrar`);
  expect(await ok("participant show Erik")).toMatchObject({
    status: "VERIFIED",
    country: "SE",
    roles: [{ role: "maker" }, { role: "designer" }],
  });
  expect(await approve({})).toBe("KEY_USED");
});

test("spelling variants of a register number are one legal entity, and an existing name is not approved", async () => {
  const first = await ok("participant request --name Mia --key other-mia --country DE --legal-id hrb-77");
  const second = await ok("participant request --name Mila --country DE --legal-id HRB77");
  expect(first.legalDigest).toBe(second.legalDigest);
  expect(await errorOf(`participant approve ${save("mia", first)} --as registrar`)).toBe("DUPLICATE");
});

test("a newcomer gets money, and keeps it after a cancelled and a completed key rotation", async () => {
  await admit("finn");
  await ok("devnet fund finn 12.50");
  const before = await ok("participant show finn");
  const cancelled = await devnet.attempt("participant rotate --as finn", { typed: ["n"] });
  expect(cancelled.err).toContain("CANCELLED");
  expect((await ok("key show finn")).publicKey).toBe(before.key);
  const { publicKey, oldKey } = await ok("participant rotate --as finn");
  expect(await ok("participant show finn")).toMatchObject({ id: before.id, key: publicKey });
  expect((await ok(`key show ${oldKey}`)).publicKey).toBe(before.key);
  expect(await errorOf("pay transfer bob 12.51 EUR --as finn")).toBe("INSUFFICIENT_FUNDS");
  await ok("pay transfer bob 12.50 EUR --as finn");
});

test("a session and a delegate act only within their scope, and not after it is revoked", async () => {
  expect(await errorOf("participant session create admin --allow participant.rotate --as cy")).toBe(
    "NOT_PERMITTED",
  );
  await ok("participant session create till --allow pay --limit 5EUR --read --as cy");
  await ok("pay transfer bob 5 EUR --as till");
  expect(await errorOf("pay transfer bob 1 EUR --as till")).toBe("SPENDING_LIMIT");
  await ok("participant session revoke till --as cy");
  expect((await run("pay transfer bob 1 EUR --as till")).code).not.toBe(EXIT.ok);
  await ok("participant delegation create carol --allow pay.transfer --limit 3EUR --as cy");
  await ok("participant delegation accept cy --as carol");
  await ok("pay transfer bob 2 EUR --as carol --for cy");
  expect(await ok("participant delegation show cy --as carol")).toMatchObject({
    status: "ACCEPTED",
    record: { limits: [{ currency: "EUR", left: 100 }] },
  });
  await ok("participant delegation revoke cy --as carol");
  expect(await errorOf("pay transfer bob 1 EUR --as carol --for cy")).toBe("NOT_DELEGATED");
});

test("a credential's document is readable by its subject only, and the issuer can revoke it", async () => {
  const { credential, file } = await ok(
    `participant credential create mia ${save("vat.txt", "VAT 1")} --type VAT --as registrar`,
  );
  await ok(`file download ${file} --out @copy.txt --as mia`);
  expect(readFileSync(join(directory, "copy.txt"), "utf8")).toBe('"VAT 1"');
  expect((await run(`file download ${file} --out @stolen.txt --as max`)).code).not.toBe(EXIT.ok);
  await ok(`participant credential revoke ${credential} --as registrar`);
  expect((await run(`participant credential show ${credential} --as mia`)).out).toContain("REVOKED");
});

test("a raised quota takes effect, and an invalid proposal is refused", async () => {
  expect(
    await ok(
      "governance proposal create set-limits dave --state-mib 2048 --work 50000 --wait --as operator-0",
    ),
  ).toMatchObject({
    action:
      "Give dave the standard daily budget, a state quota of 2048 MiB, a rate quota of 50000 units and the standard record limit",
  });
  expect(await ok("governance proposal create set fundBps 200 --as operator-0")).toMatchObject({
    action: "Set fundBps to 200",
  });
  expect(
    await ok(
      `governance proposal create activate-version ${LEDGER_VERSION + 1} --in 300d --digest ${"5e".repeat(32)} --allow-unsupported --as operator-0`,
    ),
  ).toMatchObject({
    action: expect.stringMatching(`^Activate ledger version ${LEDGER_VERSION + 1} at \\d{4}-`),
  });
  expect(await ok("participant limits --as dave")).toMatchObject({
    stateQuotaBytes: 2 * 2 ** 30,
    quotaOps: 50_000,
    openObjectsMax: 10_000,
  });
  expect(await errorOf("governance proposal create set holdMax 1s --as operator-0")).toBe("USAGE");
  expect(await errorOf("governance proposal create set fastPeriods 0 --as operator-0")).toBe(
    "PARAMETER_NOT_SETTABLE",
  );
  expect(await errorOf("governance proposal create set holdMax 9d --as ada")).toBe("NOT_A_VALIDATOR");
  // L-52: no test on this chain has hit a bug in a timer.
  expect(await devnet.run("governance timer list --as ada")).toContain("No timers are parked.");
  for (const form of ["retry-timers", "refund-timer 1"])
    expect(await errorOf(`governance proposal create ${form} --as operator-0`)).toBe("NOT_FOUND");
});

test("a misleading name is not registered, and a name in another alphabet is shown with its id", async () => {
  for (const name of ["mi\u0430", "x\u001b[31m", "mi\u200ba", "acct150km5uaz"])
    expect(await errorOf(`participant request --name ${name} --country DE --key spare`), name).toBe("USAGE");
  const cyrillic = "\u0441\u0443";
  const file = save(
    "cyrillic",
    await ok(`participant request --name ${cyrillic} --country BG --key cyrillic`),
  );
  await ok(`participant approve ${file} --as registrar`);
  expect((await run(`pay transfer ${cyrillic} 1 EUR --as ada`)).err).toContain(
    `Transfer to ${cyrillic} (acct1`,
  );
});

test("a machine reads its own storage budget, but not that of its owner's key", async () => {
  const [printer, mia] = [await devnet.actors.as("mia-printer"), await devnet.actors.as("mia")];
  const read = async (of: typeof mia) =>
    readSenderStorage(printer, { sender: await of.publicKey(), ops: [] });
  expect([await read(printer), await read(mia)]).toMatchObject([{ waitSeconds: 0 }, undefined]);
});
