import type { DurableRecord } from "@touchmark/consensus";
import { Prng } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { LogPort } from "../../../src/consensus/ports.ts";
import { checkpointOf, numberOf, recordOf } from "./records.ts";

interface FoundLog {
  readonly log: LogPort;
  readonly records: readonly DurableRecord[];
}

export interface LogUnderTest {
  open(): Promise<LogPort>;
  /** After it was closed, or where it crashed: what isn't durable by then may be lost. */
  reopen(log: LogPort, how: "closed" | "crashed"): Promise<FoundLog>;
}

export function durable(log: LogPort): Promise<void> {
  return new Promise((resolve) => log.whenDurable(resolve));
}

function appendAll(log: LogPort, numbers: readonly number[]): readonly number[] {
  return numbers.map((number) => log.append(recordOf(number)));
}

function countTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, i) => i);
}

/** What the loop asks of any log. */
export function logSuite(name: string, { open, reopen }: LogUnderTest): void {
  describe(`P-7 the log in ${name}`, () => {
    test("N-30 gives ascending places, and all that was appended when it is opened again", async () => {
      const log = await open();
      const places = appendAll(log, countTo(20));
      expect(places.toSorted((a, b) => a - b)).toEqual(places);
      expect(new Set(places).size).toBe(20);
      const found = await reopen(log, "closed");
      expect(found.records).toEqual(countTo(20).map(recordOf));
      appendAll(found.log, [20]);
      expect((await reopen(found.log, "closed")).records.map(numberOf)).toEqual(countTo(21));
    });

    test("N-30 runs callbacks in the order of the calls, and never within one", async () => {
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

    test("N-30 has what it said was durable after a crash, and of the rest a beginning", async () => {
      for (let seed = 0; seed < 4; seed++) {
        const prng = new Prng(seed);
        const log = await open();
        let said = 0;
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
            said = upTo;
          });
          if (prng.chance(0.6)) await new Promise((resolve) => setTimeout(resolve, prng.below(4)));
        }
        const saidAtCrash = said;
        const { records } = await reopen(log, "crashed");
        expect(records.length).toBeGreaterThanOrEqual(saidAtCrash);
        expect(records.map(numberOf)).toEqual(countTo(records.length));
      }
    });

    test("Y-1 has nothing in front of the place at which it was cut", async () => {
      const log = await open();
      appendAll(log, countTo(8));
      await durable(log);
      appendAll(log, [8, 9]);
      const place = log.append(checkpointOf(10, 3));
      appendAll(log, [11]);
      await durable(log);
      log.truncateBefore(place);
      appendAll(log, [12]);
      const found = await reopen(log, "closed");
      expect(found.records).toEqual([checkpointOf(10, 3), recordOf(11), recordOf(12)]);
      const next = found.log.append(checkpointOf(13));
      await durable(found.log);
      found.log.truncateBefore(next);
      expect((await reopen(found.log, "closed")).records).toEqual([checkpointOf(13)]);
    });
  });
}
