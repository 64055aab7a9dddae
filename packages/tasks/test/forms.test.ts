import { ContentError, InputError } from "@touchmark/client";
import { must } from "@touchmark/core";
import { ROLES, registry, roleCovers, STAFF_ROLES, type StaffRole } from "@touchmark/state";
import { expect, test } from "vitest";
import { loadAllTasks } from "../../../test/support/all-tasks.ts";
import { ROWS } from "../src/fields/rows.ts";
import {
  bestMatches,
  COMMON_TASKS,
  DAILY_TASKS,
  editorOf,
  exactFirst,
  fieldErrorOf,
  findTasks,
  formHint,
  groupTasks,
  isTaskFor,
  isTaskForStaff,
  isTaskForSuspended,
  joinRow,
  splitRow,
} from "../src/forms/internal.ts";

const tasks = await loadAllTasks();
const taskNamed = (name: string) =>
  must(
    tasks.find((it) => it.name === name),
    name,
  );

test("no form asks for the notation of a command", () => {
  // The import page has its own controls.
  const withForms = tasks.filter((it) => !it.name.startsWith("import."));
  const notations = withForms.flatMap(({ name, input }) =>
    Object.values(input).flatMap((field) => {
      const editor = editorOf(field);
      const isPacked = field.options.structure !== undefined && editor.kind !== "row";
      return isPacked || /=|\b\d+[dh]\b/.test(formHint(field, editor))
        ? `${name}: ${field.options.label}`
        : [];
    }),
  );
  expect(notations).toEqual([]);
});

test.each([
  ["PIN-8=500 at 0.12 by 2027-02-01", ["PIN-8", "500", "0.12", "2027-02-01"]],
  ["PIN-8=1.5kg by 2027-02-01", ["PIN-8", "1.5kg", "", "2027-02-01"]],
  ["A=B=2", ["A=B", "2", "", ""]],
  ["", ["", "", "", ""]],
])("the entry %j and its cells convert to each other", (entry, cells) => {
  expect(splitRow(ROWS.purchaseLine.columns, entry)).toEqual(cells);
  expect(joinRow(ROWS.purchaseLine.columns, cells)).toBe(entry);
});

test("an error about a quantity belongs to the field that has it, and a refusal belongs to none", () => {
  const [{ input }, entries] = [taskNamed("production.lot.write-off"), { quantity: "5", reason: "5" }];
  const error = new ContentError("MEASUREMENT_INVALID", "5", "expected the unit kg");
  expect(fieldErrorOf(input, entries, error)?.field).toBe("quantity");
  expect(fieldErrorOf(input, entries, new InputError("the lot is blocked", ""))).toBeUndefined();
});

test.each<[string, StaffRole | undefined, string, string]>([
  ["participant", undefined, "order.receive", "production.job.start"],
  ["verified certifier", undefined, "certification.certificate.revoke", "shipment.despatch"],
  ["verified registrar", undefined, "participant.application.approve", "pay.currency.mint"],
  ["verified maker", undefined, "production.job.start", "dispute.rule.order"],
  ["verified maker", "quality", "service.recall.create", "order.accept"],
  ["verified maker", "warehouse", "shipment.hand-over", "production.lot.release"],
])("a %s with the staff role %s is offered %s, but not %s", (traits, role, ...names) => {
  const offered = names
    .map(taskNamed)
    .map((it) => isTaskFor(it, traits.split(" ")) && isTaskForStaff(it, role && [role]));
  expect(offered).toEqual([true, false]);
});

test("each operation of a staff role has a task, unless the runtime or a server sends it", () => {
  const roles = STAFF_ROLES.filter((it) => it !== "integration");
  const declared = new Set<string>(tasks.flatMap((it) => it.operations));
  const names = registry.operations.map((it) => it.name);
  expect(names.filter((it) => roleCovers(roles, it) && !declared.has(it))).toEqual([
    "approval.request",
    "delegation.addDevice",
    "delegation.removeDevice",
  ]);
});

test.each([
  ["reg lot", ["Register a lot"]],
  ["regsiter", ["Register a lot"]],
  ["quarentine", ["Put in quarantine"]],
  ["lock", ["Lock"]],
  ["lit", []],
])("the search for %j accepts prefixes, and a typo only in a longer unknown word", (query, found) => {
  expect(bestMatches(["Register a lot", "Put in quarantine", "Lock", "Block"], query, (it) => [it])).toEqual(
    found,
  );
});

test("I-5 a suspended company is offered the tasks that end its deals, but none that start one", () => {
  const allowed = ["order.ship", "dispute.create.order", "order.note", "order.receive"];
  const names = [...allowed, "order.accept", "production.lot.split"];
  expect(names.filter((it) => isTaskForSuspended(taskNamed(it)))).toEqual(allowed);
});

function offeredTo(traits: readonly string[], staff?: readonly StaffRole[]) {
  return tasks.filter((it) => isTaskFor(it, traits) && isTaskForStaff(it, staff));
}

function shownTo(roles: readonly string[], staff?: readonly StaffRole[]) {
  const traits = ["participant", "verified", ...roles];
  return groupTasks(COMMON_TASKS, offeredTo(traits, staff), traits);
}

test("every common task exists", () => {
  const names = COMMON_TASKS.flatMap((it) => it.tasks);
  expect(names.filter((name) => !tasks.some((it) => it.name === name))).toEqual([]);
});

test.each([[], ...ROLES.map((it) => [it]), ["operator"], [...ROLES, "operator"]].map((it) => [it]))(
  "a company with the roles %j, and its staff with any roles, see at most 25 tasks",
  (roles) => {
    const countOf = (staff?: readonly StaffRole[]) => shownTo(roles, staff).flatMap((it) => it.tasks).length;
    expect(countOf()).toBeGreaterThan(0);
    for (const staff of [undefined, STAFF_ROLES, ...STAFF_ROLES.map((it) => [it])])
      expect(countOf(staff), `${staff}`).toBeLessThanOrEqual(25);
  },
);

test.each<[readonly string[], readonly StaffRole[] | undefined, string]>([
  [["maker"], undefined, "Import Buy Receive Make Despatch Correct Recall"],
  [ROLES, STAFF_ROLES, "Import Buy Receive Make Despatch Correct Recall"],
  [["supplier"], ["warehouse"], "Import Receive Despatch Correct Recall"],
  [["certifier"], undefined, ""],
])("the roles %j with the staff roles %j see these steps of a factory's day: %s", (roles, staff, steps) => {
  const titles = shownTo(roles, staff).map((it) => it.title);
  expect(titles.filter((title) => DAILY_TASKS.some((it) => it.title === title)).join(" ")).toBe(steps);
});

test.each([
  ["BOM", "part.bill.set"],
  ["import BOMs", "import.bills"],
  ["bill of materials", "part.bill.set"],
  ["ship", "shipment.despatch"],
  ["ship", "order.ship"],
  ["sales order", "shipment.despatch"],
  ["sales order", "purchase.confirm"],
  ["goods in", "shipment.receive"],
  ["work order", "production.batch.create"],
  ["stocktake", "production.lot.count"],
  ["undo", "shipment.reverse"],
  ["vendor", "purchase.partner.set"],
])("a maker's search for %j has %s among its first five tasks", (query, name) => {
  const found = findTasks(offeredTo(["participant", "verified", "maker"]), query);
  expect(found.slice(0, 5).map((it) => it.name)).toContain(name);
});

test("an exact number comes first, in any case and with any revision", () => {
  expect(exactFirst(["A-B1", "B10", "B1@C", "b1"], " B1", (it) => it)).toEqual(["B1@C", "b1", "A-B1", "B10"]);
});
