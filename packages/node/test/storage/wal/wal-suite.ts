import type { WalRecord } from "@touchmark/consensus";
import { Prng } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { WalPort } from "../../../src/consensus/ports.ts";
import { checkpointOf, numberOf, recordOf } from "./records.ts";

interface ReopenedWal {
  readonly log: WalPort;
  readonly records: readonly WalRecord[];
}

export interface WalUnderTest {
  open(): Promise<WalPort>;
  /** Reopens after a clean close, or after a crash that may lose records that were not durable. */
  reopen(log: WalPort, how: "closed" | "crashed"): Promise<ReopenedWal>;
}

export function durable(log: WalPort): Promise<void> {
  return new Promise((resolve) => log.whenDurable(resolve));
}

function appendAll(log: WalPort, numbers: readonly number[]): readonly number[] {
  return numbers.map((number) => log.append(recordOf(number)));
}

function countTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, i) => i);
}

/** The tests that every `WalPort` must pass. */
export function walSuite(name: string, { open, reopen }: WalUnderTest): void {
  describe(`P-7 the WAL in ${name}`, () => {
    test("N-30 assigns increasing positions and returns all records after reopening", async () => {
      const log = await open();
      const positions = appendAll(log, countTo(20));
      expect(positions.toSorted((a, b) => a - b)).toEqual(positions);
      expect(new Set(positions).size).toBe(20);
      const reopened = await reopen(log, "closed");
      expect(reopened.records).toEqual(countTo(20).map(recordOf));
      appendAll(reopened.log, [20]);
      expect((await reopen(reopened.log, "closed")).records.map(numberOf)).toEqual(countTo(21));
    });

    test("N-30 runs callbacks in order and never synchronously", async () => {
      const log = await open();
      const ran: string[] = [];
      log.whenDurable(() => ran.push("before anything"));
      appendAll(log, [1]);
      log.whenDurable(() => {
        ran.push("after 1");
        log.append(recordOf(2));
        log.whenDurable(() => ran.push("from within"));
        ran.push("still after 1");
      });
      log.whenDurable(() => ran.push("also after 1"));
      expect(ran).toEqual([]);
      await durable(log);
      await durable(log);
      expect(ran).toEqual(["before anything", "after 1", "still after 1", "also after 1", "from within"]);
    });

    test("N-30 after a crash, has all acknowledged records and a prefix of the rest", async () => {
      for (let seed = 0; seed < 4; seed++) {
        const prng = new Prng(seed);
        const log = await open();
        let acknowledged = 0;
        let appended = 0;
        for (let turn = 0; turn < 6; turn++) {
          const count = prng.between(1, 5);
          appendAll(
            log,
            countTo(count).map((i) => appended + i),
          );
          appended += count;
          const upTo = appended;
          log.whenDurable(() => {
            acknowledged = upTo;
          });
          if (prng.chance(0.6)) await new Promise((resolve) => setTimeout(resolve, prng.below(4)));
        }
        const acknowledgedAtCrash = acknowledged;
        const { records } = await reopen(log, "crashed");
        expect(records.length).toBeGreaterThanOrEqual(acknowledgedAtCrash);
        expect(records.map(numberOf)).toEqual(countTo(records.length));
      }
    });

    test("Y-1 has no records before the truncation position", async () => {
      const log = await open();
      appendAll(log, countTo(8));
      await durable(log);
      appendAll(log, [8, 9]);
      const position = log.append(checkpointOf(10, 3));
      appendAll(log, [11]);
      await durable(log);
      log.truncateBefore(position);
      appendAll(log, [12]);
      const reopened = await reopen(log, "closed");
      expect(reopened.records).toEqual([checkpointOf(10, 3), recordOf(11), recordOf(12)]);
      const next = reopened.log.append(checkpointOf(13));
      await durable(reopened.log);
      reopened.log.truncateBefore(next);
      expect((await reopen(reopened.log, "closed")).records).toEqual([checkpointOf(13)]);
    });
  });
}
