import { type Id, MINUTE, must, Quantity } from "@touchmark/core";
import { beforeEach, expect, test } from "vitest";
import { partLine } from "../../../src/records/bills.ts";
import { partNumbers } from "../../../src/records/designs.ts";
import { units } from "../../../src/records/units.ts";
import { marksOf } from "../../../src/shared/warnings/marks.ts";
import { idIn } from "../certification/world.ts";
import { BillFixture } from "./bill-fixture.ts";

let it: BillFixture;
let product: Id<"vers">;
beforeEach(() => {
  it = new BillFixture();
  product = it.numberedPart();
  register(["A", "B", "C"]);
  expect(it.setBill(product, [{ ...partLine(pin("B"), 1), acceptsRevisions: true }])).toBe("ok");
});

const ONE = Quantity.of(1);

function register(revisions: readonly string[], unit = "pcs", owner = "Mia"): void {
  const parts = revisions.map((revision) => ({ number: "PIN", revision, name: "", unit }));
  it.send(owner, { kind: "part.register", parts, currency: "EUR" });
}

function pin(revision: string, owner = "Mia"): Id<"vers"> {
  return must(
    it.ledger.view.get(partNumbers, { owner: it.ledger.id(owner), number: "PIN", revision }),
    "a part",
  );
}

function inputOf(version: Id<"vers">, deviation?: string) {
  const receipt = it.send("Mia", {
    kind: "job.declare",
    consumed: [],
    output: {
      ...{
        kind: "batch",
        version,
        deviation,
        quantity: ONE,
        scrap: Quantity.of(0),
        number: `${it.ledger.now}`,
      },
      ...{
        licence: undefined,
        maxPerUnit: undefined,
        bestBefore: undefined,
        pieces: undefined,
        programme: undefined,
      },
    },
  });
  return [{ lot: idIn(receipt, "batch.made", "lot", "lot"), quantity: ONE }];
}

test("DV-6 a line accepts only the owner's later revisions with the same unit", () => {
  register(["D"], "mg");
  register(["A", "B", "C"], "pcs", "Max");
  const foreign = pin("C", "Max");
  it.send("Max", { kind: "part.share", versions: [foreign], with: it.ledger.id("Mia"), mayMake: true });
  expect(it.setBill(product, [{ ...partLine(foreign, 1), acceptsRevisions: true }])).toBe(
    "BILL_LINE_INVALID",
  );
  const stock = {
    kind: "stock",
    version: product,
    kit: undefined,
    licence: undefined,
    maxPerUnit: undefined,
  } as const;
  const open = (version: Id<"vers">) => it.code("Mia", it.openOp(stock, 1, inputOf(version)));
  for (const version of [pin("A"), pin("D"), foreign]) expect(open(version)).toBe("MATERIAL_MISMATCH");
  expect(open(pin("C"))).toBe("ok");
  it.send("Mia", {
    kind: "part.map",
    mappings: [{ version: pin("C"), source: { kind: "version", version: foreign } }],
  });
  expect(open(foreign)).toBe("ok");
});

test("DV-3 DV-6 attack: an escrow order takes neither a newer revision nor a batch with a deviation", () => {
  it.send("Mia", { kind: "part.share", versions: [product], with: it.ledger.id("Cy"), mayMake: false });
  const order = it.accepted(product);
  register(["D"]);
  const codes = [inputOf(pin("D")), inputOf(pin("C"), "Spill"), inputOf(pin("C"))].map((lots) =>
    it.code("Mia", it.openOp({ kind: "order", order }, 1, lots)),
  );
  expect(codes).toEqual(["MATERIAL_MISMATCH", "WRONG_STATUS", "ok"]);
});

test("DV-3 attack: goods with a deviation cannot be installed in an escrow order's unit, and mark it if amended in", () => {
  const version = it.numberedPart();
  it.send("Mia", { kind: "part.share", versions: [version], with: it.ledger.id("Cy"), mayMake: false });
  const inputs = [inputOf(pin("C")), inputOf(pin("C"), "Spill")];
  const parts = [it.stock(pin("C"), "Spill"), it.stock(pin("C"))];
  const unit = it.make(it.accepted(version));
  const { job } = must(it.ledger.view.get(units, unit), "the unit");
  const amendment = { kind: "job.amend", job, batch: undefined, reason: "Mistake", returned: [] } as const;
  expect(parts.map((part) => it.code("Mia", it.installOp(part, unit)))).toEqual(["WRONG_STATUS", "ok"]);
  const marks = inputs.map((added) => {
    it.send("Mia", { ...amendment, added });
    it.ledger.wait(MINUTE);
    return marksOf(it.ledger.view, { kind: "unit", id: unit }).length;
  });
  expect(marks).toEqual([0, 1]);
});
