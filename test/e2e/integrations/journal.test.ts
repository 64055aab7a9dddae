import { Api, ClientError, InputError, type Outcome, op } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { Amount, bytesToHex, DAY, must } from "@touchmark/core";
import { fund } from "@touchmark/devnet";
import {
  ApiKeys,
  Background,
  HttpError,
  openSharedDatabase,
  RequestStore,
  Requests,
  RUN_ENTRIES_TABLE,
  RUNNING_PER_KEY_MAX,
} from "@touchmark/integrations";
import { approvalRequests } from "@touchmark/state";
import { resolve, TaskClient } from "@touchmark/tasks";
import { storeFile } from "@touchmark/tasks/files";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { signerOf } from "../../../packages/node/test/execution/test-chain.ts";
import { type Attack, ByzantineProxy, problem } from "../../support/byzantine-proxy.ts";
import { inProcessDevnet, scratchDirectory, type TestDevnet } from "../../support/devnet.ts";
import { claimPorts } from "../../support/ports.ts";
import { PostgresServer } from "../../support/postgres.ts";
import { objectAt, valueAt } from "../../support/unknown-values.ts";
import { eventually } from "./support/command.ts";
import { balanceOfBen, expectEachWriteOnce, startReplicas } from "./support/replicas.ts";

const SERVER_KEY = signerOf("integration server");
const SERVER_LIMIT = 1_000;
const WAIT_MS = 120_000;
const ERP = { name: "erp" };
let devnet: TestDevnet;
let postgres: PostgresServer;

beforeAll(async () => {
  postgres = new PostgresServer((await claimPorts()) + 1);
  devnet = await inProcessDevnet();
  await fund(devnet.actors, ["max"], 10 * SERVER_LIMIT);
  const max = await devnet.actors.as("max");
  const [until, proof] = [max.after(DAY), await max.proofs.deviceKey(SERVER_KEY, await max.me())];
  const terms = { limit: { currency: "EUR", amount: Amount.of(SERVER_LIMIT) }, period: DAY, until };
  const device = { key: SERVER_KEY.publicKey, proof, keyUntil: until };
  await max.submit("appoint", {}, () =>
    op("delegation.appoint", { roles: ["integration"], administers: undefined, ...terms, ...device }),
  );
});

afterAll(async () => {
  postgres.remove();
  await devnet.stop();
});

interface ReplicaOptions {
  readonly url?: string;
  /** Runs at the start of each attempt, and may return another client. */
  readonly prepare?: (client: TaskClient) => TaskClient | Promise<TaskClient>;
}

/** A journal whose requests pay ben each amount in their body, in one step each. */
async function setUp(limit: number, databaseUrl?: string) {
  const open = async () => {
    const opened = await openSharedDatabase({ dataDirectory: scratchDirectory(), databaseUrl });
    onTestFinished(() => opened.close());
    return opened;
  };
  const shared = await open();
  await shared.define(RUN_ENTRIES_TABLE);
  const keys = await ApiKeys.open(shared);
  await keys.create(ERP.name, [], { limit: { currency: "EUR", amount: limit, periodMs: 3_600_000 } });
  const { trusted, crypto } = (await devnet.actors.as("max")).options;
  const warnings: string[] = [];
  const log = { info: () => undefined, warn: (it: string) => void warnings.push(it) };
  const replica = async ({ url = devnet.url, prepare = (it) => it }: ReplicaOptions = {}) => {
    const background = new Background(log);
    // The proxy drops the header with which a node asks a client to sign in.
    const { token } = await new Api({ url }).signIn(SERVER_KEY);
    const apis = [new Api({ url, credentials: { apiKey: bytesToHex(token) } })];
    const options = {
      apis,
      trusted,
      crypto,
      key: SERVER_KEY,
      for: devnet.actors.account("max"),
      preview: false,
    };
    const requests = await Requests.start(
      {
        shared: databaseUrl === undefined ? shared : await open(),
        log,
        clientWith: (more) => new TaskClient({ ...options, ...more }),
        background: (name, task) => background.start(name, task),
      },
      {
        async perform(client, { body }) {
          const payee = { to: devnet.actors.account("ben"), currency: "EUR" };
          await (await prepare(client)).run("pay", body, async (run) => {
            for (const [step, cents] of Object.entries(objectAt(body)))
              await run.submit(step, () =>
                op("pay.transfer", { ...payee, amount: Amount.of(Number(cents)) }),
              );
          });
          return { status: "succeeded", response: "paid" };
        },
        describe: (error) => `${valueAt(error, "fix", "record") ?? valueAt(error, "code") ?? error}`,
      },
    );
    onTestFinished(() => background.stop());
    const pay = (idempotencyKey: string, body: Record<string, number>, waitMs = WAIT_MS) =>
      requests.submit(ERP, { idempotencyKey, task: "pay", body }, waitMs);
    return { requests, pay, stop: () => background.stop() };
  };
  const before = await balanceOfBen(devnet);
  return { shared, keys, warnings, replica, paid: async () => (await balanceOfBen(devnet)) - before };
}

