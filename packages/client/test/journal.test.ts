import { mkdirSync, mkdtempSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { Journal } from "../native/index.ts";

test("an unattended store waits for a recent lock, and takes over one that a crash has left", async () => {
  const home = mkdtempSync(join(tmpdir(), "touchmark-journal-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const lock = join(home, "runs", "run", "key.lock");
  mkdirSync(lock, { recursive: true });
  const inAnHour = new Date(Date.now() + 3_600_000);
  utimesSync(lock, inAnHour, inAnHour);
  const outbox = Journal.unattendedStore(home).open("run");
  const writing = outbox.replace("key", undefined, { fingerprint: "key", bytes: Uint8Array.of(7) });
  await setTimeout(100);
  expect(await outbox.get("key")).toBeUndefined();
  utimesSync(lock, 0, 0);
  expect(await writing).toBe(true);
});
