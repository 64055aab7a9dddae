/** Checks the demo's units on a devnet in members mode, through an honest node and through a lying one. */

import { copyFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Api, type Fetch, proveSeal } from "@touchmark/client";
import {
  exportPassport,
  LightClient,
  NodePassportSource,
  PassportProof,
  readPassport,
  readThread,
  verifyAuthenticity,
} from "@touchmark/client/light";
import { ChipFile, nodeFetch } from "@touchmark/client/native";
import { type IdKind, idFromText, isRejection, must, toJson } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { registry, SINGLETON_KEY, secretRotations } from "@touchmark/state";
import { resolveParticipant, TaskClient } from "@touchmark/tasks";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { ByzantineProxy } from "../../support/byzantine-proxy.ts";
import { scratchDirectory, stoppedDevnet } from "../../support/devnet.ts";
import { startSuccessorNode } from "../../support/successor-node.ts";
import { listAt, objectAt } from "../../support/unknown-values.ts";

/** The documented exit codes. */
const EXIT = { ok: 0, unproven: 9, notGenuine: 11 };
/** Longer than a devnet's trust period. */
const ELEVEN_YEARS_MS = 11 * 365 * 86_400_000;

function parseId<Kind extends IdKind>(kind: Kind, text: string) {
  const id = idFromText(kind, text);
  return must(isRejection(id) ? undefined : id, `the id ${text}`);
}

interface Hinge {
  readonly unit: string;
  readonly seal: string;
  readonly chip: string;
}

const devnet = await stoppedDevnet("manufacturing", "members");
const { home, url } = devnet;
const proxy = await ByzantineProxy.start(url);
const user = new TestUser();
const genesis = join(home, "genesis.json");
const buyer = "cy";
let hinges: readonly Hinge[] = [];

/** Runs a command as the buyer of the hinges. */
function asBuyer(node: string, ...argv: readonly string[]) {
  return user.run("--home", home, "--node", node, ...argv, "--as", buyer);
}

/** Runs a command with the genesis and no keys. */
function anonymously(node: string, ...argv: readonly string[]) {
  return user.run("--trust", genesis, "--node", node, ...argv);
}

function prove(node: string, { chip, seal }: Hinge, ...flags: readonly string[]) {
  return asBuyer(node, "unit", "seal", "scan", seal, "--chip", chip, ...flags);
}

function rowsOf({ out }: { readonly out: string }) {
  return out.split("\n").flatMap((it) => (it === "" ? [] : [JSON.parse(it)]));
}

function copyOf(original: Hinge): Hinge {
  const chip = `${original.chip}.copy`;
  copyFileSync(original.chip, chip);
  return { ...original, chip };
}

function connect(node: string, options: { readonly fetch?: Fetch; readonly now?: () => number } = {}) {
  const api = new Api({ url: node, fetch: options.fetch ?? nodeFetch });
  const crypto = { hasher: nativeHasher, verifier: nativeVerifier };
  return { api, light: new LightClient(api, devnet.actors.trusted, { ...crypto, now: options.now }) };
}

beforeAll(async () => {
  // L-59: the demo's events use the old ledger secret, and those of the tests use the new one.
  await devnet.run(`node secret rotate --home ${join(home, "node-0")}`);
  await devnet.start();
  const rotations = async () => (await connect(url).light.read(secretRotations, SINGLETON_KEY)).value;
  await vi.waitUntil(rotations, { timeout: 120_000, interval: 200 });
  const seals = rowsOf(await asBuyer(url, "unit", "seal", "list", "--json"));
  hinges = readdirSync(join(home, "chips"))
    .filter((it) => it.startsWith("demo-"))
    .map((file) => {
      const chip = join(home, "chips", file);
      const { uid } = JSON.parse(readFileSync(chip, "utf8"));
      const { id: seal, unit } = seals.find((it) => it.uid === uid);
      return { unit, seal, chip };
    });
});

afterAll(async () => {
  await proxy.stop();
  await devnet.stop();
  await user.stop();
});

const hinge = (index: number) => must(hinges[index], "a hinge");

test("anyone can verify a unit and its digital thread without a key, and sees no owner", async () => {
  const { unit, seal } = hinge(0);
  for (const command of [
    `unit verify ${unit}`,
    `unit verify ${seal}`,
    `unit show ${unit}`,
    `unit thread ${unit}`,
    `unit seal show ${seal}`,
  ]) {
    const { code, out } = await anonymously(url, ...command.split(" "));
    expect({ command, code, out }).toEqual({
      command,
      code: EXIT.ok,
      out: expect.stringMatching(/^RECORDS VERIFIED/),
    });
    expect(out).not.toMatch(/owner|Cy /);
  }
  expect((await asBuyer(url, "unit", "thread", unit)).out).toContain("unit.paid  owner cy");
  const untrusted = await user.run("--node", url, "unit", "verify", unit);
  expect(untrusted).toMatchObject({ code: EXIT.notGenuine, out: expect.stringMatching(/^UNVERIFIED/) });
  expect(untrusted.err).toContain("--trust");
});

