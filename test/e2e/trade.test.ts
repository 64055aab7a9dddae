/** The trade commands on a devnet in members mode. The how-to pages cover the usual paths in public mode. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RunOptions, TestUser } from "../../packages/cli/test/support/test-io.ts";
import { type RunningDevnet, startMembersDevnet } from "./devnet-process.ts";

const directory = mkdtempSync(join(tmpdir(), "touchmark-trade-"));
const home = join(directory, "net");
const user = new TestUser();
let devnet: RunningDevnet | undefined;

/** Words are separated by spaces, and `_` stands for a space inside a word. */
function attempt(line: string, options: RunOptions = {}) {
  const words = line.split(" ").map((it) => (it.startsWith(directory) ? it : it.replaceAll("_", " ")));
  const env = { TOUCHMARK_HOME: home, TOUCHMARK_NODE: devnet?.url };
  return user.runIn({ env, typed: ["y", "y"], ...options }, ...words);
}

async function run(line: string): Promise<string> {
  const { code, out, err } = await attempt(line);
  expect(code, `${line}\n${err}`).toBe(0);
  return `${err}${out}`;
}

async function failure(line: string): Promise<string> {
  const { code, out, err } = await attempt(line);
  expect(code, `${line}\n${out}`).not.toBe(0);
  return err;
}

async function create(field: string, line: string): Promise<string> {
  return JSON.parse(await run(`${line} --json --yes`))[field];
}

async function free(name: string): Promise<number> {
  return JSON.parse(await run(`pay balance --json --as ${name}`)).free;
}

