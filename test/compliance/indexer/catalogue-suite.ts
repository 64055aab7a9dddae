/** Tests of design search and titles. They run on both databases. */
import { idToText, utf8ToBytes } from "@touchmark/core";
import { expect, test } from "vitest";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import type { IndexedNode } from "../../../packages/services/test/indexer/indexed-node.ts";
import {
  type PlantedDesign,
  plantDesign,
  plantedDesigner,
  plantedId,
} from "../../../packages/services/test/indexer/planted-designs.ts";
import { caughtUp, EVENTUALLY, type NewDatabase } from "./indexing-suite.ts";

type Query = Readonly<Record<string, string>>;

/** Oldest first. */
const CATALOGUE: readonly PlantedDesign[] = [
  { key: "hub", title: "Wheel hub", price: 250, tags: ["rover", "spare part"], policy: "licensed" },
  { key: "cap", title: "Hub cap for wheels", price: 50, designer: "Zoë Müller", tags: ["rover"] },
  { key: "axle", title: "Axle", description: "Fits the wheel\nhub.", price: 250, licence: "MIT" },
  { key: "gear", title: "齿轮箱", price: 10, currency: "USD" },
  { key: "old", title: "Wheel hub", status: "RETIRED" },
  { key: "odd", title: '"*" OR (', description: "battery boxes", price: 900 },
];

async function catalogueNode(
  database: NewDatabase,
  designs = CATALOGUE,
  files = new Map<string, Uint8Array>(),
) {
  const designers = ["Ada", "Zoë Müller", "Nul\0"].map(plantedDesigner);
  const node = await caughtUp(new FakeChainReader(designers), await database(), files);
  for (const it of designs) node.chain.append(plantDesign(it, files));
  await node.catchUp();
  await expect
    .poll(
      () => node.indexer.query("SELECT 1 FROM metadata WHERE retry_at = 0 AND status = 'missing'"),
      EVENTUALLY,
    )
    .toEqual([]);
  return node;
}

/** The titles of all pages. */
async function titles(node: IndexedNode, query: Query): Promise<readonly unknown[]> {
  const { items, next, code } = await node.get("/v1/search/designs", { query });
  expect(code, `${node.warnings}`).toBeUndefined();
  return [
    ...items.map((it) => it["title"]),
    ...(next === undefined ? [] : await titles(node, { ...query, after: next })),
  ];
}

async function named(node: IndexedNode, kind: string, q: string): Promise<readonly unknown[]> {
  return (await node.get("/v1/names", { query: { kind, q } })).items.map((it) => it["id"]);
}

function versionId(key: string, seq = 1): string {
  return idToText("vers", plantedId("vers", `${key} ${seq}`));
}