/** Runs commands in a new home, which has the genesis and has verified nothing. */
function newHome() {
  const flags = ["--home", scratchDirectory(), "--trust", genesis];
  return (node: string, line: string) => user.run(...flags, "--node", node, ...line.split(" "));
}

test("N-157 a retired key cannot make a unit genuine after a read, a checkpoint or a witness", async () => {
  const honest = await startSuccessorNode(home, url, devnet.actors.trusted.chainId);
  const verify = `unit verify ${hinge(0).unit}`;
  const [{ fingerprint }] = rowsOf(await newHome()(honest, "config network trust --own-node --json"));
  expect((await newHome()(url, `config network trust ${fingerprint}`)).code).toBe(EXIT.unproven);
  for (const first of [
    verify,
    `config network trust ${fingerprint}`,
    `config network add mint --witness ${honest}`,
  ]) {
    const run = newHome();
    expect(await run(honest, first), first).toMatchObject({ code: EXIT.ok });
    expect(await run(url, verify), first).toMatchObject({
      code: EXIT.notGenuine,
      out: expect.stringMatching(/^UNVERIFIED.*since been replaced/s),
    });
  }
});

test("N-163 a proof file of a retired validator verifies only once the network has a witness", async () => {
  const file = join(scratchDirectory(), "currency.proof");
  writeFileSync(file, (await newHome()(url, "chain proof get EUR")).out);

  const successor = await startSuccessorNode(home, url, devnet.actors.trusted.chainId);
  const run = newHome();
  await run(successor, "config network trust --own-node");
  expect(await run(successor, `chain proof verify ${file}`)).toMatchObject({
    code: EXIT.unproven,
    err: expect.stringMatching(/has no witnesses.*--witness URL/s),
  });

  await run(successor, `config network add mint --witness ${successor}`);
  expect(await run(successor, `chain proof verify ${file}`)).toMatchObject({
    code: EXIT.ok,
    out: expect.stringContaining("the entry exists"),
  });
});

test("N-157 after the trust period, nothing verifies until the user enters a fingerprint", async () => {
  const [run, file] = [newHome(), join(scratchDirectory(), "currency.proof")];
  writeFileSync(file, (await run(url, "chain proof get EUR")).out);
  const [{ fingerprint }] = rowsOf(await run(url, "config network trust --json"));
  const clock = vi.spyOn(Date, "now").mockReturnValue(Date.now() + ELEVEN_YEARS_MS);
  onTestFinished(() => clock.mockRestore());
  for (const client of [run, newHome()])
    expect(await client(url, `unit verify ${hinge(0).unit}`)).toMatchObject({
      code: EXIT.notGenuine,
      out: expect.stringMatching(/^UNVERIFIED.*has expired/s),
      err: expect.stringContaining("touchmark config network trust"),
    });
  for (const line of ["config network trust", `chain proof verify ${file}`])
    expect(await run(url, line)).toMatchObject({
      code: EXIT.unproven,
      out: expect.not.stringContaining(fingerprint),
      err: expect.stringContaining("TRUST_EXPIRED"),
    });
  expect((await run(url, `config network trust ${fingerprint}`)).code).toBe(EXIT.ok);
  expect(rowsOf(await run(url, `chain proof verify ${file} --json`))).toMatchObject([
    { asOf: expect.any(String) },
  ]);
});

test("another chip does not pass for a genuine seal, whatever the node says about the proof", async () => {
  const fake = { ...hinge(2), chip: hinge(0).chip };
  expect(await prove(url, fake)).toMatchObject({
    code: EXIT.notGenuine,
    out: expect.stringMatching(/^UNVERIFIED.*PROOF_INVALID/s),
  });
  // The replays then claim the success of the real chip's proof.
  proxy.forget();
  expect((await prove(proxy.url, hinge(2))).code).toBe(EXIT.ok);
  await prove(proxy.url, fake);
  const attacks = proxy.attacks().filter(({ name }) => /: (replay|omit the response|say ok)/.test(name));
  expect(attacks.map((it) => it.name)).toContain("POST /v1/transactions: say ok in status");
  for (const attack of attacks) {
    const argv = [
      "--home",
      home,
      "--node",
      proxy.url,
      "unit",
      "seal",
      "scan",
      fake.seal,
      "--chip",
      fake.chip,
      "--as",
      buyer,
    ];
    const { code, out } = await proxy.under(attack, (interrupted) => user.runIn({ interrupted }, ...argv), 2);
    expect(code, attack.name).not.toBe(EXIT.ok);
    expect(out, attack.name).not.toMatch(/GENUINE|RECORDS VERIFIED/);
  }
});

