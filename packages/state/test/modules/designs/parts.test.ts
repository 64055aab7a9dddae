import { DAY } from "@touchmark/core";
import { allowsListing, type Keyspace, usageOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { bills, partLine } from "../../../src/records/bills.ts";
import {
  designVersions,
  mappedPart,
  mayMakePart,
  PARTS_PER_OPERATION_MAX,
  partMappings,
  partNumbers,
  partSources,
} from "../../../src/records/designs.ts";
import { amount } from "../../support/money.ts";
import { SALT } from "./design-fixture.ts";
import { PartFixture, registerPartsOp } from "./part-fixture.ts";

function readersOf<K, V>({ ledger }: PartFixture, space: Keyspace<K, V>, key: K): readonly string[] {
  const { view: state, now } = ledger;
  const entry = { key, value: state.get(space, key) };
  return ["Mia", "Max", "Ada"].filter((it) =>
    allowsListing(space.visibility, { id: ledger.id(it), state, now, isBusiness: true }, entry),
  );
}

test("PT-1 a number and revision are unique for their owner, and the number alone gives the newest", () => {
  const it = new PartFixture();
  const [first, second] = [it.part("Mia"), it.part("Mia", { revision: "B" })];
  expect(it.code("Mia", registerPartsOp({ revision: "B" }))).toBe("PART_EXISTS");
  expect(it.code("Max", registerPartsOp({ revision: "B" }))).toBe("ok");
  const find = (revision?: string) =>
    it.ledger.view.get(partNumbers, { owner: it.ledger.id("Mia"), number: "P1", revision });
  expect([find(""), find("B"), find()]).toEqual([first, second, second]);
  it.expectInvariants();
});

test("PT-1 one transaction registers 256 parts, which are not open objects", () => {
  const it = new PartFixture();
  const drafts = Array.from({ length: PARTS_PER_OPERATION_MAX }, (_, at) => ({ number: `R${at}` }));
  expect(it.code("Mia", registerPartsOp(...drafts))).toBe("ok");
  expect(usageOf(it.ledger.view, it.ledger.id("Mia")).openObjects).toBe(0);
});

test("PT-2 a part can be retired, but not priced, revised with a file, remixed, sold or contested", () => {
  const it = new PartFixture();
  const version = it.part("Ada");
  const design = it.designOf(version);
  const codes = [
    it.code("Ada", { kind: "design.reprice", version, price: amount(5) }),
    it.code("Ada", it.reviseOp("Ada", design)),
    it.code("Ada", it.registerOp("Ada", { parents: [{ version, bps: 0 }] })),
    it.code("Ada", {
      kind: "design.offer",
      design,
      to: it.ledger.id("Mia"),
      price: undefined,
      until: it.after(DAY),
    }),
    it.code("Ada", { kind: "design.addRepresentation", version, digest: it.claim("Ada"), salt: SALT }),
    it.code("Cy", it.contestOp(version)),
  ];
  expect(new Set(codes)).toEqual(new Set(["WRONG_STATUS"]));
  expect(it.code("Ada", { kind: "design.retire", version })).toBe("ok");
  it.expectInvariants();
});

test("PT-3 a shared part can be found, but its bill and its production need a consent that can be withdrawn", () => {
  const it = new PartFixture();
  const version = it.part("Mia");
  it.code("Mia", { kind: "part.setBill", version, lines: [partLine(it.part("Ada"), 2)] });
  const number = { owner: it.ledger.id("Mia"), number: "P1", revision: undefined };
  expect(readersOf(it, partNumbers, number)).toEqual(["Mia"]);
  expect(readersOf(it, designVersions, version)).toEqual(["Mia"]);
  for (const mayMake of [true, false]) {
    it.share("Mia", version, "Max", mayMake);
    expect(mayMakePart(it.ledger.view, version, it.ledger.id("Max"))).toBe(mayMake);
    expect(readersOf(it, bills, version)).toEqual(mayMake ? ["Mia", "Max"] : ["Mia"]);
    expect(readersOf(it, partNumbers, number)).toEqual(["Mia", "Max"]);
  }
  expect(readersOf(it, partNumbers, { ...number, number: "absent" })).toEqual(["Mia"]);
});

test("PT-3 the owner of a design cannot make it as a part, which would avoid its authors' royalties", () => {
  const it = new PartFixture();
  const version = it.register("Ada", { price: 100, authors: { Ben: 10_000 } });
  expect(mayMakePart(it.ledger.view, version, it.ledger.id("Ada"))).toBe(false);
});

test("PT-4 only the owner sees a mapping, which can be repeated and removed", () => {
  const it = new PartFixture();
  const [own, supplied, owner] = [it.part("Mia"), it.part("Max"), it.ledger.id("Mia")];
  it.share("Mia", own, "Ada", true);
  expect([it.map("Mia", own, supplied), it.map("Mia", own, supplied)]).toEqual(["ok", "ok"]);
  expect(it.ledger.view.get(partSources, own)).toHaveLength(1);
  expect(mappedPart(it.ledger.view, owner, supplied)).toEqual(own);
  expect(readersOf(it, partSources, own)).toEqual(["Mia"]);
  expect(readersOf(it, partMappings, { owner, version: supplied })).toEqual(["Mia"]);
  it.unmap("Mia", own, supplied);
  expect(mappedPart(it.ledger.view, owner, supplied)).toBeUndefined();
});
