import { idToText, must, toId } from "@touchmark/core";
import { type Keyspace, outsideDeliveries, recallCounts, recallMarks } from "@touchmark/state";
import { expect, test, vi } from "vitest";
import { acknowledgeReceivedLots } from "../src/domains/production/lot-recalls.ts";
import { recalledDeliveries } from "../src/domains/purchasing/delivery-lookup.ts";
import { checkedWarningLines } from "../src/records/warnings.ts";
import { PartnerList } from "../src/shared/files/partner-list.ts";

const bytesOf = (n: number) => new Uint8Array(20).fill(n);

test("RC-6 one issuer's junk does not hide the reason of another issuer's recall", async () => {
  const entryOf = (name: string, key: unknown): unknown => {
    if (name === recallCounts.name) return { open: 48, blocks: 0, added: 50 };
    if (name === recallMarks.name) return { recall: bytesOf((key as { index: number }).index) };
    const index = must((key as Uint8Array)[0], "the index of a mark");
    return { status: "OPEN", reason: `Defect ${index}`, issuer: bytesOf(Number(index === 20)) };
  };
  const get = <K, V>(space: Keyspace<K, V>, key: K) => Promise.resolve(entryOf(space.name, key) as V);
  const getMany = <K, V>(space: Keyspace<K, V>, keys: readonly K[]) =>
    Promise.all(keys.map((it) => get(space, it)));
  const receive = (isAcknowledged: boolean) =>
    acknowledgeReceivedLots({ get, getMany }, [toId("lot", bytesOf(0))], isAcknowledged, { task: "" });
  await expect(receive(false)).rejects.toThrow("39 more by that issuer; Defect 20");
  expect(await receive(true)).toEqual([50]);
});

test.each([
  [{ open: 1, isPending: false }, 1],
  [{ open: 0, isPending: true }, 1],
  [{ open: 0, isPending: false }, 0],
])(
  "SH-3 if the node reports nothing, a lot with the proven marks %o has %i warnings",
  async (counts, expected) => {
    const client = {
      api: { call: () => Promise.resolve({ items: [] }) },
      getMany: (space: object) => Promise.resolve(space === recallCounts ? [counts] : []),
    };
    const lot = idToText("lot", toId("lot", bytesOf(0)));
    expect(await checkedWarningLines(client as never, [lot])).toHaveLength(expected);
  },
);

test.each([
  [15, false],
  [16, true],
])("OP-4 RC-18 a delivery with %i other marks makes the list of customers warn: %s", async (open, warns) => {
  vi.spyOn(PartnerList, "read").mockResolvedValueOnce({ describe: () => "", get: () => undefined } as never);
  const entries: Record<string, unknown> = {
    [outsideDeliveries.name]: {
      note: { items: [{ lot: bytesOf(0), quantity: 1, returned: 0, offered: 0 }] },
    },
    [recallCounts.name]: { open },
  };
  const client = {
    me: () => Promise.resolve(bytesOf(1)),
    require: () => Promise.resolve({}),
    get: () => Promise.resolve(1),
    getMany: ({ name }: { name: string }) => Promise.resolve([entries[name]]),
  };
  const { gap = "" } = await recalledDeliveries(client as never, toId("rcll", bytesOf(2)));
  expect(gap.includes("may be incomplete")).toBe(warns);
});
