import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { FeedEvent } from "@touchmark/api";
import { Amount, Height, Nanos, toId } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { retainUnindexedEvents } from "../../src/epcis/indexer.ts";
import { Database } from "../../src/server/database.ts";
import { EventLog } from "../../src/server/event-log.ts";
import { retainUndeliveredEvents } from "../../src/webhooks/retention.ts";
import { WebhookStore } from "../../src/webhooks/store.ts";

const ACCOUNT = toId("acct", new Uint8Array(20));

function transfer(height: number): FeedEvent {
  return {
    cursor: `${height}.1`,
    height: Height.of(height),
    time: Nanos.of(0n),
    txid: undefined,
    timer: undefined,
    event: { kind: "pay.transferred", from: ACCOUNT, to: ACCOUNT, currency: "EUR", amount: Amount.of(5) },
  };
}

/** A log with events in the blocks 1 to 5. Each arrived at the millisecond of its height. */
function setUp() {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-retention-"));
  const db = new Database(directory);
  onTestFinished(() => {
    vi.useRealTimers();
    db.close();
    rmSync(directory, { recursive: true });
  });
  const [events, store] = [new EventLog(db), new WebhookStore(db)];
  const warnings: string[] = [];
  retainUndeliveredEvents(store, events, { info: () => undefined, warn: (it) => warnings.push(it) });
  for (const height of [1, 2, 3, 4, 5]) {
    vi.setSystemTime(height);
    events.append([transfer(height)]);
  }
  return {
    ...{ db, events, store, warnings },
    add: (cursor: string) =>
      store.add({ url: "https://erp.example/", owner: undefined, events: [], about: [], cursor }),
    /** Returns the heights of the remaining events. */
    prune(beforeMs = 100, limit = 100) {
      events.prune(beforeMs, limit);
      return events.read(0, 100).map((it) => it.height);
    },
  };
}

test("old events are pruned in batches, and the log continues from its latest event", () => {
  const { events, prune } = setUp();
  expect(prune(1)).toEqual([1, 2, 3, 4, 5]);
  expect(prune(4, 1)).toEqual([2, 3, 4, 5]);
  expect(prune(4)).toEqual([4, 5]);
  expect(prune()).toEqual([5]);
  events.append([transfer(6)]);
  expect([events.cursor, events.lastSeq]).toEqual(["6.1", 6]);
});

test("an event stays until every active or retrying webhook has passed it", () => {
  const { store, add, prune, warnings } = setUp();
  const [retrying, active] = [add("2.0"), add("3.1")];
  store.recordFailure(retrying, "HTTP 500", 0, 1_000);
  expect(prune()).toEqual([2, 3, 4, 5]);
  store.advance(retrying, "5.1", 1);
  expect(prune()).toEqual([4, 5]);
  store.remove(active);
  expect([prune(), warnings]).toEqual([[5], []]);
});

test("a failed webhook expires with one warning when its events are pruned, and resumes only at a given cursor", () => {
  const { store, add, prune, warnings } = setUp();
  const webhook = add("2.1");
  store.recordFailure(webhook, "HTTP 410", 0, undefined);
  prune(3);
  expect([store.getOrThrow(webhook.id).status, warnings]).toEqual(["failed", []]);
  prune(4);
  prune();
  expect(warnings).toEqual([expect.stringMatching(/has expired: it failed after 2\.1, .* up to 3\.1/)]);
  expect(() => store.resume(webhook, undefined)).toThrow("pruned its events up to 4.1");
  expect(store.getOrThrow(webhook.id)).toMatchObject({ status: "expired", cursor: "2.1" });
  expect(store.resume(webhook, "4.1")).toMatchObject({ status: "active", cursor: "4.1" });
});

test("a new webhook cannot start before a pruned event", () => {
  const { store, add, prune } = setUp();
  prune(3);
  for (const cursor of ["0.0", "2.0"])
    expect(() => add(cursor)).toThrow(
      expect.objectContaining({ code: "CURSOR_PRUNED", advice: expect.stringContaining("Start from 2.1") }),
    );
  expect(store.list()).toEqual([]);
  expect(add("2.1").status).toBe("active");
});

test("an event stays until EPCIS has indexed it", () => {
  const { db, events, prune } = setUp();
  retainUnindexedEvents({ db, events });
  expect(prune()).toHaveLength(5);
  db.run("UPDATE epcis_indexer SET seq = 2");
  expect(prune()).toEqual([3, 4, 5]);
});

test("EPCIS cannot be enabled on a log that was pruned without it", () => {
  const { db, events, prune } = setUp();
  prune(2);
  expect(() => retainUnindexedEvents({ db, events })).toThrow("pruned while EPCIS was disabled");
});
