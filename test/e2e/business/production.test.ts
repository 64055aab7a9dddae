/** Runs the production commands on a devnet in members mode. The how-to pages cover their main paths. */
import { copyFileSync, mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EXIT, type RunOptions } from "../../../packages/cli/test/support/test-io.ts";
import { inProcessDevnet, scratchDirectory } from "../../support/devnet.ts";

/** Private, because Mia gets a second machine. */
const devnet = await inProcessDevnet();
const { home } = devnet;
const directory = scratchDirectory();

function path(name: string): string {
  return join(directory, name);
}

/** Returns only the standard output. */
async function run(line: string): Promise<string> {
  const { code, out, err } = await devnet.attempt(line);
  expect(code, `${line}\n${out}${err}`).toBe(EXIT.ok);
  return out;
}

async function errorOf(line: string, options?: RunOptions): Promise<string> {
  const { code, out, err } = await devnet.attempt(line, options);
  expect(code, `${line}\n${out}`).not.toBe(EXIT.ok);
  return `${out}${err}`;
}

async function publish(title: string, flags: string): Promise<void> {
  writeFileSync(path(`${title}.step`), `the model of ${title}`);
  await run(
    `design create ${path(`${title}.step`)} --title ${title} --price 1 --currency EUR ${flags} --as ada`,
  );
}

beforeAll(async () => {
  await Promise.all([
    publish("Hub", "--policy licensed --material PLA=40g..60g --tolerance width=40mm+-0.2mm --step print"),
    publish("Pin", "--policy open"),
  ]);
});

afterAll(() => devnet.stop());

test("an order is made by a machine with its own key, inspected, sealed and received", async () => {
  await run("order create Hub --maker mia --quantity 2 --price 10 --terms inspected --inspector ivo --as cy");
  expect(await errorOf("production job start Hub --as mia")).toContain("touchmark order accept");
  await run("order accept Hub --as mia");
  renameSync(join(home, "keys/mia-printer.json"), path("printer.json"));
  expect(await errorOf("production job start Hub --as mia")).toContain(
    "mia-printer is not in your key store",
  );
  renameSync(path("printer.json"), join(home, "keys/mia-printer.json"));
  expect(await errorOf(`production job start Hub --file ${path("Pin.step")} --as mia`)).toContain(
    "CONTENT_MISMATCH",
  );
  await run("production job create Hub --as mia");
  await run("production job start Hub --as mia-printer --read-as mia");
  expect(await run("production job finish Hub --as mia-printer --read-as mia")).toContain(
    "2 units from 100g of PLA. The job is still open",
  );
  await run("production job close Hub --as mia");

  expect(await errorOf("unit inspect HUB-1 --measure width=40mm --as mia")).toContain("only ivo can inspect");
  expect(await errorOf("unit inspect HUB-1 --measure width=400mm --as ivo", { typed: ["n"] })).toContain(
    "CANCELLED",
  );
  writeFileSync(path("report.txt"), "both are round");
  const { file } = await devnet.json(
    `unit inspect --order Hub --measure width=4cm --report ${path("report.txt")} --as ivo`,
  );
  // The buyer is a reader of the report.
  await run(`file download ${file} --out ${path("copy.txt")} --as cy`);
  expect(await errorOf(`file download ${file} --out ${path("stolen.txt")} --as max`)).not.toBe("");

  expect(await run("unit seal attach --order Hub --as mia")).toContain("inspector must activate");
  expect(await errorOf("unit seal activate HUB-1 --as mia")).toContain("you may not activate");
  await run("unit seal attach HUB-1 --slot lid --as mia");
  await run("unit seal activate --order Hub --as ivo");
  const label = await devnet.labelOf("HUB-1");

  await run("unit seal retire HUB-1 --slot lid --as mia");
  expect(await run("unit seal attach HUB-1 --slot lid --as mia")).toContain("certifier must activate");
  expect(await run("inbox --as mia")).toContain("working seals");
  expect(await run("inbox --as ivo")).not.toContain("Activate the seals");
  expect(await errorOf("unit seal activate HUB-1 --as ivo")).toContain("needs an independent certifier");
  await run(`unit seal activate ${label} --as certifier`);

  expect(await errorOf(`unit verify ${label} --as max`)).toMatch(/^NOT PAID/);
  for (const command of ["unit verify", "unit show", "unit thread"])
    expect(await run(`${command} ${label} --as cy`), command).toMatch(/^RECORDS VERIFIED/);
  expect(await run("unit list --as cy")).toContain("genuine");
  expect(await run("unit seal scan HUB-1 --as cy")).toMatch(/^GENUINE/);
  expect(await errorOf("unit seal scan HUB-1 --slot lid --as cy")).toContain('protects the position "lid"');
  await run("order ship Hub --as mia");
  await run("order receive Hub --as cy");
  expect(await run("unit verify HUB-2 --as mia")).toMatch(/^RECORDS VERIFIED.*design +Hub\nmaker +mia\n/s);
  expect(await run("unit show HUB-2 --as cy")).toMatch(/^owner +cy$/m);
});

