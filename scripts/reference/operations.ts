/** Generates docs/reference/operations.md from the modules and their manifests. */
import { type Duration, durationToText, type Fields } from "@touchmark/core";
import {
  catalog,
  DEFAULT_VIA,
  type EventDefinition,
  type Manifest,
  MODULES,
  type Module,
  type Operation,
  PARAMETERS,
  registry,
  type TimerDefinition,
} from "@touchmark/state";

const INTRODUCTION = `# Operations reference

This page lists every operation, timer, event, refusal code and parameter of the ledger.

- An operation accepts the participant's current key, sessions and delegations, unless **Sender** lists other keys. Keys and governance cannot be delegated (L-8).
- An *always allowed* operation is open to suspended participants and cannot be withdrawn.
- **Staff** lists the [roles](../guide/how-to/staff.md) that may send the operation for their company.
- **Staff cost** is what counts against the limit and grants of the staff member or approver, why nothing does, or why an approver must decide (I-21).
- **Session** is *daily* if the web app's session covers it, *bank* if an issuer's server does, and *scoped* if it needs its own session.
- An **Essential** operation still works when the storage budget is used up. *Basic* ones and *renewals* get a part of that reserve (L-57).
- A *disposal* gives away, destroys or promises goods, so it never runs under a cost cap (I-21).
- A field marked *duration* is a length of time, such as \`30d\` (W-30).
- **Codes** omits the [engine's codes](#engine), which apply to every operation.`;

type Row = readonly (string | number)[];

function table(header: Row, rows: readonly Row[]): readonly string[] {
  const line = (cells: Row) => `| ${cells.map((it) => `${it}`.replaceAll("|", "\\|")).join(" | ")} |`;
  return rows.length === 0 ? [] : [[header, header.map(() => "---"), ...rows].map(line).join("\n")];
}

function code(...names: readonly string[]): string {
  return [...new Set(names)].map((it) => `\`${it}\``).join(" ") || "–";
}

function fieldsOf({ fields }: { readonly fields: Fields }): string {
  const names = Object.entries(fields).map(([name, { shape }]) => {
    const { kind } = shape.kind === "optional" ? shape.of : shape;
    return kind === "duration" ? `${name} (duration)` : name;
  });
  return names.join(", ") || "–";
}

function senderOf({ who, by = DEFAULT_VIA, alwaysAllowed, isDisposal }: Operation): string {
  const notes = [
    ...(by === DEFAULT_VIA ? [] : [`via ${by.join(", ")}`]),
    ...(alwaysAllowed ? ["always allowed"] : []),
    ...(isDisposal ? ["disposal"] : []),
  ];
  return notes.length === 0 ? who : `${who} (${notes.join("; ")})`;
}

function staffCostOf({ staffCost }: Operation): string {
  if (staffCost === undefined) return "–";
  if ("counted" in staffCost) return `*Counted.* ${staffCost.counted}`;
  if ("none" in staffCost) return `*None.* ${staffCost.none}`;
  return `*Needs an approver.* ${staffCost.approver}`;
}

function rightsOf(operation: Operation): Row {
  const { staff, withApproval = [], session, essential } = operation.rights;
  const roles = [...staff, ...withApproval.map((it) => `${it} (with approval)`)];
  return [
    roles.join(", ") || "–",
    staffCostOf(operation),
    session,
    essential === true ? "yes" : essential || "–",
  ];
}

function outcomeOf({ description, codes, events }: Operation | TimerDefinition): Row {
  return [description, code(...codes), code(...events.map((it) => it.name))];
}

/** Of the modules that emit an event, the one whose operations have the nearest numbers at or below its own. */
function ownerOf(event: EventDefinition): Module | undefined {
  const start = (module: Module) => Math.min(...Object.values(module.operations).map((it) => it.number));
  const emitters = MODULES.filter(
    ({ operations, timers, actions = [], retiredTimers = [], retiredEvents = [] }: Module) =>
      retiredEvents.includes(event) ||
      [...Object.values(operations), ...timers, ...retiredTimers, ...actions].some((it) =>
        it.events.includes(event),
      ),
  ).sort((a, b) => start(a) - start(b));
  return emitters.findLast((it) => start(it) <= event.number) ?? emitters[0];
}

function sectionOf({ name, refusals }: Manifest): readonly string[] {
  const module: Module | undefined = MODULES.find((it) => it.name === name);
  const operations = registry.operations.filter((it) => module?.operations[it.name] !== undefined);
  const timers = registry.timers.filter((it) => module?.timers.some((own) => own.name === it.name));
  const events = registry.events.filter((it) => ownerOf(it)?.name === name);
  const tables = [
    ...table(
      [
        "Operation",
        "Number",
        "Fields",
        "Sender",
        "Staff",
        "Staff cost",
        "Session",
        "Essential",
        "Description",
        "Codes",
        "Events",
      ],
      operations.map((it) => [
        code(it.name),
        it.number,
        fieldsOf(it),
        senderOf(it),
        ...rightsOf(it),
        ...outcomeOf(it),
      ]),
    ),
    ...table(
      ["Timer", "Number", "Fields", "Description", "Codes", "Events"],
      timers.map((it) => [code(it.name), it.number, fieldsOf(it), ...outcomeOf(it)]),
    ),
    ...table(
      ["Event", "Number", "Fields"],
      events.map((it) => [code(it.name), it.number, fieldsOf(it)]),
    ),
    ...table(
      ["Refusal code", "Number", "Meaning", "What to do"],
      Object.entries(refusals).map(([refusal, definition]) => [code(refusal), ...definition]),
    ),
  ];
  const title = name === "rfqs" ? "RFQs" : name.charAt(0).toUpperCase() + name.slice(1);
  return tables.length === 0 ? [] : [`## ${title}`, ...tables];
}

function formatValue(value: number | Duration): string {
  return typeof value === "number" ? `${value}` : durationToText(value);
}

export function operationsReference(): string {
  const parameters = table(
    ["Parameter", "Number", "Default", "Min", "Max", "Changed by"],
    Object.entries(PARAMETERS)
      .sort(([, a], [, b]) => a.number - b.number)
      .map(([name, it]) => [
        code(name),
        it.number,
        ...(["defaultValue", "min", "max"] as const).map((key) => formatValue(it[key])),
        it.by,
      ]),
  );
  return `${[INTRODUCTION, ...catalog.manifests.flatMap(sectionOf), "## Parameters", ...parameters].join("\n\n")}\n`;
}