test("repeating a proof with an idempotency key does not show that the chip is present", async () => {
  const { api, light } = connect(url);
  const { height, blockHash: block } = (await light.readHead()).header;
  const by = await resolveParticipant(new TaskClient({ apis: [api], trusted: light.trusted }), buyer);
  const challenge = {
    seal: parseId("seal", hinge(2).seal),
    height,
    block,
    by,
    purpose: { kind: "check" },
  } as const;
  const proof = await proveSeal(light.trusted.chainId, await ChipFile.open(hinge(2).chip), challenge);
  const { kind: _, ...fields } = objectAt(toJson(registry.operationSchema, proof));
  const pairs = Object.entries(fields).map(
    ([name, it]) => `--${name}=${typeof it === "string" ? it : JSON.stringify(it)}`,
  );
  const submit = () => asBuyer(url, "chain", "op", "seal", "prove", ...pairs, "--once", "scan");
  expect(await submit()).toMatchObject({ code: EXIT.ok, out: expect.stringMatching(/^GENUINE/) });
  expect(await submit()).toMatchObject({ code: EXIT.notGenuine, out: expect.stringMatching(/^UNVERIFIED/) });
});

test("no altered, omitted or replayed response changes a verified digital thread", async () => {
  const unit = parseId("unit", hinge(0).unit);
  const read = async () => {
    const { api, light } = connect(proxy.url);
    const { height: _, ...thread } = await readThread(api, light, unit);
    return thread;
  };
  proxy.forget();
  const before = await read();
  expect((await prove(url, hinge(0))).code).toBe(EXIT.ok);
  const honest = await read();
  expect(honest.items).toHaveLength(before.items.length + 1);
  let rejected = 0;
  for (const attack of proxy.attacks()) {
    const thread = await proxy.under(attack, read).catch(() => void rejected++);
    if (thread !== undefined) expect(thread, attack.name).toEqual(honest);
  }
  expect(rejected).toBeGreaterThan(50);
});

test("L-59 a digital thread verifies across a rotation of the ledger secret", async () => {
  const threadOf = ({ api, light } = connect(url)) => readThread(api, light, parseId("unit", hinge(0).unit));
  const before = await threadOf();
  expect((await prove(url, hinge(0))).code).toBe(EXIT.ok);
  const { items } = await threadOf();
  expect(items.slice(0, before.items.length)).toEqual(before.items);
  expect(items.length).toBeGreaterThan(before.items.length);
});

test("no altered, omitted or replayed record changes a verified passport", async () => {
  const subject = { seal: parseId("seal", hinge(0).seal) };
  const honest = new Api({ url });
  const read = async () => {
    const { api, light } = connect(proxy.url);
    // The proxy passes only JSON.
    api.fileContent = (...args) => honest.fileContent(...args);
    const { authenticity, product } = await readPassport(new NodePassportSource(api, light), subject);
    return { result: authenticity.result, product };
  };
  proxy.forget();
  const expected = await read();
  expect(expected).toMatchObject({
    result: "genuine",
    product: { lineage: [{ metadata: { title: "Cabinet hinge" } }], inspections: [{ verdict: "PASS" }] },
  });
  expect(expected.product?.timeline.at(-1)).toMatchObject({ kind: "seal.proven", fields: undefined });
  const attacks = proxy
    .attacks()
    .filter(({ name }) => /: (alter value|omit value|omit items\.0|omit the response)$/.test(name));
  expect(attacks.length).toBeGreaterThan(40);
  for (const attack of attacks)
    expect(await proxy.under(attack, read), attack.name).toEqual({
      result: "unverified",
      product: undefined,
    });
});

