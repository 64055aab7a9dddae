/** Tests of names, makers, RFQ matches and lot traces on ledger stories. They run on both databases. */
import { addNanos, DAY, Duration } from "@touchmark/core";
import { expect, test } from "vitest";
import { ANONYMOUS } from "../../../packages/services/test/api/handlers.ts";
import type { RouteCall } from "../../../packages/services/test/indexer/indexed-node.ts";
import { caughtUp, type NewDatabase, story } from "./indexing-suite.ts";
import { PlayedStory } from "./stories.ts";

function machine(owner: string, key: string, region: string, tags: string): string {
  return `+1 s | ${owner} | machine.register type=fabricator model=F serial=${key} site="" region="${region}" tags=[${tags}] key=key(${key}) proof=possession(machine, ${key}, ${owner}) -> mach ${key} | ok`;
}

const AGREEMENT = `{version=d1 currency=EUR inspectionFee=0 lateMax=10 d lateBpsPerDay=0 lateCapBps=0 window=3 d requiresSeal=no requiresInspection=no lotStandards=[] unitStandards=[] activation=buyer bond=600 arbiter=Arb arbiterFee=600 termsDigest=digest(terms) jurisdiction=DE market=EU quantity=1}`;

/** Mia has completed an order. Only Max has a certified machine. The bids show what the ledger decides. */
const MAKERS = [
  machine("Mia", "bavarian", "DE-BY", '"process:fdm", "material:PLA"'),
  machine("Mia", "swiss", "CH", '"process:sls", "material:PA12"'),
  machine("Max", "dutch", "NL", '"process:fdm", "material:PA12"'),
  machine("Moe", "idle", "FR", '"process:fdm"'),
  "+1 s | Moe | machine.suspend machine=idle | ok",
  "+1 s | Std | accreditation.grant standard=gauging holder=Otto office=lab until=@900 d | ok",
  "+1 s | Max | assessor.appoint assessor=Otto | ok",
  "+1 s | Otto | certificate.issue subject={machine id=dutch} standard=gauging verdict=PASS values=[] digest=digest(r) until=+5 d -> cert good | ok",
  `+1 s | Cy | rfq.publish agreement=${AGREEMENT} maxUnitPrice=600 dueAt=@90 d eligibility={standards=[gauging] tags=["process:fdm"] regions=[] minCompleted=0 maxDisputedBps=10000 invited=[]} bidding={open tick=10} closesAt=@60 d -> rfq strict | ok`,
  "+1 s | Mia | rfq.bid rfq=strict unitPrice=500 dueAt=@80 d machine=bavarian qualifications=[] | NOT_ELIGIBLE criterion=standards",
  "+1 s | Moe | rfq.bid rfq=strict unitPrice=500 dueAt=@80 d machine=idle qualifications=[] | NOT_ELIGIBLE criterion=machine",
  "+1 s | Max | licence.take version=d1 quota=1 until=@300 d -> licn maxs1 | ok",
  "+1 s | Max | rfq.bid rfq=strict unitPrice=500 dueAt=@80 d licence=maxs1 machine=dutch qualifications=[{certificate id=good}] | ok",
].join("\n");

/** Unit X1 is made from a merge of a part of `first` and all of `second`. Nothing is made from `unused`. */
const MIXED = [
  "+1 s | Sue | lot.register class=PA12 unit=mg quantity=900000 producedAt=@0 s digest=digest(a) -> lot first | ok",
  "+1 s | Sue | lot.register class=PA12 unit=mg quantity=600000 producedAt=@0 s digest=digest(b) -> lot second | ok",
  "+1 s | Sue | lot.split lot=first quantities=[400000, 100000] -> lot part, lot unused | ok",
  "+1 s | Sue | lot.merge lots=[part, second] digest=digest(m) -> lot blend | ok",
  "+1 s | Sue | shipment.despatch reference=P-5 receiver=Mia ssccs=[] until=+9 d items=[{lot lot=blend quantity=1000000}] -> ship mixedShipment, lot mixed | ok",
  "+1 s | Mia | shipment.receive shipment=mixedShipment differences=[] | ok",
  "+1 s | Mia | job.open purpose={stock version=d2 licence=ten} machine=press lots=[{lot=mixed quantity=1000000}] quantity=2 settingsDigest=digest(own) dueBy=+9 d -> job stock | ok",
  "+1 s | Mia with machine press | job.start job=stock content=digest(stronger bracket) | ok",
  "+1 s | Mia | job.produce job=stock units=[{serial=X1 fingerprints=[]}, {serial=X2 fingerprints=[]}] scrap=0 consumed=[{lot=mixed quantity=1000000}] | ok",
  "+1 s | Mia | job.close job=stock | ok",
].join("\n");

