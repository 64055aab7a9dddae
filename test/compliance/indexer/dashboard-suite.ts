/** Tests of the figures on home pages. They run on both databases. */
import { type DashboardName, getDashboard } from "@touchmark/api";
import { DAY, fromJson, isRejection, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { caughtUp, type NewDatabase } from "./indexing-suite.ts";
import { PlayedStory } from "./stories.ts";

async function open(database: NewDatabase, file: string, rows?: string) {
  const story = new PlayedStory(`${file}.story`, rows);
  const node = await caughtUp(story.chain(), await database());
  node.now = story.ledger.now;
  const get = (path: string, company: string, query = {}, as = company) =>
    node.get(path, { query: { company: story.id("acct", company), ...query }, as: story.member(as) });
  /** Each list by name, and the sum of each metric by unit. */
  const read = async (company: string, name: DashboardName, as = company) => {
    const found = fromJson(getDashboard.response.schema, await get("/v1/dashboard", company, { name }, as));
    if (isRejection(found)) throw new Error(`invalid dashboard: ${node.warnings}`);
    return Object.fromEntries<unknown>([
      ...found.lists.map((it) => [it.name, it] as const),
      ...found.metrics.map(
        ({ name: metric, totals }) =>
          [
            metric,
            totals.map((it) => `${it.days.reduce((a, b) => a + b)} ${it.unit}`.trim()).join(),
          ] as const,
      ),
    ]);
  };
  const earnings = async (name: string) =>
    (await node.get("/v1/balances/{id}/earnings", { id: story.id("acct", name) })).items;
  return { story, node, get, read, earnings };
}

const FAILED_TWICE = `+1 s | Mia | job.open purpose={order order=three} machine=press lots=[{lot=white quantity=1500000}] quantity=3 settingsDigest=digest(settings) dueBy=due -> job run | ok
+1 s | Mia with machine press | job.start job=run content=digest(stronger bracket) | ok
+1 s | Mia | job.produce job=run units=[{serial=B1 fingerprints=[]}, {serial=B2 fingerprints=[]}] scrap=1 consumed=[{lot=white quantity=1500000}] -> unit b1, unit b2 | ok
+1 s | Ivo | job.inspect unit=b1 instrument=cmm values=[{code=D1 value=9000}] digest=digest(r) | ok
+1 s | Mia | unit.rework unit=b1 digest=digest(r) | ok
+1 d | Ivo | job.inspect unit=b1 instrument=cmm values=[{code=D1 value=9100}] digest=digest(r) | ok`;

const FAILED_SAMPLE = "result={counted sample={size=20 defective=3 acceptanceNumber=1}} digest=digest(r)";
const FACTORY = `+1 s | Sue | job.declare output={batch version=part quantity=70 scrap=30 number=B0} consumed=[] -> job j0, lot mistake | ok
+1 s | Sue | batch.reverse lot=mistake reason=Mistake quantity=70 returned=[] | ok
+1 s | Sue | job.declare output={batch version=part quantity=900 scrap=100 number=B1} consumed=[] -> job j1, lot good | ok
+1 s | Sue | job.declare output={batch version=part quantity=200 scrap=0 number=B2} consumed=[] -> job j2, lot bad | ok
+1 s | Sue | lot.import rows=[{version=part quantity=7 number=I1 isQuarantined=no pieces={seed=digest(s) root=digest(r) serials={pattern prefix=R start=1 digits=4 suffix=""}}}] -> job j3, lot bought | ok; job.produced
+1 s | Sue | batch.inspect batch=bought ${FAILED_SAMPLE} | ok
+1 s | Sue | batch.inspect batch=bad ${FAILED_SAMPLE} | ok
+1 s | Cy | purchase.create reference=P3 supplier=Sue currency=EUR payment={outside} lines=[{version=part quantity=50 dueAt=due received=0}] -> pord late | ok
+1 s | Sue | purchase.confirm purchase=late | ok
+1 s | Sue | shipment.despatch reference=D3 receiver=Cy order=late ssccs=[] until=@20 d items=[{lot lot=good line=0 quantity=5}] -> ship partial | ok
+1 s | Cy | shipment.receive shipment=partial differences=[] | ok
+1 s | Sue | shipment.despatch reference=D4 receiver=Cy order=late ssccs=[] until=@20 d items=[{lot lot=good line=0 quantity=15}] | ok`;

const STAFF = `+1 s | Mia | delegation.invite to=Max roles=[finance] period=1 d until=@90 d -> dlgt clerk | ok
+1 s | Max | delegation.accept from=Mia delegation=clerk | ok
+1 s | Mia | delegation.invite to=Otto roles=[quality] period=1 d until=@90 d -> dlgt tester | ok
+1 s | Otto | delegation.accept from=Mia delegation=tester | ok`;

export function dashboardSuite(database: NewDatabase): void {
  test("a workshop's sales and earnings leave out a refund, and its totals cover 30 days", async () => {
    const { node, read, earnings } = await open(database, "bracket-void");
    expect(await read("Mia", "maker")).toMatchObject({
      made: "3 pcs",
      sales: `${150 + 698 + 160 + 5994} EUR`,
      ordersDue: { total: 0 },
    });
    expect(await earnings("Mia")).toMatchObject([{ source: "sale", amount: 5994 }]);
    expect(await read("Ben", "designer")).toEqual({ royalties: "466 EUR" });
    node.now = Nanos.of(node.now + 29n * DAY);
    expect(await read("Mia", "maker")).toMatchObject({ made: "", sales: "7002 EUR" });
  });

  test("units that a maker declares count as output", async () => {
    expect(await (await open(database, "shop-order")).read("Mia", "maker")).toMatchObject({ made: "2 pcs" });
  });

  test("a unit that fails twice is two failures and one reject", async () => {
    const { read, get } = await open(database, "bracket-ordered", FAILED_TWICE);
    expect(await read("Mia", "maker")).toMatchObject({
      made: "2 pcs",
      scrapped: "1 pcs",
      rejected: "1 pcs",
      ordersDue: { total: 1, urgent: 0 },
    });
    const failure = { name: "B1", note: "D1 is out of tolerance" };
    expect(await read("Mia", "quality")).toMatchObject({
      failed: "2",
      failures: { items: [failure, failure] },
    });
    expect(await get("/v1/dashboard/inspections", "Mia")).toMatchObject({
      characteristics: [{ code: "D1" }],
      items: [{ values: [9000] }, { values: [9100] }],
    });
  });

  test("a factory's figures count batches and accepted goods, but not imported stock", async () => {
    const { story, read, get, earnings } = await open(database, "purchase-order", FACTORY);
    expect(await read("Sue", "maker")).toMatchObject({
      made: "1100 pcs",
      scrapped: "100 pcs",
      rejected: "200 pcs",
      sales: "50 EUR",
      unpriced: "1",
      ordersDue: { urgent: 1, items: [{ name: "P3", quantity: { value: 30 } }] },
    });
    expect(await earnings("Sue")).toMatchObject([{ source: "sale", amount: 50 }]);
    expect(await read("Sue", "quality")).toMatchObject({ failed: "2", quarantine: { total: 3 } });
    const delivery = { name: "A077", party: story.ledger.id("Cy"), quantity: { value: 100 } };
    expect(await read("Sue", "supplier")).toMatchObject({
      delivered: "105 pcs",
      deliveries: { items: [{ name: "B1" }, delivery] },
    });
    expect(await read("Cy", "warehouse")).toMatchObject({
      received: "2",
      arriving: { items: [{ name: "D4" }] },
    });
    expect((await get("/v1/dashboard/inspections", "Sue")).items.at(-1)).toMatchObject({
      name: "B2",
      sample: { size: 20, defective: 3, acceptanceNumber: 1 },
    });
  });

  test("a return counts neither as a delivery nor as a received shipment", async () => {
    const { read } = await open(database, "goods-returned");
    expect(await read("Sue", "supplier")).toMatchObject({ delivered: "100 pcs" });
    expect(await read("Cy", "supplier")).toMatchObject({ delivered: "" });
    expect(await read("Sue", "warehouse")).toMatchObject({ received: "" });
  });

  test("a credit note reduces the sales and earnings of its own day", async () => {
    const rows = `+1 s | Cy | purchase.create reference=P2 supplier=Sue currency=EUR payment={receipt} lines=[{version=part quantity=10 dueAt=due price={amount=5 per=1} received=0}] -> pord paid | ok
+1 s | Sue | purchase.confirm purchase=paid | ok
+1 s | Sue | shipment.despatch reference=D2 receiver=Cy order=paid ssccs=[] until=due items=[{lot lot=reel line=0 quantity=10}] -> ship second | ok
+1 s | Cy | shipment.receive shipment=second differences=[] | ok
+1 d | Sue | credit.issue shipment=second reference=CN-2 reason=Late basis={price amount=7} | ok`;
    const { read, earnings } = await open(database, "goods-returned", rows);
    expect(await read("Sue", "supplier")).toMatchObject({ sales: "43 EUR" });
    expect(await earnings("Sue")).toMatchObject([{ amount: -7 }, { amount: 50 }]);
  });

  test("sales and their credit notes count without the VAT that a purchase order adds", async () => {
    const rows = `+1 s | Cy | purchase.create reference=P2 supplier=Sue currency=EUR payment={receipt} lines=[{version=part quantity=10 dueAt=due price={amount=50 per=1 vatBps=1900} received=0}] -> pord paid | ok
+1 s | Sue | purchase.confirm purchase=paid | ok
+1 s | Sue | shipment.despatch reference=D2 receiver=Cy order=paid ssccs=[] until=due items=[{lot lot=reel line=0 quantity=10}] -> ship second | ok
+1 s | Cy | shipment.receive shipment=second differences=[] | ok
+1 d | Sue | credit.issue shipment=second reference=CN-2 reason=Late basis={price amount=119} | ok`;
    const { read, earnings } = await open(database, "goods-returned", rows);

    expect(await read("Sue", "supplier")).toMatchObject({ sales: `${500 - 100} EUR` });
    expect(await earnings("Sue")).toMatchObject([{ amount: -119 }, { amount: 595 }]);
  });

  test("QU-5 a laboratory's inbox has a decision that waits for it, only while the owner appoints it", async () => {
    const waitingAfter = async (rows: string) => {
      const { story, node } = await open(database, "quality", rows);
      const { items } = await node.get<{ action: string }>("/v1/inbox", {
        query: { participant: story.id("acct", "Cert") },
        as: story.member("Cert"),
      });
      return items.filter((it) => it.action === "lot.resolve").length;
    };
    const decided = `+1 s | Sue | lot.register class=PA11 unit=mg quantity=9 producedAt=@1 s digest=digest(bag) -> lot bag | ok
+1 s | Cert | certificate.issue subject={lot id=bag} standard=iso verdict=FAIL values=[] digest=digest(r) -> cert second, rcll wet | ok
+1 s | Sue | lot.decide lot=bag failures=[wet] decision=rework reason=Dry | ok`;
    expect(await waitingAfter(decided)).toBe(1);
    expect(await waitingAfter(`${decided}\n+1 s | Sue | assessor.dismiss assessor=Cert | ok`)).toBe(0);
  });

  test("G-1 an inbox collects a validator's proposal before a newer request for limits", async () => {
    const limits = "dailyBudgetMiB=999 stateQuotaMiB=0 quotaOps=0 openObjectsMax=0";
    const rows = `+1 s | Reg | proposal.open action={limits.set participant=Otto ${limits}} closesAt=@18 d -> prop older | ok
+1 s | Mia | proposal.open action={limits.set participant=Mia ${limits}} closesAt=@18 d -> prop newer | ok`;
    const { story, node } = await open(database, "veto", rows);
    const { items } = await node.get<{ action: string }>("/v1/inbox", {
      query: { participant: story.id("acct", "Cert") },
      as: story.member("Cert"),
    });
    expect(items.map((it) => it.action)).toEqual(["proposal.vote", "proposal.limitRequest"]);
  });

  test("a certifier sees its programme, the audit, and its valid certificates by end date", async () => {
    const issue =
      "+1 s | Cert | certificate.issue subject={lot id=drum} standard=iso verdict=PASS values=[] digest=digest(r)";
    const rows = [200, 12, 30, 40].map((days) => `${issue} until=@${days} d -> cert c${days} | ok`);
    const revoke = "@13 d | Cert | certificate.revoke certificate=c30 reason=digest(r) | ok";
    const { story, read } = await open(database, "certificates", [...rows, revoke].join("\n"));
    expect(await read("Cert", "certifier")).toMatchObject({
      certified: "4",
      certificates: {
        urgent: 1,
        items: ["c40", "c200"].map((it) => ({ record: story.id("cert", it), name: "PA12" })),
      },
      programmes: { items: [{ name: "PA12", note: "ISO 9001", isUrgent: false }] },
      audits: { items: [{ status: "PASS" }] },
    });
    expect(await read("Aud", "certifier")).toMatchObject({ audits: { total: 2 }, programmes: { total: 0 } });
  });

  test("I-20 other participants get no figures, and staff get only those of their role", async () => {
    const { story, read, get } = await open(database, "bracket-void", STAFF);
    expect((await get("/v1/dashboard", "Mia", {}, "Cy")).code).toBe("ACCESS_DENIED");
    expect(Object.keys(await read("Mia", "maker", "Max"))).toEqual(["ordersDue", "sales", "unpriced"]);
    expect(await read("Mia", "quality", "Max")).toEqual({});
    expect(Object.keys(await read("Mia", "maker", "Otto"))).toEqual([
      "ordersDue",
      "stock",
      "made",
      "scrapped",
      "rejected",
    ]);
    const path = "/v1/dashboard/inspections";
    for (const name of ["Cy", "Max"]) expect((await get(path, "Mia", {}, name)).code).toBe("ACCESS_DENIED");
    expect((await get(path, "Mia", {}, "Otto")).items).toHaveLength(3);
    expect(await get(path, "Cy", { version: story.id("vers", "d2") })).toEqual({
      versions: [],
      characteristics: [],
      items: [],
    });
  });
}
