import { describeEntry } from "@touchmark/client/text";
import { Amount, bytesToHex, type Digest, encode, hexToBytes, must, toDigest } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import { loadRoutes } from "@touchmark/services";
import {
  eventDigest,
  eventSalt,
  type LedgerSecret,
  ledgerSecretsFromText,
  registry,
  ZERO_SECRET,
} from "@touchmark/state";
import { parse } from "csv-parse/sync";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CSV_ROUTES, ROUTE_NAMES } from "../../../packages/services/test/api/handlers.ts";
import { type Case, casesOf } from "../../support/access-cases.ts";
import { ANONYMOUS, DESIGN_PRICE, OPERATOR, PAYMENT, World } from "../../support/access-world.ts";
import { operatorDevnet, scratchFile } from "../../support/devnet.ts";
import { addListedBatches, candidatesOf } from "../../support/flood-requests.ts";
import { idOf } from "../../support/ids.ts";

const ROUTES = await loadRoutes();

/** Takes part in the payments demo only. */
const UNRELATED = "dave";
/** Bids 51.50 EUR and loses. */
const RIVAL = "max";

/** After the order, and with the arbiter's fee of a contract on hold. */
const CYS_BALANCE = 1_013_203;
/** Private amounts in cents that the rival may not read either. */
const DEAL_AMOUNTS = {
  "the bids of Mia and Moe, and the order's price": 4_999,
  "the escrow": 16_197,
  "Mia's earnings": 13_485,
  "Mia's balance": 1_043_485,
  "Cy's balance": CYS_BALANCE,
  "Ben's royalty": 699,
  "the price of Ben's design": DESIGN_PRICE,
  "Alice's payment": PAYMENT,
};
const RIVALS_AMOUNTS = {
  "the money that the demo gives to each trader": 30_000,
  "Max's bid": 5_150,
  "the RFQ's price limit": 6_000,
};

const devnet = await operatorDevnet("manufacturing");
const world = new World(devnet);
let cases: ReadonlyMap<string, Case> = new Map();
const crawls = new Map<string, Promise<ReadonlySet<string>>>();

beforeAll(async () => {
  await world.prepare();
  cases = await casesOf(world);
});

afterAll(() => devnet.stop());

/** Every number and string in a response, as text. The value in a state proof is decoded first. */
function leavesOf(json: unknown): readonly string[] {
  if (typeof json !== "object" || json === null) return [`${json}`];
  const { key, value, proof } = json as Readonly<Record<string, unknown>>;
  const isProof = proof !== undefined && typeof key === "string" && typeof value === "string";
  const decoded = isProof ? [describeEntry(must(hexToBytes(key), "a key"), hexToBytes(value))] : [];
  return [...Object.values(json), ...decoded].flatMap(leavesOf);
}

/** Requests every path of every route with the operator's knowledge of ids, and returns all that came back. */
function crawl(caller: string): Promise<ReadonlySet<string>> {
  const run = async () => {
    const found = new Set<string>();
    for (const [route, { path, more, init }] of cases) {
      // The limits in the API's own description are not ledger data.
      if (route === "GET /v1/openapi.json") continue;
      for (const it of [path, ...more]) {
        const { status, json } = await world.get(caller, it, init);
        if (status >= 429) throw new Error(`${it}: ${JSON.stringify(json)}`);
        for (const leaf of leavesOf(json)) found.add(leaf);
      }
    }
    return found;
  };
  const started = crawls.get(caller) ?? run();
  crawls.set(caller, started);
  return started;
}

async function amountsFoundBy(caller: string): Promise<readonly string[]> {
  const found = await crawl(caller);
  return Object.entries({ ...DEAL_AMOUNTS, ...RIVALS_AMOUNTS }).flatMap(([name, it]) =>
    found.has(`${it}`) ? [name] : [],
  );
}

test("the access matrix: every route as anonymous, an unrelated member, a party and the operator", async () => {
  expect([...cases.keys()].sort(), "every route needs a case in access-cases.ts").toEqual(
    ROUTE_NAMES.toSorted(),
  );
  for (const [route, { expected, party, path, evidence, init }] of cases) {
    const cells = [ANONYMOUS, UNRELATED, party, OPERATOR].map(async (caller) => {
      const { status, json } = await world.get(caller, path, init);
      return status === 200 && !JSON.stringify(json).includes(evidence) ? "without" : status;
    });
    expect.soft(await Promise.all(cells), route).toEqual(expected);
  }
});