/** Holds each attempt until `resume`. Like a paused process, the attempt does not notice that its lease has ended. */
function pause() {
  const held: (() => void)[] = [];
  let isPaused = true;
  return {
    held,
    async prepare(client: TaskClient) {
      if (isPaused) await new Promise<void>((resume) => held.push(resume));
      return new TaskClient({ ...client.options, signal: undefined });
    },
    resume() {
      isPaused = false;
      for (const it of held) it();
    },
  };
}

test("a repeat returns the first result, and the same key with another body or task is refused", async () => {
  const { replica, paid } = await setUp(100);
  const { requests, pay } = await replica();
  const [first, second] = await Promise.all([pay("k", { a: 1, b: 2 }), pay("k", { b: 2, a: 1 })]);
  expect(first).toMatchObject({ response: "paid", isReplay: false, transactions: { length: 2 } });
  expect(second).toEqual({ ...first, isReplay: true });
  for (const other of [{ body: { a: 1 } }, { task: "refund" }])
    await expect(requests.submit(ERP, { ...first, ...other }, 0)).rejects.toThrow("another task or body");
  expect(await requests.find({ name: "shop" }, first.id)).toBeUndefined();
  expect(await paid()).toBe(3);
});

test("concurrent payments on two replicas share one limit, until the period has passed", async () => {
  const { shared, replica, paid } = await setUp(25, postgres.createDatabase());
  const [one, two] = [await replica(), await replica()];
  const results = await Promise.all(
    [one, two, one, two, one, two].map((it, at) => it.pay(`${at}`, { a: 10 })),
  );
  expect(results.filter((it) => it.response === "SPENDING_LIMIT")).toHaveLength(4);
  expect(await paid()).toBe(20);
  await shared.query("UPDATE request_transactions SET valid_until_ms = valid_until_ms - 3700000");
  expect(await one.pay("later", { a: 25 })).toMatchObject({ response: "paid" });
});

test("a replica uploads the encrypted file that a stopped replica has registered", async () => {
  const { shared, replica } = await setUp(1, postgres.createDatabase());
  const file = { name: "note.txt", source: bytesSource(new Uint8Array(100)) };
  const registered = Promise.withResolvers<void>();
  const onOutcome = () => {
    registered.resolve();
    return Promise.reject(new ClientError("ABORTED", "the replica"));
  };
  const first = await replica({
    prepare: (it) => storeFile(new TaskClient({ ...it.options, onOutcome }), file).then(() => it),
  });
  await first.pay("k", {}, 0);
  await registered.promise;
  await first.stop();
  const second = await replica({ prepare: (it) => storeFile(it, file).then(() => it) });
  expect(await second.pay("k", {})).toMatchObject({ status: "succeeded", transactions: { length: 1 } });
  expect(await shared.query("SELECT name FROM run_entries")).toEqual([]);
});

