import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ClientError, InputError } from "@touchmark/client";
import { must } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { expect, onTestFinished, test } from "vitest";
import { valueAt } from "../../../../test/support/unknown-values.ts";
import { readAuditLog } from "../../src/journal/integration.ts";
import { RequestStore, UNFINISHED_PER_KEY_MAX } from "../../src/journal/request-store.ts";
import { Requests } from "../../src/journal/requests.ts";
import { resultOfError } from "../../src/journal/retries.ts";
import { ApiKeys } from "../../src/server/api-keys.ts";
import { Background } from "../../src/server/background.ts";
import { RUN_ENTRIES_TABLE } from "../../src/server/run-store.ts";
import { openSharedDatabase } from "../../src/server/shared-database.ts";

async function setUp() {
  const dataDirectory = mkdtempSync(join(tmpdir(), "touchmark-requests-"));
  const shared = await openSharedDatabase({ dataDirectory });
  onTestFinished(() => shared.close().then(() => rmSync(dataDirectory, { recursive: true })));
  await shared.define(`PRAGMA synchronous = OFF; ${RUN_ENTRIES_TABLE}`);
  const store = await RequestStore.open(shared);
  const add = (key: number, caller = "erp") =>
    store.add(caller, { idempotencyKey: `${key}`, task: "pay", body: { key } });
  const claim = async () => must(await store.claim([], Date.now()), "a due request");
  const finishOne = async () => store.endAttempt(await claim(), { status: "succeeded", response: {} });
  return { shared, store, add, claim, finishOne };
}

test("a full queue refuses only the new requests of its own key", async () => {
  const { add, finishOne } = await setUp();
  for (let key = 1; key <= UNFINISHED_PER_KEY_MAX; key++) await add(key);
  await finishOne();
  await add(0);
  await expect(add(-1)).rejects.toMatchObject({ code: "QUEUE_FULL" });
  expect([await add(1), await add(1, "shop")]).toMatchObject([{ isReplay: true }, { isReplay: false }]);
});

test("retention erases only finished requests, and a late repeat does not run again", async () => {
  const { store, add, finishOne } = await setUp();
  const { id } = await add(1);
  await finishOne();
  await add(2);
  expect([await store.erase(0), await store.erase(Date.now() + 1)]).toEqual([0, 1]);
  expect(await add(1)).toEqual({ id, isReplay: true });
  await expect(store.get("erp", id)).rejects.toMatchObject({ code: "REQUEST_EXPIRED" });
  expect((await readAuditLog(store, {})).items).toMatchObject([{ input: '{"key":2}' }, { id, input: "" }]);
});

test("the audit log is paged and filtered by caller", async () => {
  const { store, add } = await setUp();
  for (const key of [1, 2, 3, 4]) await add(key, key === 3 ? "shop" : "erp");
  const first = await readAuditLog(store, { caller: "erp", limit: "2" });
  const second = await readAuditLog(store, { caller: "erp", cursor: `${first.next}` });
  expect([first, second].map(({ items }) => items.map((it) => it.idempotencyKey))).toEqual([
    ["4", "2"],
    ["1"],
  ]);
  expect(second.next).toBeUndefined();
  await expect(readAuditLog(store, { limit: "101" })).rejects.toThrow("invalid limit");
});

function codeOf(error: unknown): string {
  return `${valueAt(error, "code") ?? error}`;
}

/** Starts a server with one stored request, after some attempts that never ended. */
async function restartAfter(crashes: number, isRevoked: boolean) {
  const { shared, add, claim } = await setUp();
  const keys = await ApiKeys.open(shared);
  await keys.create("erp", []);
  const { id } = await add(1);
  for (let crash = 0; crash < crashes; crash++) {
    await claim();
    await shared.query("UPDATE requests SET due_ms = 0");
  }
  if (isRevoked) await keys.revoke("erp");
  const log = { info: () => undefined, warn: () => undefined };
  const background = new Background(log);
  const requests = await Requests.start(
    {
      shared,
      log,
      clientWith: ({ signal }) => ({ signal, spool: {} }) as TaskClient,
      background: (name, task) => background.start(name, task),
    },
    {
      perform: () => Promise.resolve({ status: "succeeded", response: "ran" }),
      describe: codeOf,
    },
  );
  return await requests.find({ name: "erp" }, id, 60_000).finally(() => background.stop());
}

test.each([
  ["is resumed after four crashes", 4, false, "ran"],
  ["fails without running after five crashes", 5, false, "REQUEST_CRASHED"],
  ["is not resumed after its key is revoked", 1, true, "API_KEY_REVOKED"],
])("a request %s", async (_, crashes, isRevoked, response) => {
  expect(await restartAfter(crashes, isRevoked)).toMatchObject({ response });
});

test("requests that crashed together twice run one at a time, and a completed attempt clears the count", async () => {
  const { shared, store, add, claim } = await setUp();
  for (const key of [1, 2]) await add(key);
  for (let crash = 0; crash < 2; crash++) {
    await Promise.all([claim(), claim()]);
    await shared.query("UPDATE requests SET due_ms = 1");
  }
  const first = await claim();
  expect(await store.claim([], 1, [first])).toBeUndefined();
  await store.endAttempt(first, { ...first, dueMs: 0 });
  expect([await claim(), await claim()]).toMatchObject([{ id: first.id, crashes: 0 }, { crashes: 2 }]);
});

const [OUTAGE, INVALID] = [new ClientError("NODE_TIMEOUT", "node"), new InputError("no such part", "")];
const [OLD, EXECUTED] = [{ created: "2020-01-01T00:00:00Z" }, { transactions: ["ab"] }];

test.each([
  ["an outage is retried", OUTAGE, {}, undefined],
  ["a long outage ends a request without effects", OUTAGE, OLD, "NODE_TIMEOUT"],
  ["a long outage does not end a request with effects", OUTAGE, { ...OLD, ...EXECUTED }, undefined],
  ["bad input is final", INVALID, {}, "USAGE"],
  ["an error after an effect is retried", INVALID, EXECUTED, undefined],
  ["a lasting error after an effect says so", INVALID, { ...EXECUTED, failures: 10 }, "PARTLY_COMPLETED"],
])("%s", async (_, error, state, code) => {
  const { add, claim } = await setUp();
  await add(1);
  const { response, dueMs } = resultOfError(error, { ...(await claim()), ...state }, codeOf);
  expect([response, dueMs === undefined]).toEqual([code, code !== undefined]);
});