const inboxOf = (name: string) => expect.poll(() => run(`inbox --json --as ${name}`));

test("the inbox leads through a bill of process, and the order and the passport name each signer", async () => {
  const steps = "--step print:printer --step anneal=service:oven --step inspect=inspection --step seal=seal";
  await publish("Cam", `--policy open ${steps}`);
  writeFileSync(path("Cam2.step"), "the second model of Cam");
  await run(`design revise Cam ${path("Cam2.step")} --retire-previous --as ada`);
  expect(await run("design show Cam")).toContain("anneal (service: oven)");
  await run("order create Cam --maker mia --price 10 --terms inspected --inspector ivo --as cy");
  for (const it of ["order accept", "production job start", "production job finish"])
    await run(`${it} Cam --as mia`);
  await inboxOf("mia").toContain("unit.performStep");
  await inboxOf("mia").not.toContain("order.attachSeals");
  await inboxOf("ivo").not.toContain("order.inspect");
  await run("service authorise CAM-1 --to max --as mia");
  const unit = await devnet.labelOf("CAM-1");
  await run(`service record ${unit} --work process --summary anneal --as max`);
  await inboxOf("ivo").toContain("order.inspect");
  expect(await run("order show Cam --as cy")).toMatch(/next .*touchmark unit inspect/);
  await run("unit inspect --order Cam --as ivo");
  await inboxOf("mia").toContain("order.attachSeals");
  await run("unit seal attach --order Cam --as mia");
  expect(await run("order show Cam --as ivo")).toMatch(/next .*touchmark unit seal activate/);
  await run("unit seal activate --order Cam --as ivo");
  await inboxOf("mia").toContain("order.ship");
  await run("order ship Cam --as mia");
  const signers =
    /print.*recorded.*MK4.*\n.*anneal.*recorded.*max.*\n.*inspect.*recorded.*ivo.*\n.*seal.*recorded.*mia/;
  const page = await run("order show Cam --as cy");
  expect(page).toMatch(signers);
  expect(page).not.toContain("Process step");
  await run("order receive Cam --as cy");
  expect(await run(`unit show ${unit}`)).toMatch(signers);
});

test("both parties are warned of missing and reordered steps, which a restricted passport hides", async () => {
  await publish("Rod", "--policy open --step print --step cure --step check=inspection");
  await run("order create Rod --maker mia --price 10 --as cy");
  await run("order accept Rod --as mia");
  await run("production job start Rod --passport restricted --as mia");
  await run("production job step Rod cure --as mia");
  await run("production job finish Rod --as mia");
  await run("production machine create GAUGE-9 --model CMM --type instrument --as mia");
  await run("production machine calibrate GAUGE-9 --as auditor");
  await run("unit inspect ROD-1 --as mia");
  await inboxOf("mia").toContain("order.getInspection");
  await inboxOf("mia").not.toContain("order.ship");
  const warnings = /"cure" of ROD-1: recorded out of order.*"check" of ROD-1: not recorded/s;
  expect(await errorOf("order ship Rod --as mia", { typed: ["n"] })).toMatch(warnings);
  await run("unit inspect ROD-1 --defect Cracked --as mia");
  await inboxOf("mia").toContain("unit.replace");
  await run("unit rework ROD-1 --note Welded --as mia");
  await run("unit inspect ROD-1 --as mia");
  await run("order ship Rod --as mia");
  expect(await errorOf("order receive Rod --as cy", { typed: ["n"] })).toMatch(warnings);
  expect(await run(`unit show ${await devnet.labelOf("ROD-1")} --as max`)).not.toContain("cure");
});

