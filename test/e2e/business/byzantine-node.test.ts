/** Alters, omits and replays every response that the SDK and the CLI use to submit and to read. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  Api,
  ApiError,
  ClientError,
  type Fetch,
  type Outcome,
  Submitter,
  submitOnce,
} from "@touchmark/client";
import { LightClient } from "@touchmark/client/light";
import { nodeFetch } from "@touchmark/client/native";
import { bytesToHex, idToText } from "@touchmark/core";
import { balances } from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { EXIT, TestUser } from "../../../packages/cli/test/support/test-io.ts";
import { digestOf } from "../../../packages/node/test/execution/test-chain.ts";
import { type Attack, ByzantineProxy, problem } from "../../support/byzantine-proxy.ts";
import {
  GENESIS_JSON,
  memoryOutbox,
  NATIVE,
  NO_DELAY,
  ProvableNode,
  readAll,
  submitterOf,
  TRUSTED,
} from "../../support/provable-node.ts";

const SUBMIT = "POST /v1/transactions";
const RECEIPT = "GET /v1/proofs/receipts/*";
const TXIDS = "GET /v1/proofs/txids";
const NEVER = new AbortController().signal;

async function start() {
  const node = await ProvableNode.start();
  const proxy = await ByzantineProxy.start(node.api.url);
  onTestFinished(() => proxy.stop());
  return { node, proxy, api: new Api({ url: proxy.url, fetch: nodeFetch }) };
}

/** Errors that the client raises on purpose. Anything else is a bug. */
function failure(error: unknown): undefined {
  if (!(error instanceof ClientError || error instanceof ApiError)) throw error;
  return undefined;
}

/** An outcome is acceptable if it is true, or if the client reports none. */
function expectTruth(attack: Attack, outcome: Outcome | undefined, truth: Partial<Outcome>): void {
  if (outcome !== undefined) expect(outcome, attack.name).toMatchObject({ ...truth, isVerified: true });
}

/** Claims that a rejected transaction can never execute, after passing it on. */
const FALSE_REJECTIONS: readonly Attack[] = ["OUTSIDE_WINDOW", "BAD_SIGNATURE", "OUTCOME_PRUNED"].map(
  (code) => ({
    name: `${SUBMIT}: reject with ${code}`,
    route: SUBMIT,
    respond: ({ forward }) => forward().then(() => problem(422, code, { mayExecute: false })),
  }),
);

test("under every attack, a repeated submitOnce pays once and reports no false outcome", async () => {
  const { node, proxy, api } = await start();
  const services = { outbox: memoryOutbox(), submitter: submitterOf(api) };
  const pay = (key: string, signal: AbortSignal) =>
    submitOnce(
      services,
      { key, ops: [node.transfer(1)], sign: (ops) => node.sign(...ops) },
      { signal },
    ).catch(failure);
  await pay("honest", NEVER);
  expect(proxy.routes).toEqual([SUBMIT, RECEIPT]);
  for (const attack of [...proxy.attacks(), ...FALSE_REJECTIONS]) {
    const before = node.balance;
    for (let run = 0; run < 2; run++)
      expectTruth(attack, await proxy.under(attack, (signal) => pay(attack.name, signal)), { kind: "ok" });
    expect(node.balance, attack.name).toBe(before + 1);
  }
});

test("under every attack, a refused or expired transaction is never reported as anything else", async () => {
  const { node, proxy, api } = await start();
  const [paid, refused, lost] = [node.transfer(1), node.transfer(9_000_000), node.transfer(2)].map((it) =>
    node.sign(it),
  );
  if (paid === undefined || refused === undefined || lost === undefined)
    throw new Error("three transactions");
  // The oldest recorded responses, which the proxy replays, say "ok".
  await submitterOf(api).submit(paid);
  await submitterOf(api).submit(refused);
  await node.advance(60);
  await submitterOf(api).submit(lost);
  expect(proxy.routes).toEqual([SUBMIT, RECEIPT, TXIDS]);
  for (const attack of proxy.attacks()) {
    const [transaction, truth] =
      attack.route === RECEIPT ? [refused, "INSUFFICIENT_FUNDS"] : [lost, "EXPIRED"];
    const outcome = await proxy.under(attack, (signal) =>
      submitterOf(api).submit(transaction, { signal }).catch(failure),
    );
    expectTruth(attack, outcome, { code: truth });
  }
});