export function catalogueSuite(database: NewDatabase): void {
  test("search ranks, filters and sorts, with the same results at any page size", async () => {
    const node = await catalogueNode(database);
    const [hub, cap, axle, gear, , odd] = CATALOGUE.map((it) => it.title);
    const cases: readonly (readonly [Query, readonly unknown[]])[] = [
      [{ q: "wheel HUB" }, [hub, cap, axle]],
      [{ q: "wheel hub", sort: "newest" }, [axle, cap, hub]],
      [{ q: "hubs", sort: "price" }, [cap, hub, axle]],
      [{ q: "hub", sort: "price-desc" }, [axle, hub, cap]],
      [{ q: "whe hu" }, [cap, hub, axle]],
      [{ q: "wehel", sort: "price" }, [cap, hub, axle]],
      [{ q: "batery" }, [odd]],
      [{ q: "wheel axle" }, [axle]],
      [{ q: "wheel spoke" }, []],
      [{ q: "zoe muller" }, [cap]],
      [{ q: "spare" }, [hub]],
      [{ q: "batteries box" }, [odd]],
      [{ q: "齿轮" }, [gear]],
      [{ q: '"*" OR (' }, [odd]],
      [{ q: "'; \0 %" }, []],
      [{}, [odd, gear, axle, cap, hub]],
      [{ sort: "price" }, [cap, hub, axle, odd, gear]],
      [{ tags: "Rover" }, [cap, hub]],
      [{ tags: "rover,spare part" }, [hub]],
      [{ tags: "spare" }, []],
      [{ q: "wheel hub", policy: "open" }, [cap, axle]],
      [{ licence: "mit", format: "stl" }, [axle]],
      [{ format: "3mf" }, []],
      [{ designer: idToText("acct", plantedId("acct", "Zoë Müller")) }, [cap]],
      [{ currency: "EUR", maxPrice: "249" }, [cap]],
      [{ q: "wheel hub", currency: "USD" }, []],
    ];
    for (const [query, expected] of cases)
      for (const limit of ["1", "20"])
        expect(await titles(node, { ...query, limit }), JSON.stringify(query)).toEqual(expected);
    const q = Array.from({ length: 33 }, (_, at) => at).join(" ");
    expect(await node.get("/v1/search/designs", { query: { q } })).toMatchObject({
      code: "PARAMETER_INVALID",
    });
  });

  test("a title names the newest available version of each design, and a retired one only if none is", async () => {
    const files = new Map<string, Uint8Array>();
    const node = await catalogueNode(database, CATALOGUE, files);
    const plant = (design: PlantedDesign) => node.chain.append(plantDesign(design, files));
    expect(await named(node, "vers", "WHEEL HUB")).toEqual([versionId("hub")]);
    expect(await named(node, "vers", "Wheel")).toEqual([]);
    plant({ key: "hub", seq: 2, title: "Wheel hub", description: "Stronger" });
    plant({ key: "copy", title: "wheel hub" });
    await expect
      .poll(() => named(node, "vers", "Wheel hub"), EVENTUALLY)
      .toEqual([versionId("copy"), versionId("hub", 2)]);
    plant({ key: "hub", seq: 2, title: "Wheel hub", description: "Stronger", status: "RETIRED" });
    plant({ key: "copy", title: "wheel hub", status: "RETIRED" });
    plant({ ...CATALOGUE[2], key: "axle", title: "Axle", status: "RETIRED" });
    expect(await named(node, "vers", "Wheel hub")).toEqual([versionId("hub")]);
    expect(await titles(node, { q: "stronger" })).toEqual([]);
    expect(await named(node, "vers", "Axle")).toEqual([versionId("axle")]);
    expect(await named(node, "vers", versionId("hub", 2).slice(0, 12))).toEqual([versionId("hub", 2)]);
    expect(await named(node, "acct", "nul\0")).toHaveLength(1);
  });

  test("D-13 a private design is not in the catalogue, and its name or id prefix finds it only for a party", async () => {
    const hidden = { key: "hidden", title: "Vane", policy: "private" } as const;
    const node = await catalogueNode(database, [
      hidden,
      { ...hidden, seq: 2 },
      { key: "old", title: "Vane", status: "RETIRED" },
    ]);
    const found = async (name: string, q: string) => {
      const as = { kind: "member", participant: plantedId("acct", name) } as const;
      return (await node.get("/v1/names", { query: { kind: "vers", q }, as })).items.map((it) => it["id"]);
    };
    for (const query of [{}, { q: "vane" }, { sort: "price" }]) expect(await titles(node, query)).toEqual([]);
    // A private word among the spellings would change the results of a typo.
    expect(await node.indexer.query("SELECT word FROM design_words")).toEqual([]);
    expect(await found("Ada", "Vane")).toEqual([versionId("hidden", 2)]);
    expect(await found("Zoë Müller", "Vane")).toEqual([versionId("old")]);
    expect(await found("Zoë Müller", versionId("hidden").slice(0, 12))).toEqual([]);
  });

  test("late metadata is indexed, and invalid or unattached metadata never is", async () => {
    const [files, late] = [new Map<string, Uint8Array>(), new Map<string, Uint8Array>()];
    const designs = [
      { key: "invalid", title: "", bytes: utf8ToBytes('{"title":"Secret"}') },
      { key: "private", title: "Secret", isAttached: false },
    ];
    const node = await catalogueNode(database, designs, files);
    node.chain.append(plantDesign({ key: "late", title: "Late" }, late));
    expect(await titles(node, {})).toEqual([undefined, undefined, undefined]);
    for (const [digest, bytes] of late) files.set(digest, bytes);
    await expect.poll(() => titles(node, {}), EVENTUALLY).toEqual(["Late", undefined, undefined]);
    expect(await titles(node, { q: "secret" })).toEqual([]);
    const { items } = await node.get("/v1/search/records", { query: { kinds: "vers", sort: "name-desc" } });
    expect(items.map((it) => it["title"])).toEqual(["Late", undefined, undefined]);
    expect(await node.indexer.query("SELECT DISTINCT name FROM lists WHERE title = 'Late'")).toEqual([
      { name: "late" },
    ]);
  });
}
