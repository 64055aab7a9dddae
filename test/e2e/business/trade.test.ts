/** The trade commands in members mode. The how-to pages cover the usual paths in public mode. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { inProcessDevnet, scratchDirectory, scratchFile } from "../../support/devnet.ts";

const devnet = await inProcessDevnet();
afterAll(() => devnet.stop());

async function create(field: string, line: string): Promise<string | undefined> {
  return (await devnet.json(line))[field];
}

async function free(name: string): Promise<number> {
  return (await devnet.json<{ free: number }>(`pay balance --as ${name}`)).free;
}

async function make(order: string | undefined): Promise<void> {
  await devnet.run(`production job start ${order} --as mia`);
  await devnet.run(`production job finish ${order} --as mia`);
}

beforeAll(async () => {
  const terms = "--title Gear --price 1 --currency EUR --policy licensed";
  await devnet.run(`design create ${scratchFile("gear.step", "gear")} ${terms} --as ada`);
});

test("a mistake or a declined summary moves no money, and the error names the fix", async () => {
  const before = await free("cy");
  const place = "order create Gear --maker max --as cy";
  const terms = scratchFile("terms.yaml", "bond: 5%\nreview-window: 400d\n");
  for (const [flags, expected] of [
    ["", /no open offer.*unit price.*trade rfq create/s],
    [" --price 5 --due 2020-02-01", /2020-02-01 is in the past.*--due/],
    [" --price 5 --due 2090-02-30", /or a date such as/],
    [" --price 1", /The minimum is 1.02 EUR/],
    [" --price 5 --terms inspected", /need an inspector/],
    [` --price 5 --terms ${terms}`, /terms.yaml:2: review-window: 400d is outside/],
    [" --price 5 --inspector max", /maker \(max\) and the inspector \(max\) are not independent/],
    [" --price 5 --bond 5 --arbiter-fee 6", /Raise the bond/],
    [" --price 5 --arbiter-fee 1", /Choose at least 5.00 EUR/],
    [" --price 9999 --quantity 2", /INSUFFICIENT_FUNDS/],
  ] as const)
    expect(await devnet.failure(`${place}${flags}`)).toMatch(expected);
  expect((await devnet.attempt(`${place} --price 5`, { typed: ["n"] })).err).toContain("CANCELLED");
  expect(await devnet.failure("pay transfer 5 ada --as cy")).toContain("arguments: <to> <amount>");
  expect(await free("cy")).toBe(before);
});

test("an order whose output was lost is not placed again", async () => {
  const before = await free("cy");
  const date = new Date(Date.now() + 30 * 86_400_000).toISOString().slice(0, 10);
  const line = `order create Gear --maker max --price 20 --due ${date} --as cy`;
  expect(await devnet.run(`${line} --dry-run`)).toContain(`Due ${date} 23:59:59 UTC`);
  expect((await devnet.attempt(line, { outputError: new Error("broken pipe") })).code).not.toBe(0);
  await devnet.run(line);
  expect(await free("cy")).toBe(before - 2_500);
  await devnet.run("order reject Gear --as max");
  expect(await free("cy")).toBe(before);
});

test("a firm offer with a carrier and seals pays each party what the summary showed", async () => {
  const terms = "--terms sealed --carrier carl";
  const before = await Promise.all(["mia", "ada"].map(free));
  await devnet.run(`trade offer create Gear --price 10 --quantity 2 --firm ${terms} --as mia`);
  const summary = await devnet.run("order create Gear --maker mia --quantity 2 --as cy");
  expect(summary).toMatch(/mia \(maker\) +17.70.*ada \(royalty\) +2.00.*ACCEPTED/s);
  // The order has no licence, so `production job start` must take one.
  await make("Gear");
  expect(await devnet.failure("order ship Gear --as mia")).toContain("touchmark unit seal attach --order");
  await devnet.run("unit seal attach --order Gear --as mia");
  await devnet.run("order ship Gear --as mia");
  expect(await devnet.failure("order receive Gear --as cy")).toContain(
    "carl must run `touchmark order deliver",
  );
  await devnet.run("order deliver Gear --as carl");
  expect(await devnet.failure("order accept Gear --as cy")).toMatch(
    /NOT_YOURS.*not the maker.*but its buyer.*Only mia.*touchmark order receive/s,
  );
  expect(await devnet.attempt("order receive Gear --as cy")).toMatchObject({
    out: expect.stringContaining("SETTLED"),
    err: expect.not.stringContaining("started earlier"),
  });
  const after = await Promise.all(["mia", "ada"].map(free));
  expect(after.map((it, at) => it - (before[at] ?? 0))).toEqual([1_770, 200]);
});

test("a buyer is advised to dispute a tampered seal, and only the parties can read the evidence", async () => {
  const order = await create("order", "order create Gear --maker mia --price 10 --terms sealed --as cy");
  await devnet.run(`order accept ${order} --as mia`);
  await make(order);
  const seal = /seal1\w+/.exec(await devnet.run(`unit seal attach --order ${order} --json --as mia`))?.[0];
  await devnet.run(`order ship ${order} --as mia`);
  const { uid } = JSON.parse(await devnet.run(`unit seal show ${seal} --json --as mia`)).record;
  const chips = readdirSync(join(devnet.home, "chips")).map((it) => join(devnet.home, "chips", it));
  await devnet.run(`unit chip tamper ${chips.find((it) => readFileSync(it, "utf8").includes(uid))}`);
  expect(await devnet.failure(`order receive ${order} --as cy`)).toMatch(/NOT_GENUINE.*dispute create/s);
  await devnet.run(`dispute create ${order} --reason 'The loop was cut' --as cy`);
  const { record, documents } = JSON.parse(await devnet.run(`order show ${order} --json --as arbiter`));
  expect(record).toMatchObject({ status: "DISPUTED", received: [] });
  const out = join(scratchDirectory(), "note.txt");
  await devnet.failure(`file download ${documents[0].file} --out ${out} --as max`);
  expect(existsSync(out)).toBe(false);
  await devnet.run(`file download ${documents[0].file} --out ${out} --as arbiter`);
  expect(readFileSync(out, "utf8")).toMatch(/^The loop was cut\n\nReference: [0-9a-f]{32}\n$/);
  await devnet.run(`dispute rule ${order} --winner buyer --reason Tampered --as arbiter`);
  await devnet.run(`order propose ${order} --settle --as mia`);
  expect(await devnet.failure(`order approve ${order} --as cy`)).toContain(
    "choose the ruling or the proposal",
  );
  expect(await devnet.run(`order approve ${order} --ruling --as cy`)).toMatch(
    /cy \(refund\) +10.00 EUR.*SETTLED/s,
  );
});

test("order show lists the amounts of a ruling, then those of the settlement that replaces it, and not the agreed split", async () => {
  const order = await create("order", "order create Gear --maker mia --price 10 --as cy");
  await devnet.run(`order accept ${order} --as mia`);
  await make(order);
  await devnet.run(`order ship ${order} --as mia`);
  await devnet.run(`order receive ${order} --custody-only --as cy`);
  await devnet.run(`dispute create ${order} --reason Scratched --as cy`);
  const expectShown = async (maker: number, refund: number) => {
    const text = await devnet.run(`order show ${order} --as cy`);
    const makersLines = [...text.matchAll(/to mia \(maker\) +(\S+)/g)].map(([, amount]) => amount);
    expect(makersLines).toEqual([(maker / 100).toFixed(2)]);
    const { payouts } = await devnet.json<{ payouts: { purpose: string; amount: number }[] }>(
      `order show ${order} --as cy`,
    );
    const amountOf = (purpose: string) => payouts.find((it) => it.purpose === purpose)?.amount ?? 0;
    expect([amountOf("maker"), amountOf("refund")]).toEqual([maker, refund]);
  };
  await devnet.run(`dispute rule ${order} --winner maker --refund 20% --reason Scratched --as arbiter`);
  await expectShown(708, 177);
  await devnet.run(`order propose ${order} --refund 40% --as mia`);
  await devnet.run(`order approve ${order} --proposal --as cy`);
  await expectShown(531, 354);
});

test("an order ships only after its inspection, and custody alone does not release the payment", async () => {
  const order = await create("order", "order create Gear --maker mia --price 10 --inspector ivo --as cy");
  await devnet.run(`order accept ${order} --as mia`);
  await make(order);
  expect(await devnet.failure(`order ship ${order} --as mia`)).toContain(
    "ivo must run `touchmark unit inspect",
  );
  await devnet.run(`unit inspect --order ${order} --as ivo`);
  await devnet.run(`order ship ${order} --as mia`);
  expect(await devnet.run(`order receive ${order} --custody-only --as cy`)).toContain("still in escrow");
  expect(await devnet.run(`order receive ${order} --as cy`)).toContain("SETTLED");
});

test("a sealed bid is checked before it is committed, and is not revealed while bidding is open", async () => {
  const rfq = await create(
    "rfq",
    "trade rfq create Gear --max-price 10 --sealed --process fdm --certified DEV-1 --as cy",
  );
  expect(await devnet.failure(`trade bid create ${rfq} --price 9 --as mia`)).toContain(
    "certification to DEV-1",
  );
  await devnet.run(`trade rfq cancel ${rfq} --as cy`);
  await devnet.run("trade rfq create Gear --max-price 10 --sealed --process fdm --as cy");
  expect(await devnet.failure("trade bid create Gear --price 10.01 --as mia")).toContain(
    "Bid at most 10.00 EUR",
  );
  expect(await devnet.failure("trade bid create Gear --price 0.50 --as mia")).toContain("PRICE_TOO_LOW");
  expect(await devnet.failure("trade bid create Gear --price 9 --due 15d --as mia")).toContain(
    "QUOTE_OUT_OF_BOUNDS",
  );
  await devnet.run("trade bid create Gear --price 9 --as mia");
  expect(await devnet.failure("trade bid create Gear --price 8 --as mia")).toContain("cannot be changed");
  expect(await devnet.failure("trade bid reveal Gear --as mia")).toMatch(/^TOO_EARLY: bidding is open until/);
  expect(await devnet.run("trade rfq show Gear --as cy")).toMatch(/mia +Secret +SEALED/);
  expect(await devnet.run("trade rfq show Gear --as max")).toContain("No bids to show.");
  expect(await devnet.run("trade rfq cancel Gear --as cy")).toMatch(/bidders \(1 so far\) +6.00 EUR/);
});

test("a price that rises while the user reads the summary is not paid", async () => {
  await devnet.run(`design create ${scratchFile("cam.step", "cam")} --title Cam --price 1 --as ben`);
  const before = [await free("max"), await free("cy")];
  const commands = [
    "production job start Cam --stock --quantity 2 --as max",
    "order create Cam --maker mia --price 12 --as cy",
  ];
  for (const [at, line] of commands.entries()) {
    const whileAsked = () => devnet.run(`design reprice Cam --price ${at + 5} --as ben`);
    expect((await devnet.attempt(line, { whileAsked })).err, line).toContain("TERMS_CHANGED");
  }
  expect([await free("max"), await free("cy")]).toEqual(before);
});

test("an ambiguous title lists the designer and the royalty of each design", async () => {
  await devnet.run(`design create ${scratchFile("copy.step", "copy")} --title Cam --price 9 --as ada`);
  const error = await devnet.failure("order create Cam --maker mia --price 12 --as cy");
  expect(error).toMatch(/by ada +royalty 9.00 EUR/);
  expect(error).toMatch(/by ben +royalty 6.00 EUR/);
});