test("a node that hides a receipt cannot prove expiry with any attack on the txids", async () => {
  const { node, proxy } = await start();
  const hiding: Fetch = async (url, init) => {
    if (init.method === "POST") return Response.json({ txid: bytesToHex(paid.txid), status: "expired" });
    return await nodeFetch(url.replace(/receipts\/.*/, `receipts/${"00".repeat(32)}`), init);
  };
  const api = new Api({ url: proxy.url, fetch: hiding });
  const paid = node.sign(node.transfer(1));
  await node.node.loop.commit([paid.bytes]);
  await node.advance(60);
  const submitOneRound = () => {
    const stop = new AbortController();
    const retryTimer = { ...NO_DELAY, sleep: () => Promise.resolve(stop.abort()) };
    return new Submitter({ apis: [api], trusted: TRUSTED, light: NATIVE, retryTimer })
      .submit(paid, { signal: stop.signal })
      .catch(failure);
  };
  expect(await submitOneRound()).toBeUndefined();
  expect(proxy.routes).toEqual([RECEIPT, TXIDS]);
  for (const attack of proxy.attacks().filter((it) => it.route === TXIDS))
    expect(await proxy.under(attack, submitOneRound), attack.name).toBeUndefined();
});

test("under every attack, verified entries and events are true and current, or the read fails", async () => {
  const { node, proxy, api } = await start();
  const account = node.node.loop.builder.idOf("Ben");
  const readBalance = () =>
    new LightClient(api, TRUSTED, NATIVE).read(balances, { account, currency: "EUR" });
  const readEvents = () => readAll({ apis: [api], from: "2.0" });
  await readBalance();
  await readEvents();
  await node.advance(600);
  await node.node.loop.commit([1, 2].map((amount) => node.sign(node.transfer(amount)).bytes));
  await readBalance();
  const events = await readEvents();
  expect(events).toHaveLength(2);
  for (const attack of proxy.attacks()) {
    if (attack.route === "GET /v1/proofs/events") {
      expect((await proxy.under(attack, () => readEvents().catch(failure))) ?? events, attack.name).toEqual(
        events,
      );
    } else {
      const proven = await proxy.under(attack, () => readBalance().catch(failure));
      if (proven !== undefined) expect(proven.value?.free, attack.name).toBe(node.balance);
    }
  }
});

async function startCli() {
  const { node, proxy } = await start();
  const user = await new TestUser().start();
  onTestFinished(() => user.stop());
  const genesis = join(user.directory, "genesis.json");
  writeFileSync(genesis, JSON.stringify(GENESIS_JSON));
  await user.runIn(
    { input: bytesToHex(digestOf("key of Ada")) },
    "key",
    "import",
    "ada",
    "-",
    "--insecure-plain-keys",
  );
  const unverified = (line: string, interrupted = NEVER) =>
    user.runIn({ env: { TOUCHMARK_NODE: proxy.url }, interrupted }, ...line.split(" "));
  const run = (line: string, interrupted = NEVER) => unverified(`${line} --trust ${genesis}`, interrupted);
  const ben = idToText("acct", node.node.loop.builder.idOf("Ben"));
  return {
    node,
    proxy,
    run,
    unverified,
    ben,
    pay: `chain op pay transfer --to ${ben} --currency EUR --amount 1`,
  };
}

/** The CLI checks proofs with the SDK, whose tests above attack every field of them. */
function outsideProofs(attacks: readonly Attack[]): readonly Attack[] {
  return attacks.filter(
    ({ name, route }) => !route.includes("/proofs/") || /(replay|response|alter value)$/.test(name),
  );
}