test("a job whose result was never printed is not opened twice", async () => {
  const line = "production job start Pin --stock --quantity 2 --as max";
  expect(await errorOf(line, { outputError: new Error("disk full") })).toContain("OUTPUT_FAILED");
  expect((await devnet.attempt(line)).err).toContain("started earlier");
  // With two running jobs, the title would be ambiguous.
  expect(await run("production job finish Pin --as max")).toMatch(/PIN-1 .*PIN-2 /s);
});

test("only a party finds a unit by its serial number", async () => {
  await run("production job start Pin --stock --as mia");
  await run("production job finish Pin --as mia");
  expect(await errorOf("unit verify PIN-1 --as cy")).toContain("NOT_FOUND");
  expect(await errorOf("unit verify PIN-1 --maker max --as max")).toMatch(/^NO SEAL.*^maker +max$/ms);
});

test("a scan that the ledger refuses for the sender is not a result about the item", async () => {
  await run("key create unregistered --insecure-plain-keys");
  const output = await errorOf(`unit seal scan ${await devnet.labelOf("HUB-1")} --as unregistered`);
  expect(output).toContain("UNKNOWN_SENDER");
  expect(output).not.toMatch(/NO SEAL|UNVERIFIED|again|pay/i);
});

test("activating a cloned chip fails, although the ledger records its response", async () => {
  await run(`unit seal create --out ${path("blank")} --as sealer`);
  const chip = join(path("blank"), readdirSync(path("blank"))[0] ?? "");
  mkdirSync(path("clone"));
  copyFileSync(chip, path("clone/chip.json"));
  await run(`unit seal attach PIN-2 --chip ${chip} --as max`);
  const unit = await devnet.labelOf("PIN-2", "max");
  expect(await errorOf(`unit seal activate ${unit} --chip ${path("clone/chip.json")} --as ivo`)).toContain(
    "suspected clone",
  );
  await run(`dispute rule --kind seal ${unit} --finding genuine --as arbiter`);

  // The ruling is about the chip. It does not replace the activation, which confirms that the chip is on this unit.
  expect((await devnet.attempt(`unit seal scan --chip ${chip} --as cy`)).out).toMatch(/^UNVERIFIED/);
  await run(`unit seal activate ${unit} --chip ${chip} --as ivo`);
  expect(await run(`unit seal scan --chip ${chip} --as cy`)).toMatch(/^GENUINE/);
});

test("accepting a machine replaces the key that its previous owner knows", async () => {
  expect(
    await devnet.json("production machine create SLS-1 --model P4 --process sls --as max"),
  ).toMatchObject({
    key: "sls-1",
  });
  await run("production machine transfer SLS-1 --to mia --as max");
  expect(await devnet.json("production machine accept SLS-1 --as mia")).toMatchObject({ key: "sls-1-2" });
  expect(await errorOf("production job start Pin --stock --as mia")).toMatch(/2 machines fit.*SLS-1/s);
});

test("a request that fails its checks stores no document", async () => {
  writeFileSync(path("text.txt"), "a standard");
  expect(
    await errorOf(`certification standard create X-1 --document ${path("text.txt")} --as ben`),
  ).toContain("ROLE_MISSING");
  expect(await errorOf("certification standard create X-1 --audit-max-age 0s --as bureau")).toContain(
    "invalid maximum audit age",
  );
  expect(await run("file list --of ben --as ben")).not.toContain("text/plain");
});