function file(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

async function make(order: string): Promise<void> {
  await run(`job start ${order} --as mia`);
  await run(`job finish ${order} --as mia`);
}

beforeAll(async () => {
  devnet = await startMembersDevnet(home);
  await run(
    `design publish ${file("gear.step", "gear")} --title Gear --price 1 --currency EUR --policy licensed --as ada`,
  );
});

afterAll(async () => {
  await devnet?.stop();
  await user.stop();
  rmSync(directory, { recursive: true, force: true });
});

test("N-220 a mistake or a declined summary moves no money, and the error names the fix", async () => {
  const before = await free("cy");
  const place = "order place Gear --maker max --as cy";
  const terms = file("terms.yaml", "bond: 5%\nreview-window: 400d\n");
  for (const [flags, expected] of [
    ["", /no open offer.*--price.*rfq publish/s],
    [" --price 1", /The minimum is 1.02 EUR/],
    [" --price 5 --terms inspected", /--inspector/],
    [` --price 5 --terms ${terms}`, /terms.yaml:2: review-window: 400d is outside/],
    [" --price 5 --inspector max", /maker \(max\) and the inspector \(max\) are not independent/],
    [" --price 5 --bond 0.10 --arbiter-fee 1", /Raise --bond/],
    [" --price 9999 --qty 2", /INSUFFICIENT_FUNDS/],
  ] as const)
    expect(await failure(`${place}${flags}`)).toMatch(expected);
  expect((await attempt(`${place} --price 5`, { typed: ["n"] })).err).toContain("CANCELLED");
  expect(await free("cy")).toBe(before);
});

test("N-240 an order whose output was lost is not placed again", async () => {
  const before = await free("cy");
  const line = "order place Gear --maker max --price 20 --as cy";
  expect((await attempt(line, { outputError: new Error("broken pipe") })).code).not.toBe(0);
  await run(line);
  expect(await free("cy")).toBe(before - 2_100);
  await run("order decline Gear --as max");
  expect(await free("cy")).toBe(before);
});

test("N-222 a firm offer with a carrier and seals pays each party what the summary showed", async () => {
  const terms = "--terms sealed --carrier carl --payments 3_to_ben_on_delivery";
  await run(`offer publish Gear --price 10 --qty 2 --firm ${terms} --as mia`);
  const before = await Promise.all(["mia", "ada", "ben"].map(free));
  const summary = await run("order place Gear --maker mia --qty 2 --as cy");
  expect(summary).toMatch(
    /mia \(maker\) +17.70.*ada \(royalty\) +2.00.*ben \(on delivery\) +3.00.*ACCEPTED/s,
  );
  // The order has no licence, so `job start` must take one.
  await make("Gear");
  expect(await failure("order ship Gear --as mia")).toContain("touchmark seal attach --order");
  await run("seal attach --order Gear --as mia");
  await run("order ship Gear --as mia");
  expect(await failure("order receive Gear --as cy")).toContain("carl must run `touchmark order deliver");
  await run("order deliver Gear --as carl");
  expect(await run("order receive Gear --as cy")).toContain("SETTLED");
  const after = await Promise.all(["mia", "ada", "ben"].map(free));
  expect(after.map((it, at) => it - (before[at] ?? 0))).toEqual([1_770, 200, 300]);
});

test("N-222 N-223 a tampered seal stops the payment, and only the parties can read the evidence", async () => {
  const order = await create("order", "order place Gear --maker mia --price 10 --terms sealed --as cy");
  await run(`order accept ${order} --as mia`);
  await make(order);
  const seal = /seal1\w+/.exec(await run(`seal attach --order ${order} --json --as mia`))?.[0];
  await run(`order ship ${order} --as mia`);
  const { uid } = JSON.parse(await run(`seal show ${seal} --json --as mia`)).record;
  const chips = readdirSync(join(home, "chips")).map((it) => join(home, "chips", it));
  await run(`chip tamper ${chips.find((it) => readFileSync(it, "utf8").includes(uid))}`);
  expect(await failure(`order receive ${order} --as cy`)).toContain("NOT_GENUINE");
  await run(`order note ${order} --message The_loop_was_cut --as cy`);
  const { record, documents } = JSON.parse(await run(`order show ${order} --json --as arbiter`));
  expect(record).toMatchObject({ status: "DISPUTED", received: [] });
  const out = join(directory, "note.txt");
  await failure(`file get ${documents[0].file} --out ${out} --as max`);
  expect(existsSync(out)).toBe(false);
  await run(`file get ${documents[0].file} --out ${out} --as arbiter`);
  expect(readFileSync(out, "utf8")).toMatch(/^The loop was cut\n\nReference: [0-9a-f]{32}\n$/);
  await run(`order rule ${order} --winner buyer --reason Tampered --as arbiter`);
  await run(`order propose ${order} --settle --as mia`);
  expect(await failure(`order approve ${order} --as cy`)).toContain("--ruling or --proposal");
  expect(await run(`order approve ${order} --ruling --as cy`)).toMatch(/cy \(refund\) +10.00 EUR.*SETTLED/s);
});

test("N-222 custody alone is not accepted when it would release the payment", async () => {
  const order = await create("order", "order place Gear --maker mia --price 10 --inspector ivo --as cy");
  await run(`order accept ${order} --as mia`);
  await make(order);
  expect(await failure(`order ship ${order} --as mia`)).toContain("ivo must run `touchmark unit inspect");
  await run(`unit inspect --order ${order} --as ivo`);
  await run(`order ship ${order} --as mia`);
  expect(await failure(`order receive ${order} --custody-only --as cy`)).toContain("RELEASES_PAYMENT");
  expect(await run(`order receive ${order} --as cy`)).toContain("SETTLED");
});

test("N-224 a sealed bid is checked before it is committed, and is not revealed while bidding is open", async () => {
  const rfq = await create(
    "rfq",
    "rfq publish Gear --max-price 10 --sealed --process fdm --certified DEV-1 --as cy",
  );
  expect(await failure(`rfq bid ${rfq} --price 9 --as mia`)).toContain("certification to DEV-1");
  await run(`rfq cancel ${rfq} --as cy`);
  await run("rfq publish Gear --max-price 10 --sealed --process fdm --as cy");
  expect(await failure("rfq bid Gear --price 10.01 --as mia")).toContain("Bid at most 10.00 EUR");
  expect(await failure("rfq bid Gear --price 0.50 --as mia")).toContain("PRICE_TOO_LOW");
  expect(await failure("rfq bid Gear --price 9 --due 15d --as mia")).toContain("QUOTE_OUT_OF_BOUNDS");
  await run("rfq bid Gear --price 9 --as mia");
  expect(await failure("rfq bid Gear --price 8 --as mia")).toContain("cannot be changed");
  expect(await failure("rfq reveal Gear --as mia")).toMatch(/^TOO_EARLY: bidding is open until/);
  expect(await run("rfq show Gear --as cy")).toMatch(/mia +sealed/);
  expect(await run("rfq show Gear --as max")).toContain("No bids to show.");
  expect(await run("rfq cancel Gear --as cy")).toMatch(/bidders \(1 so far\) +1.00 EUR/);
});

test("holds, redemptions and minting move decimal amounts", async () => {
  const before = await free("ben");
  const hold = await create("hold", "pay hold ben 5 --releaser ivo --as cy");
  await run(`pay release ${hold} 1.25 --as ivo`);
  expect(await run(`pay show ${hold} --as ben`)).toContain("3.75 EUR");
  await run(`pay void ${hold} --as ben`);
  const redemption = await create("hold", "pay redeem 2 EUR --to IBAN --as ben");
  expect(await run(`pay show ${redemption} --as bank`)).toContain("file1");
  await run(`currency honour ${redemption} --as bank`);
  await run(`currency attest 90000000 --report ${file("reserves.txt", "audited")} --as attestor`);
  await run("currency mint ben 0.05 --as bank");
  await run(`currency freeze ben --legal-order ${file("order.txt", "frozen")} --as bank`);
  expect(await failure("pay transfer cy 1 --as ben")).toContain("FROZEN");
  await run("currency unfreeze ben --as bank");
  expect(await free("ben")).toBe(before + 125 - 200 + 5);
});

test("N-242 a price that rises while the user reads the summary is not paid", async () => {
  await run(`design publish ${file("cam.step", "cam")} --title Cam --price 1 --as ben`);
  const before = [await free("max"), await free("cy")];
  const commands = [
    "job start Cam --stock --qty 2 --as max",
    "order place Cam --maker mia --price 12 --as cy",
  ];
  for (const [at, line] of commands.entries()) {
    const whileAsked = () => run(`design reprice Cam --price ${at + 5} --as ben`);
    expect((await attempt(line, { whileAsked })).err, line).toContain("TERMS_CHANGED");
  }
  expect([await free("max"), await free("cy")]).toEqual(before);
});

test("N-243 an ambiguous title lists the designer and the royalty of each design", async () => {
  await run(`design publish ${file("copy.step", "copy")} --title Cam --price 9 --as ada`);
  const error = await failure("order place Cam --maker mia --price 12 --as cy");
  expect(error).toMatch(/by ada +royalty 9.00 EUR/);
  expect(error).toMatch(/by ben +royalty 6.00 EUR/);
});
