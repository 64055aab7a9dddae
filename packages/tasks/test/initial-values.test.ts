import { expect, test } from "vitest";
import { loadAllTasks } from "../../../test/support/all-tasks.ts";
import { restrictFile } from "../src/domains/files/index.ts";
import { changeStaff } from "../src/domains/identity/index.ts";
import { correctPart } from "../src/domains/parts/index.ts";
import { changePurchase, despatchShipment } from "../src/domains/purchasing/index.ts";
import { applicableValues, changedEntries, initialValuesOf, outdatedFields } from "../src/forms/internal.ts";
import type { Entries } from "../src/runtime/input.ts";
import { type AnyTask, recordFieldOf } from "../src/runtime/task-runner.ts";

const tasks = await loadAllTasks();

/** Why a form starts empty, with the last words of the names of the tasks to which the reason applies. */
const REASONS: Readonly<Record<string, string>> = {
  "It creates another record, with its own terms":
    "create buy import take grant-kit grant-remanufacture deviation.approve add-file service.plan recall.offer " +
    "sell pledge transfer disclose deposit withdraw settle",
  "It takes a decision, a reason or evidence, which the record does not have yet":
    "create.file create.appeal create.design create.order create.seal create.core create.contract " +
    "rule.file rule.design rule.order rule.seal rule.warranty rule.core rule.contract " +
    "vote cancel-recall suspend reject reverse block decide resolve contract.restore concede flag retire scrap rework " +
    "note reply answer choose order.approve report-damage report-breach",
  "It adds or removes one participant, role or link, and keeps the others":
    "affiliate separate grant-role revoke-role grant revoke assign assign-lot assign-market approve-remix " +
    "map unmap share authorise hand-over add remove attach bind install assemble",
  "It records what someone has observed or done, and a proposed value would bias that":
    "count inspect calibrate certify step check fingerprint submit record mark-made confirm-recovery " +
    "recondition recycle remanufacture repair",
  "The user chooses a share of the goods, and the confirmation shows it":
    "quarantine write-off split convert return correct-receipt claim recall.accept recall.request",
  "It takes only the differences from the record": "batch.amend job.amend",
  "Its own page lists the expected goods, or the parameter's current value": "shipment.receive create.set",
  "The current values are private to another participant, or are in an encrypted message":
    "set-limits order.ship",
};

const EDITING_VERB = /\.(?:set|change|update|amend|correct|revise|reprice)[^.]*$/;

/** The task takes a record or edits one, and its button leaves a value to enter. */
function worksOnRecord(task: AnyTask): boolean {
  const record = recordFieldOf(task)?.name;
  const hasValue = Object.entries(task.input).some(([name, { kind, options }]) => {
    const isSetByButton = name === record || options.hiddenBy?.some((it) => it === record) === true;
    return !isSetByButton && !["flag", "provided"].includes(kind.control.kind);
  });
  return hasValue && (record !== undefined || EDITING_VERB.test(task.name));
}

test("every task that edits or continues a record has initial values, or a reason to start empty", () => {
  const endings = Object.values(REASONS).flatMap((it) => it.split(" "));
  const hasReason = ({ name }: AnyTask) => endings.some((it) => `.${name}`.endsWith(`.${it}`));
  const unexplained = tasks.filter((it) => worksOnRecord(it) && !hasReason(it));

  expect(unexplained).toContain(changePurchase);
  expect(unexplained.filter((it) => initialValuesOf(it) === undefined).map((it) => it.name)).toEqual([]);
});

test("a changed row loses its unchanged price and date, and a new row keeps them", () => {
  const initial = { lines: ["A=5pcs at 0.10 by 2020-01-31", "B=2kg at 3.00 by 2020-01-31"] };
  const lines = [
    "A=6pcs at 0.10 by 2020-01-31",
    "B=2kg at 3.00 by 2031-05-01",
    "C=1pcs at 0.10 by 2020-01-31",
  ];
  expect(changedEntries(changePurchase, { lines }, initial)).toEqual({
    lines: ["A=6pcs", "B=2kg by 2031-05-01", "C=1pcs at 0.10 by 2020-01-31"],
  });
});

test("a removed row cancels its line", () => {
  const initial = { lines: ["A=5pcs at 0.10", "line 2=2kg at 3.00"] };
  expect(changedEntries(changePurchase, { lines: ["A=5pcs at 0.10"] }, initial)).toEqual({
    lines: ["line 2=0", "A=5pcs"],
  });
});

