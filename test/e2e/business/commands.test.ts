/** The commands that read the ledger, on a devnet after the default demo. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { searchDesigns } from "@touchmark/api";
import { Api } from "@touchmark/client";
import { must } from "@touchmark/core";
import { connectToDevnet, runManufacturingDemo } from "@touchmark/devnet";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { realNodeHost } from "../../../packages/cli/test/support/test-io.ts";
import { ByzantineProxy } from "../../support/byzantine-proxy.ts";
import { operatorDevnet, PREPARATION_LOG, scratchFile } from "../../support/devnet.ts";

const devnet = await operatorDevnet("manufacturing");
const { home, url } = devnet;
const genesis = join(home, "genesis.json");
const { accounts } = JSON.parse(readFileSync(join(home, "devnet.json"), "utf8"));

/** Reads the records of all participants. */
const asOperator = {
  env: {
    TOUCHMARK_API_KEY: (await devnet.attempt(`node admin api-key issue commands --home ${home}/node-0`)).out,
  },
};

afterAll(() => devnet.stop());

async function rowsOf(line: string) {
  const { out } = await devnet.attempt(`${line} --json`, asOperator);
  return out.split("\n").flatMap((it) => (it === "" ? [] : [JSON.parse(it)]));
}

/** One command per command group, and text that its output must contain. */
const SMOKE_COMMANDS: readonly (readonly [command: string, expected: string])[] = [
  ["chain status", "finalHeight"],
  ["chain block", "stateRoot"],
  ["chain validators", "MEMBER"],
  ["chain validators", "name"],
  ["chain block 1", "signers"],
  ["chain peers", "No peers connected"],
  ["chain events --from 0.0 --limit 60", "currency.minted"],
  ["key list", "alice"],
  ["chain tx sign - --as alice", "not valid JSON"],
  ["config network list", "devnet-"],
  [`node genesis show ${genesis}`, "Complete. Chain id: devnet-"],
  ["chain proof get EUR", '"chainId":"devnet-'],
  ["participant show bob", "VERIFIED"],
  ["production machine list --status ACTIVE", "MK4"],
  ["certification standard list", "CURRENT"],
  ["certification accreditation list", "certifier"],
  ["certification programme list", "PLA"],
  ["certification certificate list", "PASS"],
  ["production lot list", "PLA"],
  ["design list", "vers1"],
  ["design kit list", "LIVE"],
  ["design licence list", "ACTIVE"],
  ["pay currency show EUR", "decimals"],
  ["trade offer list", "OPEN"],
  ["order list --status SETTLED", "ordr1"],
  ["trade rfq list", "AWARDED"],
  ["trade bid list", "RETURNED"],
  ["production job list", "order"],
  ["unit list --status LIVE", "PASS"],
  ["unit seal list", "ACTIVE"],
  ["governance proposal list", "No proposals found"],
  ["chain op list", "pay.transfer"],
];

test.each(SMOKE_COMMANDS)("%s prints %s", async (command, expected) => {
  const { out, err } = await devnet.attempt(command, asOperator);
  expect(`${out}${err}`).toContain(expected);
});

test.each([
  "production machine",
  "certification standard",
  "production lot",
  "design",
  "design kit",
  "design licence",
  "order",
  "trade rfq",
  "trade bid",
  "production job",
  "unit seal",
])("a listed %s can be shown with a proof", async (noun) => {
  const [{ id }] = await rowsOf(`${noun} list --limit 1`);
  // A design is shown as its newest version.
  const subject = noun === "design" ? { record: { design: id } } : { id };
  expect(await devnet.json(`${noun} show ${id}`, asOperator)).toMatchObject({ ...subject, isProven: true });
});

test("a digital thread prints as a tree", async () => {
  const [{ id }] = await rowsOf("unit list --status LIVE --limit 1");
  const thread = await devnet.attempt(`unit thread ${id} --as cy`);
  expect(thread).toMatchObject({ code: 0, err: "" });
  expect(thread.out).toMatch(/├─ origin\n│ {2}├─ made by mia/);
  expect(thread.out).toContain("unit.paid  owner cy");
  const { events } = await devnet.json<{ events: { kind: string }[] }>(`unit thread ${id} --as cy`);
  // The list's order depends on random ids, and only one of the demo's units has a GTIN.
  expect(events.filter((it) => it.kind !== "unit.gtinAssigned")).toHaveLength(10);
});

test("a node cannot list a genuine unit under another serial number", async () => {
  const proxy = await ByzantineProxy.start(url);
  onTestFinished(() => proxy.stop());
  const list = () => devnet.attempt(`unit list --status LIVE --limit 1 --node ${proxy.url}`, asOperator);
  const honest = await list();
  expect(honest.out).toMatch(/^genuine +unit1/m);
  const attack = proxy.attacks().find((it) => it.name === "GET /v1/units: alter items.0.record.serial");
  expect(await proxy.under(must(attack, "the attack"), list)).toEqual(honest);
});

test("RP-1 the demo's maker has one completed order, one passed inspection and no record as a buyer", async () => {
  const none = { completed: 0, late: 0, disputed: 0, ruledAgainst: 0, passed: 0, failed: 0 };
  expect(await rowsOf("participant reputation mia")).toEqual([
    { side: "maker", ...none, completed: 1, passed: 1 },
    { side: "buyer", ...none },
  ]);
});