test("a request whose worker dies before it reports an outcome fails, and does not run again", async () => {
  const { replica, paid } = await setUp(100);
  const death = new HttpError(413, "TOO_COMPLEX", "The file needs too much memory.");
  let attempts = 0;
  const { pay } = await replica({
    prepare(client) {
      attempts++;
      const onOutcome = async (outcome: Outcome) => {
        if (outcome.kind === "ok") throw death;
        await client.options.onOutcome?.(outcome);
      };
      return new TaskClient({ ...client.options, onOutcome });
    },
  });

  const request = await pay("k", { a: 1, b: 2 });
  expect(request).toMatchObject({ status: "failed", response: "TOO_COMPLEX", transactions: { length: 1 } });
  expect(attempts).toBe(1);
  expect(await paid()).toBe(1);
});

test("a node that understates or hides a cost cannot make a key exceed its limit", async () => {
  const proxy = await ByzantineProxy.start(devnet.url);
  onTestFinished(() => proxy.stop());
  const { replica, paid } = await setUp(10);
  const { pay } = await replica({ url: proxy.url });
  const lies: Record<string, Attack["respond"]> = {
    understate: async ({ forward }) => JSON.parse(JSON.stringify(await forward()).replaceAll('"777"', '"7"')),
    hide: () => Promise.resolve(problem(404, "TRANSACTION_NOT_FOUND")),
  };
  for (const [name, respond] of Object.entries(lies)) {
    const result = await proxy.under({ name, route: "GET /v1/transactions/*", respond }, () =>
      pay(name, { a: 777 }),
    );
    expect(result).toMatchObject({ status: "failed", response: "COST_ABOVE_CAP" });
  }
  // The refused transactions have not used up the limit.
  expect(await pay("honest", { a: 10 })).toMatchObject({ response: "paid" });
  expect(await paid()).toBe(10);
});

test("an error while an outcome is unknown is not stored, and another attempt learns the outcome", async () => {
  const { shared, replica, paid, warnings } = await setUp(5);
  const prepare = ({ options }: TaskClient) =>
    new TaskClient({
      ...options,
      async onOutcome(outcome) {
        if (outcome.kind === "ok") throw new InputError("this looks like a final error", "");
        await options.onOutcome?.(outcome);
      },
    });
  const first = await replica({ prepare });
  const { id } = await first.pay("k", { a: 5 }, 0);
  await eventually(() => expect(warnings.join()).toContain("no proven outcome"));
  await first.stop();
  await shared.query("UPDATE requests SET due_ms = 0");
  expect(await (await replica()).requests.find(ERP, id, WAIT_MS)).toMatchObject({ response: "paid" });
  expect(await paid()).toBe(5);
});

test("a replica that wakes up after another has finished its request sends nothing", async () => {
  const { shared, replica, paid } = await setUp(100, postgres.createDatabase());
  const paused = pause();
  const first = await replica(paused);
  const { id } = await first.pay("k", { a: 5 }, 0);
  await eventually(() => expect(paused.held).toHaveLength(1));
  const stopped = first.stop();
  const store = await RequestStore.open(shared);
  const taken = must(await store.claim([], Date.now() + WAIT_MS), "the request after its lease");
  await store.endAttempt(taken, { ...taken, dueMs: 0 });
  const { requests } = await replica();
  const result = await requests.find(ERP, id, WAIT_MS);
  paused.resume();
  await stopped;
  expect(await requests.find(ERP, id)).toEqual({ ...result, response: "paid" });
  expect(await paid()).toBe(5);
});