type Traced = { readonly edges: readonly object[] };
type Unit = { readonly serial: string } | { readonly record: { readonly serial: string } };

export function productionSuite(database: NewDatabase): void {
  test("names and id prefixes find only the records that the caller may read", async () => {
    const it = story();
    const node = await caughtUp(it.chain(), await database());
    const found = async (kind: string, q: string, as?: RouteCall["as"]) => {
      const { items, code } = await node.get("/v1/names", { query: { kind, q }, ...(as && { as }) });
      return code ?? items.map((item) => item["id"]);
    };
    const order = it.id("ordr", "three");
    expect(await found("stnd", "vdi 2617")).toEqual([it.id("stnd", "gauging")]);
    expect(await found("mach", "m1")).toEqual([it.id("mach", "press")]);
    expect(await found("unit", "M1")).toEqual([]);
    expect(await found("lot", "pa12")).toEqual(
      ["grey", "white", "greyStock", "whiteStock"].map((name) => it.id("lot", name)),
    );
    expect(await found("lot", "pa12", it.member("Mia"))).toEqual([it.id("lot", "white")]);
    expect(await found("ordr", order.slice(0, 7), it.member("Cy"))).toEqual([order]);
    expect(await found("ordr", order, it.member("Max"))).toEqual([]);
    expect(await found("ordr", order, ANONYMOUS)).toBe("SIGN_IN_REQUIRED");
    expect(await found("unit", "b1", it.member("Mia"))).toEqual([it.id("unit", "b1")]);
    expect(await found("unit", "b1", it.member("Max"))).toEqual([]);
    expect(await found("unit", it.id("unit", "b1").slice(0, 6), it.member("Max"))).toEqual([]);
  });

  test("makers are found by machine, region, certificate and track record, and match an RFQ as on the ledger", async () => {
    const it = new PlayedStory("bracket-delivered.story", MAKERS);
    const node = await caughtUp(it.chain(), await database());
    node.now = it.ledger.now;
    const makers = async (query: Readonly<Record<string, string>>): Promise<readonly unknown[]> => {
      const { items, next } = await node.get("/v1/search/makers", { query: { ...query, limit: "1" } });
      return [
        ...items.map((item) => item["name"]),
        ...(next === undefined ? [] : await makers({ ...query, after: next })),
      ];
    };
    const rfqs = async (name: string) =>
      (
        await node.get("/v1/search/records", {
          query: { kinds: "rfq", statuses: "OPEN" },
          as: it.member(name),
        })
      ).items;
    expect([await rfqs("Otto"), await rfqs("Sue")]).toMatchObject([[{ id: it.id("rfq", "strict") }], []]);
    const standard = it.id("stnd", "gauging");
    expect(await makers({ process: "FDM", region: "EU" })).toEqual(["Mia", "Max"]);
    expect(await makers({ process: "fdm", region: "de" })).toEqual(["Mia"]);
    expect(await makers({ q: "mi" })).toEqual(["Mia"]);
    expect(await makers({ q: "Maxx" })).toEqual(["Max"]);
    expect(await makers({ region: "DE-BW" })).toEqual([]);
    expect(await makers({ process: "sls", region: "EU" })).toEqual([]);
    expect(await makers({ process: "fdm", material: "pa12" })).toEqual(["Max"]);
    expect(await makers({ minCompleted: "1", maxDisputedBps: "0" })).toEqual(["Mia"]);
    expect(await makers({ standard })).toEqual(["Max"]);

    const id = it.id("rfq", "strict");
    const matches = (call: RouteCall = {}) =>
      node.get<{ name: string; reasons: { criterion: string; isMet: boolean }[] }>("/v1/rfqs/{id}/makers", {
        id,
        ...call,
      });
    const qualifications = [{ id: it.id("cert", "good") }];
    expect((await matches()).items).toMatchObject([
      { name: "Max", machine: { id: it.id("mach", "dutch") }, qualifications },
    ]);
    const { items } = await matches({ query: { include: "all" } });
    const unmet = items.map(({ name, reasons }) => [
      name,
      reasons.filter((r) => !r.isMet).map((r) => r.criterion),
    ]);
    expect(Object.fromEntries(unmet)).toMatchObject({
      Max: [],
      Mia: ["standards"],
      Moe: ["machine", "standards"],
    });
    expect(await matches({ as: it.member("Sue") })).toMatchObject({ code: "RECORD_NOT_FOUND" });

    node.now = addNanos(node.now, Duration.of(6n * DAY));
    expect(await makers({ standard })).toEqual([]);
    expect((await matches()).items).toEqual([]);
  });

  test("a lot is traced through a split and a merge with its quantities, and only as far as the caller's direct partners", async () => {
    const it = new PlayedStory("bracket-delivered.story", MIXED);
    const node = await caughtUp(it.chain(), await database());
    const serials = async (route: string, call: RouteCall): Promise<readonly string[]> => {
      const { items, next } = await node.get<Unit>(route, { ...call, query: { ...call.query, limit: "1" } });
      const rest =
        next === undefined ? [] : await serials(route, { ...call, query: { ...call.query, after: next } });
      return [...items.map((unit) => ("record" in unit ? unit.record : unit).serial), ...rest].sort();
    };
    const lot = (name: string) => it.id("lot", name);
    const white = lot("white");
    const trace = async (records: string, member?: string, query = {}) =>
      (
        await node.get<Traced>("/v1/trace", {
          query: { records, ...query },
          ...(member && { as: it.member(member) }),
        })
      ).items[0];
    expect(await serials("/v1/units", { query: { of: lot("second") } })).toEqual(["X1", "X2"]);
    expect(await trace(lot("first"), "Sue", { limit: "1" })).toMatchObject({
      balance: { total: 900_000, inStock: 400_000, split: 500_000 },
      edges: [{ kind: "split", record: lot("part"), quantity: 400_000 }],
      next: 1,
    });
    expect((await trace(lot("first"), "Sue", { after: "1" }))?.edges).toMatchObject([
      { record: lot("unused") },
    ]);
    const [mixed, job, backward] = [lot("mixed"), it.id("job", "stock"), { direction: "backward" }];
    expect((await trace(lot("blend"), "Sue", backward))?.edges).toMatchObject([
      { kind: "merged", record: lot("part"), quantity: 400_000 },
      { kind: "merged", record: lot("second"), quantity: 600_000 },
    ]);
    const sold = await trace(mixed, "Sue");
    expect(sold).toMatchObject({
      balance: { shipped: 1_000_000, consumed: 0 },
      edges: [{ kind: "shipped", partner: it.id("acct", "Mia") }],
    });
    expect(sold).not.toHaveProperty("status");
    expect((await trace(mixed, "Mia", backward))?.edges).toMatchObject([
      { kind: "received", partner: it.id("acct", "Sue") },
    ]);
    expect((await trace(mixed, "Mia"))?.edges).toMatchObject([{ kind: "consumed", record: job }]);
    expect(await trace(mixed)).toMatchObject({
      balance: { total: 1_000_000, consumed: 1_000_000, shipped: 0 },
    });
    expect((await trace(job, "Mia"))?.edges).toMatchObject([{ kind: "made" }, { kind: "made" }]);
    expect(await trace(job, "Sue")).toBeUndefined();
    expect(await trace(lot("first"), "Mia")).toBeUndefined();
    expect(await serials("/v1/units", { query: { of: white }, as: it.member("Mia") })).toEqual([]);
    expect(await serials("/v1/units", { query: { of: white }, as: it.member("Cy") })).toEqual([
      "B1",
      "B2",
      "B3",
    ]);
  });
}
