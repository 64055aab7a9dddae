import { PAGE_MAX } from "@touchmark/api";
import { Api, readEvents } from "@touchmark/client";
import { addNanos, bytesToHex, encode, HOUR, type IdKind, idToText, must, toId } from "@touchmark/core";
import {
  balances,
  catalog,
  delegations,
  designs,
  designVersions,
  employers,
  listAudienceOf,
  manufacturingLedger,
  numberOfKey,
  openRedemptions,
  orders,
  participants,
  publicUnits,
  registry,
  storeKey,
} from "@touchmark/state";
import { describe, expect, test } from "vitest";
import { digestOf, signerOf } from "../../packages/node/test/execution/test-chain.ts";
import {
  ANONYMOUS,
  type Caller,
  get,
  member,
  OPERATOR,
  plant,
  type Query,
} from "../../packages/services/test/api/handlers.ts";
import { memberViewer } from "../../packages/services/test/api/member-viewer.ts";
import { hexTxid, payment, startNode, txidOf } from "../../packages/services/test/api/node.ts";
import { entry } from "../../packages/services/test/indexer/fake-chain-reader.ts";
import { load } from "../../packages/state/test/stories/files.ts";
import { playStory } from "../../packages/state/test/stories/run.ts";

interface Page {
  readonly items: readonly { readonly id: string }[];
  readonly next?: string;
}

/** A node whose database also holds the module records and links of a story, up to the row that contains `stopAt`. */
async function serveStory(file: string, stopAt?: string) {
  const story = load(file, stopAt);
  const { ledger, names } = playStory(story, load);
  const node = await startNode({ access: "members" });
  const spaces = catalog.manifests.filter((it) => it.name !== "engine").flatMap((it) => it.keyspaces);
  const entries = spaces.flatMap((it) => [...ledger.store.entries(it.number)]);
  await plant(
    node,
    entries,
    ledger.blocks.flatMap((it) => it.receipts),
  );
  const as = (name: string) => member(ledger.id(name));
  const id = <Kind extends IdKind>(kind: Kind, label: string) =>
    toId(kind, must(names.ids.get(label), label));
  const text = (kind: IdKind, label: string) => idToText(kind, id(kind, label));
  const list = async (caller: Caller, path: string, query: Query = {}): Promise<Page> => {
    const { items, next } = await get(node, caller, `/v1/${path}`, "", query);
    return { items, next } as Page;
  };
  const ids = async (caller: Caller, path: string, of?: string) =>
    (await list(caller, path, of === undefined ? {} : { of })).items.map((it) => it.id);
  /** The story's participants for whom the route finds the record. */
  const readers = async (template: string, value: string) => {
    const everyone = [...names.ids].filter(([, it]) => ledger.view.get(participants, toId("acct", it)));
    const results = await Promise.all(everyone.map(([name]) => get(node, as(name), template, value)));
    return everyone.flatMap(([name], at) => (results[at]?.["code"] === undefined ? [name] : [])).sort();
  };
  return { node, ledger, as, id, text, list, ids, readers };
}