test("a request continues on another replica after its approval, and fails after a rejection", async () => {
  const large = SERVER_LIMIT + 1;
  const { replica, paid } = await setUp(2 * large + 1);
  const first = await replica();
  const [wanted, unwanted] = [await first.pay("1", { large, small: 1 }), await first.pay("2", { large })];
  expect([wanted.status, unwanted.status]).toEqual(["awaiting_approval", "awaiting_approval"]);
  expect(await first.pay("3", { large })).toMatchObject({ response: "SPENDING_LIMIT" });
  await first.stop();
  await devnet.run(`participant approval approve ${wanted.response} --as max`);
  await devnet.run(`participant approval reject ${unwanted.response} --as max`);
  const { requests } = await replica();
  await eventually(async () => {
    expect(await requests.find(ERP, wanted.id)).toMatchObject({ response: "paid" });
    expect(await requests.find(ERP, unwanted.id)).toMatchObject({ response: "APPROVAL_ENDED" });
  });
  expect(await paid()).toBe(large + 1);
});

test("attack: the request of a revoked key can no longer be approved, but that of another key can", async () => {
  const body = { large: SERVER_LIMIT + 1 };
  const { keys, replica, paid } = await setUp(body.large);
  await keys.create("shop", []);
  const { requests, pay } = await replica();
  const other = await requests.submit({ name: "shop" }, { idempotencyKey: "k", task: "pay", body }, WAIT_MS);
  const stolen = await pay("k", body);
  await keys.revoke(ERP.name);
  const max = await devnet.actors.as("max");
  const { id } = await resolve(max, approvalRequests, `${stolen.response}`);
  await eventually(async () => expect((await max.require(approvalRequests, id)).status).toBe("REJECTED"));
  await devnet.run(`participant approval approve ${other.response} --as max`);
  expect(await paid()).toBe(body.large);
});

test("a key's queue does not delay another key, and sends nothing after the key is revoked", async () => {
  const { keys, replica, paid } = await setUp(100);
  await keys.create("shop", []);
  const paused = pause();
  const { requests, pay } = await replica(paused);
  const queued = Array.from({ length: RUNNING_PER_KEY_MAX + 2 }, (_, at) => pay(`${at}`, { a: 1 }));
  const other = requests.submit(
    { name: "shop" },
    { idempotencyKey: "0", task: "pay", body: { a: 20 } },
    WAIT_MS,
  );
  await eventually(() => expect(paused.held).toHaveLength(RUNNING_PER_KEY_MAX + 1));
  await keys.revoke(ERP.name);
  paused.resume();
  for (const it of queued) expect(await it).toMatchObject({ response: "API_KEY_REVOKED" });
  expect([(await other).response, await paid()]).toEqual(["paid", 20]);
});

test("two replica processes run each write once after kill -9, and only the primary has webhooks", async () => {
  const { primary, secondary, another } = await startReplicas(devnet, postgres.createDatabase());
  await expectEachWriteOnce(devnet, [primary, secondary], { writes: 12, kills: 1 });

  const headers = await secondary.apiKey("admin", "audit", "webhooks");
  const audit = await fetch(`${secondary.url}/v1/audit?caller=erp&limit=1`, { headers });
  const [latest] = JSON.parse(await audit.text()).items;
  expect(latest).toMatchObject({ task: "pay.transfer", input: '{"to":"ben","amount":"0.49"}' });
  expect(await primary.run("audit --caller erp --limit 1")).toContain(latest.transactions[0]);
  await primary.run("key set-limit shop 8 --period 7d");
  expect(await secondary.run("key list")).toContain("8.00 EUR per 7d");

  const webhooksStatus = async ({ url }: typeof primary) =>
    (await fetch(`${url}/webhooks`, { headers })).status;
  expect([await webhooksStatus(primary), await webhooksStatus(secondary)]).toEqual([200, 421]);
  await expect(secondary.run("webhook list")).rejects.toThrow("Run it on the primary");
  const third = await another("");
  await expect(third.run("serve")).rejects.toThrow("secondary: true");
  await third.run("promote");
  await expect(primary.run("webhook list")).rejects.toThrow("secondary: true");

  postgres.crash();
  expect(await webhooksStatus(primary)).toBe(503);
  postgres.start();
  await eventually(async () => expect(await webhooksStatus(primary)).toBe(200));
});