test("every list route gives each caller the same status and as many rows in CSV as in JSON", async () => {
  for (const template of CSV_ROUTES) {
    const { party, path } = must(cases.get(`GET ${template}`), template);
    for (const caller of [ANONYMOUS, UNRELATED, party, OPERATOR]) {
      const { status, json } = await world.get(caller, path);
      const csv = await world.get(caller, path, { headers: { accept: "text/csv" } });
      expect.soft(csv.status, `${path} as ${caller}`).toBe(status);
      // New blocks lengthen these lists between the two requests.
      if (status !== 200 || ["/v1/blocks", "/v1/activity"].includes(template)) continue;
      const items = Array.isArray(json) ? json : (json as { readonly items: readonly unknown[] }).items;
      expect.soft(parse(csv.json as string).length, `${path} as ${caller}`).toBe(items.length + 1);
    }
  }
});

test("a crawl of every route after the demo finds no price, bid or balance of others", async () => {
  const [anonymous, unrelated, rival, operator] = await Promise.all(
    [ANONYMOUS, UNRELATED, RIVAL, OPERATOR].map(amountsFoundBy),
  );
  expect(operator).toEqual(Object.keys({ ...DEAL_AMOUNTS, ...RIVALS_AMOUNTS }));
  expect({ anonymous, unrelated, rival }).toEqual({
    anonymous: [],
    unrelated: [],
    rival: Object.keys(RIVALS_AMOUNTS),
  });
});

test("L-32 guessing amounts against every digest from the crawl succeeds only with the ledger secret", async () => {
  const texts = [...(await crawl(ANONYMOUS)), ...(await crawl(UNRELATED))];
  const digests = new Set(
    texts.flatMap((it) => (/^(?:[0-9a-f]{64})+$/.test(it) ? (it.match(/.{64}/g) ?? []) : [])),
  );
  const cause = toDigest(must(world.payment, "a payment").txid);
  const [from, to] = ["alice", "bob"].map((it) => idOf("acct", world.account(it)));

  /** The digests that the chain would show if the amount were Alice's payment. */
  const digestsOf = (amount: Amount, secret: LedgerSecret): readonly Digest[] => {
    const chain = { chainId: world.chainId, hasher, secret };
    const event = encode(registry.eventSchema, {
      kind: "pay.transferred",
      currency: "EUR",
      amount,
      from,
      to,
    });
    return [eventDigest(chain, eventSalt(chain, cause, event), event), hasher.sha256(event)];
  };
  const around = (amount: number) => Array.from({ length: 2_000 }, (_, at) => Amount.of(amount - 1_000 + at));
  const amounts = around(PAYMENT);
  const guess = (secret: LedgerSecret) =>
    amounts.filter((amount) => digestsOf(amount, secret).some((it) => digests.has(bytesToHex(it))));

  const secretText = world.file("genesis.secret").trim();
  expect(guess(must(ledgerSecretsFromText(secretText)[0], "the secret"))).toEqual([PAYMENT]);
  expect(guess(ZERO_SECRET)).toEqual([]);
  expect([...(await crawl(OPERATOR))].filter((it) => it.includes(secretText))).toEqual([]);
});

test("the CLI shows a design's offer to its parties only, and explains why an RFQ has no best price", async () => {
  const { design } = world.ordered;
  const [rfq = ""] = await world.list("rfqs");
  const offer = (as: string) => devnet.attempt(`design sale show ${design} --as ${as} --json`);
  expect(await offer("ben")).toMatchObject({ code: 0, out: expect.stringContaining(`${DESIGN_PRICE}`) });
  const denied = await offer(RIVAL);
  expect(denied.out + denied.err).toContain("ACCESS_DENIED");
  expect(await devnet.attempt(`trade rfq best-price ${rfq} --as ${RIVAL}`)).toMatchObject({
    code: 0,
    out: expect.stringContaining("No price"),
  });
});

test("without signing in, only the unencrypted files of a published design can be downloaded", async () => {
  const path = scratchFile("flange.step", "ISO-10303-21; a flange");
  const before = await world.list("files");
  await devnet.run(`design create ${path} --title Flange --policy licensed --price 1 --as ben`);
  await devnet.run(`file create ${devnet.home}/genesis.json --public --as ben`);
  const added = (await world.list("files")).filter((it) => !before.includes(it));
  const answers = await Promise.all(added.map((it) => world.get(ANONYMOUS, `/v1/files/${it}/content`)));
  expect(answers.map((it) => it.status).sort()).toEqual([200, 401, 401]);
  expect(answers.find((it) => it.status === 200)?.json).toContain("Flange");
});

// This test is last, because it adds large records.
test("the flood benchmark has a request for every route, and each POST and list of serial numbers reaches its expensive work", async () => {
  const batches = await addListedBatches(devnet);
  for (const [name, candidates] of await candidatesOf(ROUTES, devnet, world, batches)) {
    const { path, rotation, headers, body, status } = must((await candidates())[0], `a request for ${name}`);
    if (body === undefined && rotation === undefined) continue;
    const response = await fetch(devnet.url + path, {
      headers,
      ...(body && { method: "POST", body: new Uint8Array(body) }),
    });
    expect.soft(response.status, `${name}: ${(await response.text()).slice(0, 200)}`).toBe(status);
  }
});