describe("records and lists", () => {
  test("N-173 N-174 an order, a bid and a sold unit are found only by their parties", async () => {
    const { node, as, text, readers } = await serveStory("bracket-tendered.story");
    const order = text("ordr", "three");
    expect(await readers("/v1/orders/{id}", order)).toEqual(["Arb", "Cy", "Ivo", "Mia"]);
    expect(await readers("/v1/bids/{id}", text("bid", "maxs"))).toEqual(["Cy", "Max"]);
    expect(await readers("/v1/units/{id}", text("unit", "b1"))).toEqual(["Cy"]);
    expect(await readers("/v1/seals/{id}", text("seal", "s1"))).toEqual(["Cy"]);
    expect(await readers("/v1/licences/{id}", text("licn", "ten"))).toEqual(["Ben", "Mia"]);
    const missing = idToText("ordr", toId("ordr", new Uint8Array(20)));
    for (const query of [{}, { height: "1" }, { height: "99" }])
      expect(await get(node, as("Max"), "/v1/orders/{id}", order, query)).toEqual(
        await get(node, as("Max"), "/v1/orders/{id}", missing, query),
      );
  });

  test("AR-6 a backup arbiter finds an order only once it is drawn, and a party can list its overdue orders", async () => {
    const overdue = await serveStory("order-overdue.story", "@53 d");
    const [order, backup] = [overdue.text("ordr", "three"), overdue.text("acct", "Backup")];
    const query = { of: overdue.text("acct", "Cy"), status: "OVERDUE" };
    expect((await overdue.list(overdue.as("Cy"), "orders", query)).items).toMatchObject([{ id: order }]);
    expect(await overdue.ids(overdue.as("Backup"), "orders", backup)).toEqual([]);
    const drawn = await serveStory("order-overdue.story", "order.rule");
    expect(await drawn.ids(drawn.as("Backup"), "orders", backup)).toEqual([order]);
  });

  test("N-174 each party lists its orders by its own id, and a rival's id reveals no bid, order or licence", async () => {
    const { as, text, ids } = await serveStory("bracket-tendered.story");
    for (const name of ["Cy", "Mia", "Ivo", "Arb"])
      expect(await ids(as(name), "orders", text("acct", name)), name).toEqual([text("ordr", "three")]);
    const [max, rfq] = [text("acct", "Max"), text("rfq", "brackets3")];
    // Moe can read the RFQ. Only its links to a rival are private.
    expect(await ids(as("Moe"), "rfqs")).toEqual([rfq]);
    const probes = [
      ["rfqs", max],
      ["bids", max],
      ["orders", text("acct", "Mia")],
      ["versions", text("acct", "Cy")],
      ["versions", max],
    ] as const;
    for (const [path, of] of probes) {
      expect(await ids(OPERATOR, path, of), path).toHaveLength(1);
      expect(await ids(as("Moe"), path, of), path).toEqual([]);
    }
    expect(await ids(as("Moe"), "bids", rfq)).toEqual([text("bid", "moes")]);
    expect(await ids(as("Cy"), "bids", rfq)).toHaveLength(3);
    expect(await ids(as("Cy"), "orders", text("acct", "Mia"))).toHaveLength(1);
    expect(await ids(ANONYMOUS, "versions", text("acct", "Ada"))).toEqual([text("vers", "d1")]);
  });

  test("D-13 no list or event gives an outsider a private version or its kit", async () => {
    const { node, ledger, as, id, text, ids } = await serveStory("bracket-designed.story");
    const hidden = [
      ["versions", text("vers", "d2"), "Mia"],
      ["designs", text("dsgn", "strong"), "Ben"],
      ["kits", text("kit", "quick"), "Mia"],
    ] as const;
    const filters = [
      undefined,
      text("acct", "Ben"),
      text("acct", "Otto"),
      text("vers", "d1"),
      text("vers", "d2"),
    ];
    for (const [path, record, party] of hidden) {
      expect(await ids(as(party), path)).toContain(record);
      expect(await get(node, ANONYMOUS, `/v1/${path}/{id}`, record)).toHaveProperty("record");
      for (const caller of [ANONYMOUS, as("Max"), as("Ada")])
        for (const of of filters)
          expect(await ids(caller, path, of), `${path} of ${of}`).not.toContain(record);
    }
    expect(await ids(as("Ben"), "versions", text("dsgn", "strong"))).toEqual([text("vers", "d2")]);
    const events = ledger.blocks.flatMap((it) => it.receipts).flatMap((it) => it.events);
    const naming = (name: string) => {
      const viewer = memberViewer(ledger.view, ledger.id(name), ledger.now);
      const shown = events.filter((it) => viewer.canSeeEvent(it));
      return shown.filter((it) =>
        Buffer.from(encode(registry.eventSchema, it)).includes(Buffer.from(id("vers", "d2"))),
      );
    };
    expect(naming("Max")).toEqual([]);
    expect(naming("Mia").map((it) => it.kind)).toContain("design.registered");
  });

  test("N-174 the pages of a company's versions do not count its private ones", async () => {
    const { node, ledger, as, id, list } = await serveStory("bracket-designed.story");
    const value = encode(designVersions.value, must(ledger.view.get(designVersions, id("vers", "d2")), "d2"));
    const receipt = must(
      ledger.blocks.flatMap((it) => it.receipts).findLast((it) => it.events[0]?.kind === "design.registered"),
      "d2",
    );
    const planted = Array.from({ length: PAGE_MAX + 1 }, (_, at) =>
      toId("vers", digestOf(`${at}`).slice(0, 20)),
    );
    const events = planted.flatMap((version) => receipt.events.map((it) => ({ ...it, version })));
    await plant(
      node,
      planted.map((it) => ({ key: storeKey(designVersions, it), value })),
      [{ ...receipt, events }],
    );
    for (const kind of ["acct", "dsgn"] as const) {
      const pageOf = (name: string) =>
        list(as("Max"), "versions", { of: idToText(kind, toId(kind, ledger.id(name))) });
      expect(await pageOf("Ben")).toEqual(await pageOf("Sue"));
    }
  });

  test("N-174 a company's parts neither fill nor add pages of designs and versions", async () => {
    const { node, ledger, as, id, text, list } = await serveStory("bracket-designed.story");
    const template = must(ledger.view.get(designVersions, id("vers", "d2")), "d2");
    const entries = Array.from({ length: PAGE_MAX + 1 }, (_, at) => {
      const bytes = digestOf(`${at}`).slice(0, 20);
      const [design, head] = [toId("dsgn", bytes), toId("vers", bytes)];
      const part = { number: `P-${at}`, revision: "A", name: "Washer", unit: "pcs" } as const;
      return [
        entry(designs, design, { owner: ledger.id("Ben"), head, seq: 1, current: 0, status: "PART" }),
        entry(designVersions, head, { ...template, design, part }),
      ];
    });
    await plant(node, entries.flat());
    for (const path of ["designs", "versions"])
      for (const query of [{}, { of: text("acct", "Ada") }]) {
        const { items, next } = await list(as("Max"), path, query);
        expect(items, path).toHaveLength(1);
        expect(next, path).toBeUndefined();
      }
  });

  test("N-173 a customer is denied the routes for businesses, and reads its own records", async () => {
    const { node, ledger, as, text, ids } = await serveStory("assembly-ordered.story");
    const routes = ["machines", "programmes", "proposals", "participants/{id}/reputation"];
    const codes = () =>
      Promise.all(
        routes.map(async (it) => (await get(node, as("Cy"), `/v1/${it}`, text("acct", "Mia")))["code"]),
      );
    expect(await codes()).toEqual(routes.map(() => undefined));
    expect(await ids(as("Cy"), "offers")).not.toEqual([]);
    const record = {
      ...must(ledger.view.get(participants, ledger.id("Cy")), "Cy"),
      status: "ADMITTED",
    } as const;
    await plant(node, [
      { key: storeKey(participants, ledger.id("Cy")), value: encode(participants.value, record) },
    ]);
    expect(await codes()).toEqual(routes.map(() => "ACCESS_DENIED"));
    expect(await ids(as("Cy"), "offers")).toEqual([]);
    expect(await ids(as("Cy"), "orders")).not.toEqual([]);
  });

  test.each(["ADMITTED", "UNVERIFIED"] as const)(
    "L-37 a new %s account reads exactly what a visitor reads, until a business employs it",
    (status) => {
      const { ledger } = playStory(load("bracket-tendered.story"), load);
      const [{ view, now }, id, company] = [ledger, toId("acct", new Uint8Array(20)), ledger.id("Max")];
      ledger.plant(participants, id, { ...must(view.get(participants, company), "Max"), roles: [], status });
      const entries = manufacturingLedger.keyspaces.flatMap(({ name, number }) =>
        [...ledger.store.entries(number)].map((it) => ({ name, ...it })),
      );
      const events = ledger.blocks.flatMap((it) => it.receipts).flatMap((it) => it.events);
      const readBy = (viewer: ReturnType<typeof memberViewer>) => [
        ...entries.filter((it) => viewer.canSeeStored(it.key, it.value)).map((it) => it.name),
        ...events.filter((it) => viewer.canSeeEvent(it)).map((it) => it.kind),
      ];
      const visitor = readBy(memberViewer(ledger.view, undefined, now));
      expect(readBy(memberViewer(ledger.view, id, now))).toEqual(visitor);
      expect(visitor).not.toContain("machines");
      const staff = {
        roles: ["finance"],
        limit: undefined,
        period: HOUR,
        spent: [],
        administers: undefined,
        appointedBy: undefined,
        generation: 0,
      } as const;
      ledger.plant(participants, company, {
        ...must(ledger.view.get(participants, company), "the company"),
        staffGeneration: 0,
      });
      const scope = { ops: [], objects: undefined, limits: [], until: now };
      ledger.plant(
        delegations,
        { from: company, to: id },
        { id: toId("dlgt", id), accepted: true, ...scope, staff },
      );
      ledger.plant(employers, id, [{ company, generation: 0 }]);
      expect(readBy(memberViewer(ledger.view, id, now))).toContain("machines");
      expect(readBy(memberViewer(ledger.view, id, addNanos(now, HOUR)))).toEqual(visitor);
    },
  );

  test.each(["bracket-tendered.story", "offers.story"])(
    "L-38 in %s, orders, jobs and lots change no record that a rival lists, other than reputation",
    (file) => {
      const { ledger } = playStory(load(file), load);
      const hasEvent = (block: (typeof ledger.blocks)[number], pattern: RegExp) =>
        block.receipts.some(({ events }) => events.some((it) => pattern.test(it.kind)));
      const blocks = ledger.blocks.filter(
        (it) =>
          hasEvent(it, /^(?:order|job|lot)\./) &&
          !hasEvent(it, /^(?:offer|machine|programme|certificate)\.|^seal\.provisioned/),
      );
      const numbers = new Set(blocks.flatMap((it) => it.writes).map((it) => numberOfKey(it.key)));
      const shared = manufacturingLedger.keyspaces.filter(
        (it) => numbers.has(it.number) && listAudienceOf(it.visibility),
      );
      expect(shared.map((it) => it.name).filter((it) => it !== "reputation")).toEqual([
        "blocks",
        "ledgerHead",
      ]);
    },
  );

  test("N-174 among thousands of hidden orders, pages are bounded and complete, and cursors can be neither read nor chosen", async () => {
    const { node, ledger, as, id, text, list } = await serveStory("bracket-tendered.story");
    const order = must(ledger.view.get(orders, id("ordr", "three")), "the order");
    const own = encode(orders.value, { ...order, terms: { ...order.terms, maker: ledger.id("Max") } });
    const hidden = encode(orders.value, order);
    const planted = Array.from({ length: 2.5 * PAGE_MAX }, (_, at) =>
      toId("ordr", digestOf(`order ${at}`).slice(0, 20)),
    );
    const isOwn = (at: number) => at % 50 === 0;
    await plant(
      node,
      planted.map((it, at) => ({ key: storeKey(orders, it), value: isOwn(at) ? own : hidden })),
    );
    const pages = [await list(as("Max"), "orders")];
    for (let after = pages[0]?.next; after !== undefined; after = pages.at(-1)?.next)
      pages.push(await list(as("Max"), "orders", { after }));
    expect(pages.length).toBe(3);
    const expected = planted.filter((_, at) => isOwn(at)).map((it) => idToText("ordr", it));
    expect(pages.flatMap((it) => it.items.map((item) => item.id)).sort()).toEqual(expected.sort());
    const cursors = pages.map((it) => it.next).join();
    expect(planted.filter((it) => cursors.includes(bytesToHex(it.subarray(0, 6))))).toEqual([]);
    for (const after of [bytesToHex(encode(orders.key, id("ordr", "three"))), "00".repeat(32)])
      expect(await get(node, as("Max"), "/v1/orders", "", { after })).toMatchObject({
        code: "PARAMETER_INVALID",
      });
    const byIndex = await list(as("Cy"), "orders", { of: text("acct", "Cy") });
    expect(byIndex).toEqual({ items: [expect.objectContaining({ id: text("ordr", "three") })] });
  });

  test("N-178 invited makers see an RFQ and its best open price while bidding lasts, and others see neither", async () => {
    const { node, as, text, readers } = await serveStory("open-bids.story", "unitPrice=491");
    const [route, rfq] = ["/v1/rfqs/{id}/best-price", text("rfq", "one")];
    for (const template of ["/v1/rfqs/{id}", route])
      expect(await readers(template, rfq)).toEqual(["Arb", "Cy", "Max", "Moe"]);
    expect(await get(node, as("Max"), route, rfq)).toEqual({ rfq, currency: "EUR", unitPrice: 495 });
    expect(await readers("/v1/bids/{id}", text("bid", "moes2"))).toEqual(["Cy", "Moe"]);
  });

  test.each([
    ["open bidding has closed", "open-bids.story", "rfq.choose", "one"],
    ["a sealed bid has been revealed", "bracket-tendered.story", "rfq.reveal bid=mias", "brackets3"],
  ])("N-178 there is no best price once %s", async (_, file, stopAt, label) => {
    const { node, as, text } = await serveStory(file, stopAt);
    const rfq = text("rfq", label);
    expect(await get(node, as("Max"), "/v1/rfqs/{id}/best-price", rfq)).toEqual({ rfq, currency: "EUR" });
  });

  test("L-38 the price at which a design is offered is not in its public record", async () => {
    const { node, as, text, readers } = await serveStory("design-sold.story", "design.rescind");
    const design = text("dsgn", "strong");
    expect(await readers("/v1/designs/{id}/offer", design)).toEqual(["Ben", "Cy"]);
    expect(await get(node, as("Cy"), "/v1/designs/{id}/offer", design)).toMatchObject({
      record: { price: { amount: 400 } },
    });
    expect(JSON.stringify(await get(node, ANONYMOUS, "/v1/designs/{id}", design))).not.toContain("amount");
  });

  test("L-38 placing a bid changes no record that a rival can read, other than the RFQ", () => {
    const { ledger } = playStory(load("bracket-bids.story"), load);
    const { writes } = must(ledger.blocks.at(-1), "the block with the last bid");
    const written = manufacturingLedger.keyspaces.filter(({ number }) =>
      writes.some(({ key }) => numberOfKey(key) === number),
    );
    const shared = written.filter(({ visibility }) => listAudienceOf(visibility));
    expect(written.map((it) => it.name)).toContain("bids");
    expect(shared.map((it) => it.name)).toEqual(["blocks", "ledgerHead"]);
  });

  test("L-38 a refusal does not show a buyer how much of an offer is left, and shows a balance to its holder", () => {
    const { ledger } = playStory(load("private-details.story"), load);
    const refusals = ledger.blocks.flatMap((it) => it.receipts).flatMap((it) => it.refusal ?? []);
    expect(refusals.slice(-2).map(({ data }) => data.map((it) => it.name))).toEqual([
      [],
      ["free", "amount", "currency"],
    ]);
  });

  test("N-176 a proof of a hidden entry and of an absent one fail with the same error", async () => {
    const { node, ledger, as, id } = await serveStory("bracket-tendered.story");
    const prove = (caller: Caller, key: Uint8Array) => get(node, caller, "/v1/proofs/{key}", bytesToHex(key));
    const keys = [
      storeKey(orders, id("ordr", "three")),
      storeKey(orders, toId("ordr", new Uint8Array(20))),
      storeKey(balances, { account: ledger.id("Cy"), currency: "EUR" }),
      storeKey(balances, { account: ledger.id("Cy"), currency: "USD" }),
      Uint8Array.of(0, balances.number, 0xff),
      Uint8Array.of(0x80, 0x10, 0),
    ];
    for (const key of keys) {
      expect(await prove(as("Max"), key)).toMatchObject({ code: "ACCESS_DENIED" });
      expect(await prove(ANONYMOUS, key)).toMatchObject({ code: "SIGN_IN_REQUIRED" });
    }
    // A proof needs a block with a certificate.
    await node.loop.commit([]);
    // The story's entries are not in the tree, and an absent balance would need the proof of one (T-21).
    const ownAbsent = storeKey(openRedemptions, { account: ledger.id("Max"), currency: "USD" });
    expect(await prove(as("Max"), ownAbsent)).toHaveProperty("proof");
    expect(await prove(ANONYMOUS, storeKey(publicUnits, toId("unit", new Uint8Array(20))))).toHaveProperty(
      "proof",
    );
  });
});