test("a passport proof verifies offline, unless something in it is changed, missing or older", async () => {
  const { api, light } = connect(url);
  const subject = { unit: parseId("unit", hinge(0).unit) };
  const native = { hasher: nativeHasher, verifier: nativeVerifier };
  const save = async () => objectAt(await exportPassport(api, light.trusted, subject, native));
  const old = await save();
  expect((await prove(url, hinge(0))).code).toBe(EXIT.ok);
  const file = await save();
  const read = async (json: unknown) => readPassport(new PassportProof(light.trusted, json, native), subject);
  const online = await readPassport(new NodePassportSource(api, light), subject);
  expect(await read(file)).toMatchObject({ authenticity: { result: "genuine" }, product: online.product });

  const header = objectAt(file, "header");
  const entries = listAt(file, "entries");
  const thread = listAt(file, "thread");
  const entry = objectAt(entries[0]);
  const oldFinality = objectAt(old, "header", "last", "finality");
  const forgeries = {
    "an altered entry": { entries: entries.with(0, { ...entry, value: `${entry["value"]}00` }) },
    "a missing entry": { entries: entries.slice(0, -1) },
    "a missing event": { thread: thread.slice(0, -1) },
    "an extra event": { thread: [...thread, thread.at(-1)] },
    "old entries under a new date": { entries: listAt(old, "entries"), thread: listAt(old, "thread") },
    "entries from after the last head": { header: objectAt(old, "header") },
    "an entry in place of the head": { header: { ...header, first: entry } },
    "another block's certificate": {
      header: { ...header, last: { ...objectAt(header, "last"), finality: oldFinality } },
    },
  };
  for (const [name, change] of Object.entries(forgeries)) {
    const failure = await read({ ...file, ...change }).then(
      (it) => it.failure,
      (error: unknown) => error,
    );
    expect(failure, name).toMatchObject({ code: "UNPROVEN" });
  }
});

test("once a copied chip is proved, every command reports a suspected clone first", async () => {
  const original = hinge(0);
  const { unit, seal } = original;
  const copy = copyOf(original);
  const [first] = rowsOf(await prove(url, original, "--json"));
  expect(first).toMatchObject({ authenticity: { result: "genuine", isPresent: true } });
  const alarm = expect.stringMatching(/^SUSPECTED CLONE\n/);
  expect(await prove(url, copy)).toMatchObject({ code: EXIT.notGenuine, out: alarm });
  expect(await prove(url, original)).toMatchObject({ code: EXIT.notGenuine, out: alarm });
  expect(await anonymously(url, "unit", "verify", unit)).toMatchObject({ code: EXIT.notGenuine, out: alarm });
  for (const command of [
    `unit verify ${seal}`,
    `unit show ${unit}`,
    `unit thread ${unit}`,
    `unit seal show ${seal}`,
  ]) {
    expect((await asBuyer(url, ...command.split(" "))).out, command).toEqual(alarm);
    const { out } = await asBuyer(url, ...command.split(" "), "--json");
    expect(out, command).toMatch(/^\{"authenticity":\{"result":"suspected clone"/);
  }
  expect((await asBuyer(url, "unit", "list")).out).toMatch(
    new RegExp(`^suspected clone +${unit.slice(0, 13)}`, "m"),
  );
  expect((await asBuyer(url, "unit", "seal", "list")).out).toMatch(
    new RegExp(`^suspected clone +${seal.slice(0, 13)}`, "m"),
  );
});

test("no altered, omitted or replayed response makes a cloned seal genuine", async () => {
  const original = hinge(1);
  const [unit, seal] = [parseId("unit", original.unit), parseId("seal", original.seal)];
  const resultOf = async () => (await verifyAuthenticity(connect(proxy.url).light, { unit })).result;
  const copy = copyOf(original);
  // Record the responses from before the clone is known, so that the attacks can replay them.
  expect((await prove(url, original)).code).toBe(EXIT.ok);
  proxy.forget();
  expect(await resultOf()).toBe("genuine");
  const cache = new Map<string, Response>();
  const replay: Fetch = async (address, init) => {
    const response = cache.get(address) ?? (await fetch(address, init));
    cache.set(address, response);
    return response.clone();
  };
  expect((await verifyAuthenticity(connect(url, { fetch: replay }).light, { seal })).result).toBe("genuine");

  const { height } = rowsOf(await prove(url, copy, "--json"))[0].authenticity;
  const results = new Set<string>();
  for (const attack of proxy.attacks()) results.add(await proxy.under(attack, resultOf));
  expect([...results].sort()).toEqual(["suspected clone", "unverified"]);

  // A node that replays the whole earlier state fails against the height of the proof, and against the clock.
  const challenge = { kind: "executed", height } as const;
  const afterProof = await verifyAuthenticity(connect(url, { fetch: replay }).light, { seal, challenge });
  const later = connect(url, { fetch: replay, now: () => Date.now() + 181_000 });
  expect([afterProof.result, (await verifyAuthenticity(later.light, { seal })).result]).toEqual([
    "unverified",
    "unverified",
  ]);
});

test("SE-4 one scan of the original reveals a clone that was proved with a higher counter", async () => {
  const original = hinge(2);
  const copy = copyOf(original);
  writeFileSync(
    copy.chip,
    JSON.stringify({ ...JSON.parse(readFileSync(copy.chip, "utf8")), counter: 1_000 }),
  );
  expect((await prove(url, copy)).code).toBe(EXIT.ok);
  expect(await prove(url, original)).toMatchObject({
    code: EXIT.notGenuine,
    out: expect.stringMatching(/^SUSPECTED CLONE\n/),
  });
});