test("an installed part appears in the digital thread of its assembly, with its own events", async () => {
  const [part, assembly] = (await rowsOf("unit list --status LIVE")).map((it) => it.id);
  await devnet.run(`unit install ${part} --into ${assembly} --slot arm --as cy`);
  const out = await devnet.run(`unit thread ${assembly} --as cy`);
  expect(out).toMatch(new RegExp(`└─ parts\n   └─ arm: .*${part}  INSTALLED`));
  expect(out).toMatch(/^ {9}└─ .*unit\.installed/m);
  expect(await devnet.json(`unit thread ${assembly}`)).toMatchObject({
    parts: [{ slot: "arm", unit: part, status: "INSTALLED" }],
  });
});

test("a proof file verifies offline, and is rejected if it is altered or from another chain", async () => {
  const verify = (json: object) => {
    const file = scratchFile("eur.proof", JSON.stringify(json));
    return devnet.attempt(`chain proof verify ${file} --trust ${genesis} --node http://127.0.0.1:1`);
  };
  const proof = JSON.parse((await devnet.attempt("chain proof get EUR")).out);
  const { entry } = proof;
  expect(await verify(proof)).toMatchObject({ code: 0, err: "" });
  const altered = { ...entry, value: `${entry.value.slice(0, -2)}c3` };
  expect(await verify({ ...proof, entry: altered })).toMatchObject({ code: 9 });
  expect(await verify({ ...proof, chainId: "devnet-0123456789abcdef" })).toMatchObject({ code: 9 });
});

test("a payment with an idempotency key is made once, however often the command runs", async () => {
  const pay = "chain op pay transfer --as carol --currency EUR --amount 7 --once invoice-7 --to";
  const first = await devnet.json(`${pay} ${accounts.dave}`);
  expect(await devnet.json(`${pay} ${accounts.dave}`)).toEqual({ ...first, isProven: true, isResent: true });
  expect(await devnet.failure(`${pay} ${accounts.alice}`)).toContain("a different request");
});

test.each(["design search hinge", "design show 'Twisted vase'"])(
  "%s needs no key and gives no warning",
  async (line) => {
    expect(await devnet.attempt(line)).toMatchObject({ code: 0, err: "" });
  },
);

test("the default demo on a real node prints one screen, which ends with links to the shop and a passport", () => {
  const output = readFileSync(join(home, PREPARATION_LOG), "utf8");
  expect(output.split("\n").length).toBeLessThan(40);
  expect(output).toMatch(/^Open the shop: (?:.*\n){1,22}The network has stopped/m);
  expect(output).toMatch(/^Open the shop: (http:\/\/localhost:\d+).*Passport +\1\/p\/unit1/ms);
  expect(readFileSync(join(devnet.home, "logs/demo.txt"), "utf8")).toMatch(
    /^RECORDS VERIFIED, .*Verified all \d+ events/ms,
  );
});

test("a second demo adds no duplicates, and keeps the user's changes to its designs", async () => {
  const { api } = await devnet.actors.as("cy");
  const titles = async () => (await api.call(searchDesigns)).items.map((it) => it.title).sort();
  await devnet.run("design reprice 'Long cabinet hinge' --price 9 --as ben");
  await devnet.run("design retire 'Twisted vase' --as noor");
  await expect.poll(titles, { timeout: 60_000 }).not.toContain("Twisted vase");
  const before = await titles();
  await runManufacturingDemo({
    ...connectToDevnet(realNodeHost(), devnet.actors.devnet),
    apis: [new Api({ url, credentials: { apiKey: asOperator.env.TOUCHMARK_API_KEY.trim() } })],
    out: { note: () => undefined, list: () => undefined, thread: () => Promise.resolve() },
  });
  expect(await titles()).toEqual(before);
  expect(await devnet.json("design show 'Long cabinet hinge'")).toMatchObject({ record: { seq: 2 } });
});

describe("a refused payment", () => {
  const refusal = { txid: "", height: 0, atSubmission: [""] };

  beforeAll(async () => {
    const payment = `chain op pay transfer --to ${accounts.bob} --currency EUR --amount 987654321 --as cy`;
    const { out, err } = await devnet.attempt(`${payment} --json`);
    const { txid, height } = JSON.parse(out);
    const { message, advice } = JSON.parse(err);
    const explanation = advice.split("\n").filter((it: string) => !it.includes("safe to sign"));
    Object.assign(refusal, { txid, height, atSubmission: [message, ...explanation] });
  });

  test.for([
    ["its sender", "--as cy", {}],
    ["a node's operator", "", asOperator],
  ] as const)("N-175 chain tx get tells %s who paid whom, and why it failed", async ([, flags, options]) => {
    const out = await devnet.run(`chain tx get ${refusal.txid} ${flags}`.trim(), options);

    expect(out).toMatch(/^sender +cy$/m);
    expect(out).toMatch(/Pay 9876543\.21 EUR to bob/);
    expect(refusal.atSubmission[0]).toMatch(/needs 9876543\.21 EUR/);
    for (const line of refusal.atSubmission) expect(out).toContain(line);
  });

  test("chain block shows its outcome, and its operations to a node's operator", async () => {
    const out = await devnet.run(`chain block ${refusal.height}`, asOperator);

    expect(out).toMatch(new RegExp(`^${refusal.txid} .* failed +INSUFFICIENT_FUNDS +pay\\.transfer$`, "m"));
  });

  test.for(["", "--json", "--csv"])(
    "N-175 a rival learns only the refusal's code from the output %s",
    async (format) => {
      const read = (command: string) => devnet.run(`${command} --as alice ${format}`.trim());

      const block = await read(`chain block ${refusal.height}`);
      const transaction = await read(`chain tx get ${refusal.txid}`);

      expect(block).toContain("INSUFFICIENT_FUNDS");
      expect(block + transaction).not.toMatch(/\bcy\b|\bbob\b|senderKey|acct1|pay\.transfer|9876543|EUR/);
    },
  );
});
