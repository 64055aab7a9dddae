/** Tests of record search and histories. They run on both databases. */
import { allItems } from "@touchmark/client";
import { DAY, idToText, MILLISECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { ANONYMOUS } from "../../../packages/services/test/api/handlers.ts";
import { plantedBlock } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import { plantLots } from "../../../packages/services/test/indexer/planted-lots.ts";
import { withWriter } from "./difference.ts";
import { caughtUp, type NewDatabase } from "./indexing-suite.ts";
import { PlayedStory } from "./stories.ts";

type Query = Readonly<Record<string, string>>;
type Found = {
  readonly id: string;
  readonly name?: string;
  readonly createdAt?: string;
  readonly event?: { readonly kind: string };
};

/** Sue sells all of `picked`, as `sold`, and ships a part of `kept` to Mia. Otto is a rival, and Cy works for Mia. */
const TRADE = [
  "@2 d | Sue | lot.register class=PA12 unit=mg quantity=400 programme=powder producedAt=@2 d digest=digest(a) -> lot picked | ok",
  "+1 s | Sue | lot.register class=Titanium unit=mg quantity=300 producedAt=@2 d digest=digest(b) -> lot kept | ok",
  "+1 s | Sue | part.register currency=EUR parts=[{number=BRK-100 revision=A name=Bracket unit=pcs}] -> vers bracket | ok",
  "+1 s | Sue | lot.import rows=[{version=bracket quantity=30 number=LOT-A0042 isQuarantined=no}] -> lot batch | ok",
  "+1 s | Cert | certificate.issue subject={lot id=picked} standard=iso verdict=PASS values=[] digest=digest(r) -> cert valid | ok",
  "+1 s | Cert | certificate.issue subject={lot id=batch} standard=iso verdict=PASS values=[] digest=digest(r) -> cert wrong | ok",
  "+1 s | Cert | certificate.revoke certificate=wrong reason=digest(mistake) | ok",
  "+1 s | Sue | shipment.despatch reference=P-4 receiver=Mia ssccs=[] until=+9 d items=[{lot lot=picked quantity=400}] -> ship soldShipment, lot sold | ok",
  "+1 s | Mia | shipment.receive shipment=soldShipment differences=[] | ok",
  "+1 s | Sue | shipment.despatch reference=DN-1 receiver=Mia ssccs=[] until=+9 d items=[{lot lot=batch quantity=10}] -> ship note | ok",
  "+1 s | Mia | shipment.receive shipment=note differences=[] | ok",
  "+1 s | Mia | delegation.invite to=Cy roles=[finance] limit={currency=EUR amount=1} period=1 d until=+9 d -> dlgt clerk | ok",
  "+1 s | Cy | delegation.accept from=Mia delegation=clerk | ok",
  "+1 s | Mia | lot.split lot=sold quantities=[10, 20] | ok",
  "+1 s | Mia | lot.quarantine lot=sold | ok",
].join("\n");
/** The last rows of the story are Mia's private work. */
const PRIVATE_BLOCKS = 2;

let played: PlayedStory | undefined;

async function open(database: NewDatabase, omittedBlocks = 0) {
  played ??= new PlayedStory("certified-supplier.story", TRADE);
  const it = played;
  const node = await caughtUp(it.chain(it.ledger.blocks.length - omittedBlocks), await database());
  node.now = it.ledger.now;
  const page = (name: string, query: Query, id?: string) =>
    node.get<Found>(id === undefined ? "/v1/search/records" : "/v1/history/{id}", {
      ...(id && { id }),
      query,
      as: name === "nobody" ? ANONYMOUS : it.member(name),
    });
  const all = (name: string, query: Query, id?: string) =>
    allItems<Found>(async (after) => {
      const answer = await page(name, { ...query, ...(after && { after }) }, id);
      expect(answer.code, `${node.warnings}`).toBeUndefined();
      return answer;
    });
  const names = async (name: string, query: Query) => (await all(name, query)).map((found) => found.name);
  return { it, node, page, all, names };
}

const SERIALS = `+1 s | Sue | part.register currency=EUR parts=[{number=PIN revision="" name="" unit=pcs}] -> vers pin | ok
+1 s | Sue | lot.import rows=[{version=pin quantity=3 number=B1 isQuarantined=no pieces={seed=digest(s) root=digest(r) serials={pattern prefix=S start=1 digits=1 suffix=""}}}] -> job making, lot pins | ok
+1 s | Sue | partner.record fingerprint=digest(list) partners=[{reference=digest(Nord) details=digest(name)}] copies=[] | ok
+1 s | Sue | delivery.send reference=DN-1 partner=digest(Nord) token=digest(t) items=[{lot=pins quantity=1 positions=[{first=0 last=0}]}] | ok
+1 s | Sue | shipment.despatch reference=DN-2 receiver=Mia ssccs=[] until=+9 d items=[{lot lot=pins quantity=1 positions=[{first=1 last=1}]}] -> ship note | ok
+1 s | Mia | shipment.receive shipment=note differences=[] | ok
+1 s | Sue | auditor.grant auditor=Aud areas=[production] until=+9 d | ok
+1 s | Aud | auditor.accept company=Sue | ok`;

function serialTest(database: NewDatabase): void {
  test("PC-10 attack: serial numbers show no delivery to an auditor of production, and nothing to a customer", async () => {
    const it = new PlayedStory("certified-supplier.story", SERIALS);
    const node = await caughtUp(it.chain(), await database());
    node.now = it.ledger.now;
    const [owner, part, as] = [it.id("acct", "Sue"), it.id("vers", "pin"), it.member("Sue")];
    const find = (name: string, serial: string) =>
      node.get("/v1/search/serials", { query: { owner, serial }, as: it.member(name) });
    for (const at of [1, 2])
      expect(await find("Sue", `S${at}`)).toMatchObject({ items: [{ deliveryNote: `DN-${at}` }] });
    const audited = await find("Aud", "S1");
    expect(audited).toMatchObject({ items: [{ status: "DELIVERED" }] });
    expect(JSON.stringify(audited.items)).not.toMatch(/DN-1|outsideCustomer":"/);
    expect((await find("Mia", "S1")).code).toBeDefined();
    expect(await find("Sue", "S\0")).toMatchObject({ items: [] });
    const query = { owner, part, until: "2999-01-01" };
    expect(await node.get("/v1/serials", { query, as })).toMatchObject({ items: [{ serial: "S3" }] });
    const usage = await node.get("/v1/participants/{id}/part-usage", { id: owner, query: { part }, as });
    expect(usage.code).toBeUndefined();
  });
}

function accessTests(database: NewDatabase): void {
  test("N-174 lists and histories do not change with a customer's or a rival's private work", async () => {
    const { it, node, page } = await open(database, PRIVATE_BLOCKS);
    const mia = it.id("acct", "Mia");
    const probes: readonly Query[] = [
      { limit: "200" },
      { kinds: "lot", limit: "1" },
      { kinds: "lot", sort: "status" },
      { kinds: "lot", statuses: "QUARANTINED" },
      { kinds: "lot", roles: "suppliers", limit: "1" },
      { kinds: "lot", include: "record", limit: "1" },
      { kinds: "lot,acct", party: mia, scope: "all", limit: "1" },
      ...["inconel", "inco", "inconle", "titanum"].map((q) => ({ q, limit: "1" })),
    ];
    const answers = (name: string) =>
      Promise.all([
        ...probes.map((query) => page(name, query)),
        ...[it.id("lot", "sold"), mia].map((id) => page(name, { limit: "1" }, id)),
      ]);
    const outsiders = () => Promise.all(["Sue", "Cert", "Otto", "nobody"].map(answers));
    const [before, ownBefore] = [await outsiders(), await answers("Mia")];
    const work = it.ledger.blocks.slice(-PRIVATE_BLOCKS);
    for (const block of work) node.chain.append(block);
    const events = work.flatMap((block) => block.receipts).flatMap((receipt) => receipt.events);
    node.chain.append(plantedBlock([], Array.from({ length: 300 }, () => events).flat()));
    // An exact match in a hidden lot must not turn off the tolerance of typos.
    plantLots(node.chain, 3, () => ({
      class: "Inconel titanum",
      owner: it.ledger.id("Mia"),
      programme: undefined,
    }));
    await node.catchUp();
    expect(await outsiders()).toEqual(before);
    expect(await answers("Mia")).not.toEqual(ownBefore);
  });

  test("N-174 a company's lists are closed to rivals, and open to staff only within their role", async () => {
    const { it, page, names } = await open(database);
    const party = it.id("acct", "Mia");
    expect((await page("Otto", { kinds: "lot", party })).code).toBe("ACCESS_DENIED");
    expect((await page("nobody", { kinds: "lot", party })).code).toBe("SIGN_IN_REQUIRED");
    expect(await page("Cy", { kinds: "lot", party, limit: "1" })).toEqual({ items: [] });
    expect(await names("Cy", { kinds: "lot,ship", party })).toEqual(["DN-1", "P-4"]);
    expect(await names("nobody", { kinds: "prog,stnd" })).toEqual(["ISO 9001"]);
    expect(await names("Otto", { kinds: "prog", party: it.id("acct", "Sue") })).toEqual(["PA12"]);
    const { next = "" } = await page("Mia", { limit: "1" }, it.id("lot", "sold"));
    for (const query of [{ after: "00".repeat(24) }, { after: next }, { kinds: "lots" }])
      expect((await page("Mia", query)).code).toBe("PARAMETER_INVALID");
  });
}

function periodTests(database: NewDatabase): void {
  test("the pages of a period have exactly the records that were created in it", async () => {
    const { it, node, all } = await open(database);
    const timeOf = ({ createdAt = "0" }: Found) =>
      new Date(Number(BigInt(createdAt) / MILLISECOND)).toISOString();
    const own = { party: it.id("acct", "Mia"), kinds: "lot,ship", include: "record" };
    const records = await all("Mia", own);
    const times = [
      "1970-01-01T00:00:00.000Z",
      ...new Set(records.map(timeOf).toReversed()),
      "2999-01-01T00:00:00.000Z",
    ];
    expect(times.length).toBeGreaterThan(4);
    for (const [at, since] of times.entries())
      for (const until of times.slice(at, at + 2)) {
        const expected = records.filter((found) => timeOf(found) >= since && timeOf(found) <= until);
        const query = { ...own, since, until, limit: "1" };
        expect(await all("Mia", query)).toEqual(expected);
        expect(await all("Mia", { ...query, sort: "oldest" })).toEqual(expected.toReversed());
        const stock = await node.get<Found>("/v1/stock", {
          query: { owner: own.party, since, until },
          as: it.member("Mia"),
        });
        expect(new Set(stock.items.map(({ id }) => id))).toEqual(
          new Set(expected.map(({ id }) => id).filter((id) => id.startsWith("lot1"))),
        );
      }
    const parts = async (query: Query) =>
      (
        await node.get("/v1/participants/{id}/parts", {
          id: it.id("acct", "Sue"),
          query,
          as: it.member("Sue"),
        })
      ).items;
    expect(await parts({ status: "LIVE", until: "2999-01-01" })).toHaveLength(1);
    for (const query of [{ status: "RETIRED" }, { since: "2999-01-01" }])
      expect(await parts(query)).toEqual([]);
  });

  test("N-174 a period reveals no time that a label hides, and an invalid or unbounded one is refused", async () => {
    const { page, names } = await open(database);
    expect(await names("Cert", { kinds: "lot" })).not.toEqual([]);
    expect(await names("Cert", { kinds: "lot", since: "1970-01-01" })).toEqual([]);
    for (const more of [
      { until: "2027-02-30" },
      { until: "soon" },
      { until: "2026-12-31" },
      { sort: "name" },
      { q: "a" },
    ])
      expect((await page("Mia", { since: "2027-01-01", ...more })).code).toBe("PARAMETER_INVALID");
  });
}

export function listSuite(database: NewDatabase): void {
  periodTests(database);
  accessTests(database);
  serialTest(database);

  test("a certifier finds its programmes' lots and its certificates, and a supplier the lots that it shipped", async () => {
    const { it, all, names } = await open(database);
    const sold = {
      id: it.id("lot", "sold"),
      name: "PA12",
      createdAt: `${it.ledger.now - (it.ledger.now % DAY)}`,
    };
    expect(await all("Cert", { kinds: "lot", roles: "certifier" })).toEqual([
      { ...sold, id: it.id("lot", "picked") },
    ]);
    expect(await all("Cert2", { kinds: "lot,cert,audt" })).toEqual([]);
    expect(await all("Cert", { kinds: "cert", roles: "issuer" })).toMatchObject([
      { name: "ISO 9001 for LOT-A0042", title: "BRK-100@A Bracket", status: "REVOKED" },
      { name: "ISO 9001 for PA12", status: "PASS" },
    ]);
    expect(await all("Cert", { kinds: "audt" })).toMatchObject([{ status: "PASS" }, { status: "FAIL" }]);
    expect(await all("Sue", { kinds: "lot", roles: "seller" })).toEqual([
      { ...sold, id: expect.any(String), name: "LOT-A0042", title: "BRK-100@A Bracket" },
      sold,
    ]);
    expect(await names("Sue", { kinds: "lot", include: "record" })).toEqual([
      "LOT-A0042",
      "Titanium",
      "PA12",
    ]);
    expect(await names("Sue", { kinds: "lot", roles: "maker" })).toEqual(["LOT-A0042"]);
    const history = async (name: string, id: string) =>
      (await all(name, { limit: "1" }, id)).map(({ event }) => event?.kind);
    const certified = ["certificate.revoked", "certificate.issued"];
    expect(await history("Cert", it.id("lot", "batch"))).toEqual(certified);
    expect(await history("Cert", it.id("cert", "wrong"))).toEqual(certified);
    expect((await history("Mia", sold.id)).slice(0, 2)).toEqual(["lot.quarantined", "lot.split"]);
    expect(await history("Otto", sold.id)).toEqual([]);
  });

  test("text matches by prefix, and with one typo only if nothing else matches", async () => {
    const { it, node, names } = await open(database);
    const classes = ["Bolt", "Belt", "Größe 齿轮箱", "%"];
    plantLots(node.chain, 4, (at) => ({ owner: it.ledger.id("Sue"), class: `${classes[at]}` }));
    const cases = {
      Titanium: ["TITA", "titanum", "titnaium", "ditanium", "titannium"],
      "LOT-A0042": ["lot-a00", "42", "a-42", "brk100", "brackets 0042", "brakcet"],
      "DN-1,P-4": ["mia"],
      Bolt: ["bolt"],
      "Belt,Bolt": ["bilt"],
      "Größe 齿轮箱": ["große", "轮箱"],
      "%": ["%"],
      "": ["LOT-A0043", "ditanum", "bolt belt titanium", ".*", "'; \0 (", "sue"],
    };
    for (const [expected, texts] of Object.entries(cases))
      for (const q of texts)
        expect((await names("Sue", { kinds: "lot,ship", include: "record", q, limit: "1" })).join(), q).toBe(
          expected,
        );
  });

  test("N-73 a search of a long list continues on the next page, and finds an old name at once", async () => {
    const settings = await database();
    const { it, node: first } = await open(() => Promise.resolve(settings));
    await first.indexer.close();
    // Twelve words reduce the entries that a page examines to 25,000.
    const words = [..."abcdefghijkl"];
    const name = words.join(" ");
    const { chain } = first;
    plantLots(chain, 1, () => ({ owner: it.ledger.id("Otto"), class: name }));
    await (await caughtUp(chain, settings)).indexer.close();
    const fillers = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 25001)
      INSERT INTO list_rows SELECT list, height + i, 0, 0, 'z', ' z', version FROM list_rows, n WHERE name = ?`;
    await withWriter(settings, (sql) => sql.query(fillers, [name]));
    const node = await caughtUp(chain, settings);
    const search = (query: Query) => node.get("/v1/search/records", { query, as: it.member("Otto") });
    const q = words.toReversed().join(" ");
    const { items, next: after = "" } = await search({ q });
    expect(items).toEqual([]);
    for (const query of [{ q, after }, { q: name }])
      expect(await search(query)).toEqual({ items: [expect.objectContaining({ name })] });
  });

  test("each order has every record once, at any page size", async () => {
    const { it, node, all } = await open(database);
    const statuses = ["QUARANTINED", "EXHAUSTED", "WITHDRAWN"] as const;
    const fields = (at: number) => ({ class: `${"bAac"[at % 4]}`, status: statuses[at % 3] ?? "EXHAUSTED" });
    const ids = plantLots(node.chain, 14, (at) => ({ owner: it.ledger.id("Otto"), ...fields(at) }));
    const oldest = ids.map((id, at) => ({ id: idToText("lot", id), ...fields(at) }));
    const name = oldest.toSorted((a, b) => a.class.toLowerCase().localeCompare(b.class.toLowerCase()));
    const newest = oldest.toReversed();
    const orders = {
      ...{ oldest, newest, name, "name-desc": name.toReversed() },
      status: newest.toSorted((a, b) => a.status.localeCompare(b.status)),
      "status-desc": newest.toSorted((a, b) => b.status.localeCompare(a.status)),
    };
    for (const [sort, expected] of Object.entries(orders))
      for (const limit of ["3", "20"])
        expect(await all("Otto", { kinds: "lot", sort, limit }), sort).toMatchObject(
          expected.map(({ id }) => ({ id })),
        );
  });
}
