import { must, toId } from "@touchmark/core";
import { INHERITED_MARKS_MAX, type Keyspace, recallCounts, recallMarks } from "@touchmark/state";
import { expect, test } from "vitest";
import { recallsOfLots } from "../src/production/lot-recalls.ts";

const bytesOf = (n: number) => new Uint8Array(20).fill(n);

test("RC-13 one issuer's excess does not hide a lot's block or another issuer's recall", async () => {
  const entryOf = (name: string, key: unknown): unknown => {
    if (name === recallCounts.name) return { open: 3 * INHERITED_MARKS_MAX };
    if (name === recallMarks.name) return { recall: bytesOf((key as { index: number }).index) };
    const index = must((key as Uint8Array)[0], "the index of a mark");
    return { status: "OPEN", isBlock: index === 0, issuer: bytesOf(Math.min(index, 2)) };
  };
  const get = <K, V>(space: Keyspace<K, V>, key: K) => Promise.resolve(entryOf(space.name, key) as V);
  const found = await recallsOfLots({ get }, [{ lot: toId("lot", bytesOf(0)) }]);
  expect(found.map((it) => it.id[0])).toEqual(expect.arrayContaining([0, 1]));
});