describe("transactions and events", () => {
  test("N-175 only the sender reads a transaction's operations and refusal details, and the payee reads its event", async () => {
    const node = await startNode({ access: "members" });
    const { loop } = node;
    const [paid, refused, pending] = [payment(loop, 4_321), payment(loop, 900_000_000), payment(loop, 4_321)];
    await loop.commit([paid, refused]);
    node.server.service.received.add({ txid: txidOf(pending), bytes: pending });
    const [ada, ben, cy] = ["Ada", "Ben", "Cy"].map((it) => member(loop.builder.idOf(it)));
    const read = (caller: Caller | undefined, bytes: Uint8Array) =>
      get(node, must(caller, "a caller"), "/v1/transactions/{txid}", hexTxid(bytes));
    for (const caller of [ada, OPERATOR]) {
      for (const bytes of [paid, refused, pending])
        expect(await read(caller, bytes)).toHaveProperty("transaction.ops");
      expect(await read(caller, refused)).toHaveProperty("failure.details.0.name", "free");
    }
    for (const caller of [ben, cy, ANONYMOUS]) {
      for (const bytes of [paid, refused, pending])
        expect(await read(caller, bytes)).not.toHaveProperty("transaction");
      expect(await read(caller, refused)).toMatchObject({ status: "failed", failure: { details: [] } });
      expect(await read(caller, paid)).toMatchObject({
        status: "ok",
        events: caller === ben ? [{ amount: 4_321 }] : [],
      });
    }
  });

  test("N-177 a member's feed has only its events, and the reader passes withheld ones without reconnecting", async () => {
    const { loop, url } = await startNode({ access: "members" });
    const { builder } = loop;
    const pay = (from: string, to: string, amount: number) =>
      builder.transfer(from, to, amount, builder.nextTime);
    await loop.commit([
      pay("Ada", "Ben", 1),
      pay("Ada", "Cy", 2),
      pay("Ada", "Ben", 3),
      pay("Ben", "Ada", 4),
      pay("Cy", "Ben", 5),
      pay("Ada", "Ben", 6),
    ]);
    await loop.commit([pay("Ada", "Ben", 7)]);
    await loop.commit([pay("Ben", "Cy", 8)]);
    const disconnections: unknown[] = [];
    const apis = [new Api({ url, credentials: { signer: signerOf("Cy") } })];
    const seen: string[] = [];
    for await (const { cursor, event } of readEvents({
      apis,
      from: "1.4",
      onDisconnect: (it) => disconnections.push(it),
    })) {
      seen.push(`${cursor} ${event["amount"]}`);
      if (cursor === "4.1") break;
    }
    expect(seen).toEqual(["2.2 2", "2.5 5", "4.1 8"]);
    expect(disconnections).toEqual([]);
  });
});
