import { Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { catchUp, type History, NoHistoryError } from "../../src/inputs/opc-ua/catch-up.ts";
import { mergeByTime } from "../../src/inputs/opc-ua/merge-by-time.ts";
import { markOf } from "../../src/inputs/opc-ua/position.ts";
import type { Sample } from "../../src/inputs/opc-ua/sample.ts";

/** `b2` is the value `b` at time 2. */
function sample(text: string): Sample {
  return { time: Nanos.of(BigInt(text.slice(1))), value: text.slice(0, 1) };
}

function historyOf(texts: string, pageSize = 3): History {
  const all = texts.split(" ").map(sample);
  return {
    reachesBack: (time) => Promise.resolve(all.some((it) => it.time <= time)),
    read(from, to) {
      const found = all.filter((it) => it.time >= from && it.time <= to + 1n);
      return Promise.resolve({ samples: found.slice(0, pageSize), hasMore: found.length > pageSize });
    },
  };
}

function failing(error: Error): History {
  return { reachesBack: () => Promise.reject(error), read: () => Promise.reject(error) };
}

async function recovered(history: History, last: string, live: string): Promise<string> {
  const texts: string[] = [];
  for await (const it of catchUp(history, markOf(sample(last)), sample(live)))
    texts.push("problem" in it ? "GAP" : `${it.value}${it.time}`);
  return texts.join(" ");
}

describe("catching up from history", () => {
  test.each([
    ["several pages", "a1 b2 c3 d4 e5 f6 g7 h8 i9", "b2", "h8", "c3 d4 e5 f6 g7 h8"],
    ["equal timestamps at both ends", "a1 b1 c2 d3 e3 f3", "a1", "e3", "b1 c2 d3 e3"],
    ["a history that left out the stored and the live value", "a1 c3 e5", "b2", "d4", "c3 d4"],
    ["a history that has discarded values", "d4 e5 f6", "b2", "f6", "GAP d4 e5 f6"],
    ["a history that has only the live value", "f6", "b2", "f6", "GAP f6"],
    ["a clock that was set back", "a1 b2", "b2", "c1", "GAP c1"],
    ["more equal timestamps than fit a page", "a1 b2 c2 d2 e2 f3", "a1", "f3", "b2 c2 d2 GAP f3"],
  ])("with %s, each value appears once and each loss is a gap", async (_, history, last, live, expected) => {
    expect(await recovered(historyOf(history), last, live)).toBe(expected);
  });

  test("without history, a changed variable has a gap and an unchanged one has none", async () => {
    const history = failing(new NoHistoryError("BadNotReadable"));
    expect(await recovered(history, "a1", "a5")).toBe("GAP a5");
    expect(await recovered(history, "a1", "a1")).toBe("");
  });

  test("a temporary failure is thrown instead of being recorded as a gap", async () => {
    await expect(recovered(failing(new Error("BadTimeout")), "a1", "b2")).rejects.toThrow("BadTimeout");
  });

  test("the values of several variables are merged in time order", async () => {
    const streams = [
      catchUp(historyOf("a0 a1 a4 a6"), markOf(sample("a0")), sample("a6")),
      catchUp(historyOf("b0 b2 b3 b5"), markOf(sample("b0")), sample("b5")),
    ];
    const times: bigint[] = [];
    for await (const { time } of mergeByTime(streams)) times.push(time);
    expect(times).toEqual([1n, 2n, 3n, 4n, 5n, 6n]);
  });
});