test("a VAT rate applies to the unchanged prices", () => {
  const initial = { lines: ["A=5pcs at 0.10 by 2020-01-31"] };
  expect(changedEntries(changePurchase, { ...initial, vat: "19%" }, initial)).toEqual({
    lines: ["A=5pcs at 0.10"],
    vat: ["19%"],
  });
});

test("an edit refuses an emptied value that its task would keep", () => {
  expect(() => changedEntries(changeStaff, { limit: "" }, { limit: "5.00" })).toThrow(
    expect.objectContaining({ field: "limit", advice: "Enter 0 to allow nothing." }),
  );
  expect(() => changedEntries(changePurchase, { lines: ["A=5pcs"] }, { lines: ["A=5pcs at 0.10"] })).toThrow(
    '"Unit price" cannot be removed',
  );
  expect(() => changedEntries(correctPart, { unit: "" }, { unit: "kg" })).toThrow('"Unit" cannot be removed');
  expect(changedEntries(correctPart, { isDivisible: [] }, { isDivisible: "true" })).toEqual({
    isDivisible: [],
  });
});

test("an administrator's bounds end with the role, and one restriction replaces another", () => {
  const initial = { roles: ["administrator", "buyer"], people: "3" };
  expect(applicableValues(changeStaff, initial, {})).toEqual(initial);
  expect(applicableValues(changeStaff, initial, { roles: ["buyer"] })).toEqual({ roles: initial.roles });

  expect(applicableValues(restrictFile, { makers: "S" }, { makers: "T" })).toEqual({ makers: "S" });
  for (const entered of [{ machines: "T" }, { makers: "", machines: "T" }, { none: "true" }]) {
    expect(applicableValues(restrictFile, { makers: "S" }, entered)).toEqual({});
  }
});

test("a despatch sends the open parts that it shows", () => {
  const initial = { parts: ["A=5pcs"] };
  expect(applicableValues(despatchShipment, initial, { lots: [""] })).toEqual(initial);
  expect(changedEntries(despatchShipment, initial, initial)).toEqual(initial);
});

test.each(["lots", "serials", "units"])("a despatch's %s replace its open parts, even if edited", (name) => {
  const [initial, edited] = [{ parts: ["A=5pcs"] }, { parts: ["A=4pcs"] }];
  const specific = { [name]: ["B200"] };
  expect(applicableValues(despatchShipment, initial, specific)).toEqual({});
  expect(outdatedFields(despatchShipment, initial, edited, { ...edited, ...specific })).toEqual(["parts"]);

  // Parts that the user adds afterwards stay.
  const both = { ...edited, ...specific };
  expect(outdatedFields(despatchShipment, initial, both, { ...both, [name]: ["B201"] })).toEqual([]);
});

test("another record discards the edits of the prefilled fields only", () => {
  const initial = { parts: ["A=5pcs"] };
  const before = { reference: "DN-1", purchase: "PO-A", parts: ["A=4pcs"] };
  const outdatedBy = (change: Entries) =>
    outdatedFields(despatchShipment, initial, before, { ...before, ...change });
  expect(outdatedBy({ purchase: "PO-B" })).toEqual(["parts"]);
  expect(outdatedBy({ purchase: ["PO-A"], reference: "DN-2" })).toEqual([]);
});

test("another currency applies to the unchanged amounts", () => {
  const initial = { limit: "500.00", currency: "EUR", period: "30d" };
  expect(changedEntries(changeStaff, { ...initial, currency: "USD" }, initial)).toEqual({
    limit: ["500.00"],
    currency: ["USD"],
    period: [],
  });
});

test("a changed amount keeps its unchanged currency, and an unchanged end date is left out", () => {
  const initial = { limit: "5.00", currency: "USD", validFor: "2031-05-01" };
  expect(changedEntries(changeStaff, { ...initial, limit: "6" }, initial)).toEqual({
    limit: ["6"],
    currency: ["USD"],
    validFor: [],
  });
});

test("fields that belong together are sent if one of them has changed", () => {
  const initial = { name: "Rod", unit: "pcs" };
  expect(changedEntries(correctPart, { ...initial, isDivisible: "true" }, initial)).toEqual({
    name: [],
    unit: ["pcs"],
    isDivisible: ["true"],
  });
});
