import { expect, test } from "vitest";
import { loadAllTasks } from "../../../test/support/all-tasks.ts";
import { changeStaff } from "../src/domains/identity/index.ts";
import { correctPart } from "../src/domains/parts/index.ts";
import { changePurchase, despatchShipment } from "../src/domains/purchasing/index.ts";
import { changedEntries, initialValuesOf } from "../src/forms/internal.ts";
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
    "vote cancel-recall suspend reject reverse block decide resolve restore concede flag retire scrap rework " +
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

test("unchanged open lines are left out, so that a despatch can name specific lots", () => {
  const initial = { parts: ["A=5pcs"] };
  const entries = { ...initial, lots: ["B200"] };
  expect(changedEntries(despatchShipment, entries, initial)).toEqual({ parts: [], lots: ["B200"] });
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