test("under every attack, repeating a CLI payment until it succeeds pays once", async () => {
  const { node, proxy, run, pay } = await startCli();
  expect((await run(pay)).out).toContain("Verified.");
  expect(proxy.routes).toEqual([SUBMIT, RECEIPT, "GET /v1/proofs/events", "GET /v1/transactions/*"]);
  for (const [at, attack] of [...outsideProofs(proxy.attacks()), ...FALSE_REJECTIONS].entries()) {
    const before = node.balance;
    const line = at % 2 === 0 ? pay : `${pay} --once invoice-${at}`;
    const attacked = await proxy.under(attack, (signal) => run(line, signal));
    if (attacked.code !== EXIT.ok) {
      expect(attacked.code, attack.name).toBe(EXIT.pending);
      expect((await run(line)).out, attack.name).toContain("An earlier run");
    }
    expect(node.balance, attack.name).toBe(before + 1);
  }
  expect((await run("chain tx pending")).out).toContain("No transactions");
});

test("without a genesis, the CLI marks a claimed expiry as not verified and does not pay again", async () => {
  const { node, proxy, run, unverified, pay } = await startCli();
  await unverified(pay);
  const lie = proxy.attacks().find((it) => it.name === `${SUBMIT}: say expired in status`);
  if (lie === undefined) throw new Error("no attack on the status");
  const before = node.balance;
  for (const line of [`${pay} --once a`, `${pay} --once a`, pay, pay]) {
    const { code, out, err } = await proxy.under(lie, () => unverified(line));
    expect([code, out, err]).toEqual([
      EXIT.refused,
      expect.stringContaining("Not verified"),
      expect.stringContaining("--trust"),
    ]);
  }
  expect(node.balance).toBe(before + 2);
  expect((await run("chain tx pending")).out).toContain("pay.transfer");
  expect(JSON.parse((await run("chain tx resolve --json")).out)).toMatchObject({
    status: "ok",
    isProven: true,
  });
  expect((await run("chain tx pending")).out).toContain("No transactions");
});

test("concurrent commands with one key pay once, and the key fits no other request", async () => {
  const { node, run, pay } = await startCli();
  const before = node.balance;
  const results = await Promise.all([1, 2, 3].map(() => run(`${pay} --once a`)));
  expect([results.map((it) => it.code), node.balance]).toEqual([[0, 0, 0], before + 1]);
  expect((await run(`${pay}0 --once a`)).err).toContain("IDEMPOTENCY_KEY_REUSED");
});

test("under every attack, a CLI read either prints the proven truth or fails", async () => {
  const { node, proxy, run, ben, pay } = await startCli();
  const { txid } = JSON.parse((await run(`${pay}0000000 --json`)).out);
  expect((await run("pay currency show USD")).code).toBe(EXIT.notFound);
  const lines = [
    `pay balance ${ben}`,
    "participant show ada",
    "pay currency show EUR",
    `chain tx get ${txid}`,
  ];
  // What follows "Verified" is marked as the node's own report.
  const verifiedPart = (out: string) => /^.*verified/is.exec(out)?.[0];
  for (const line of lines) {
    proxy.forget();
    await run(line);
    await node.advance(600);
    await node.node.loop.commit([node.sign(node.transfer(1)).bytes]);
    const honest = await run(line);
    const truth = verifiedPart(honest.out);
    expect(truth, `${line}: ${honest.err}`).toBeDefined();
    for (const attack of outsideProofs(proxy.attacks()).filter(
      ({ name }) => !/ (transaction|timestamps)\./.test(name),
    )) {
      const { code, out } = await proxy.under(attack, () => run(line));
      if (code === EXIT.ok) expect(verifiedPart(out), `${line}, ${attack.name}`).toBe(truth);
    }
  }
});

test("N-164 every kind of command reads from the current node if the first one is behind or down", async () => {
  const { node, proxy, run, ben } = await startCli();
  const stopped = await ByzantineProxy.start(node.api.url);
  await stopped.stop();
  const reads = [`pay balance ${ben}`, "chain block"];
  for (const line of reads) await run(line);
  proxy.isFrozen = true;

  for (const first of [proxy.url, stopped.url]) {
    await node.node.loop.commit([node.sign(node.transfer(7_700)).bytes]);
    const nodes = `--node ${first} --node ${node.api.url}`;
    for (const line of reads) {
      expect(await run(`${line} ${nodes}`)).toEqual(await run(`${line} --node ${node.api.url}`));
    }

    const before = node.balance;
    const { code, err } = await run(`pay transfer ${ben} 0.01 EUR --yes ${nodes}`);
    expect(code, err).toBe(EXIT.ok);
    expect(node.balance).toBe(before + 1);
  }
});
