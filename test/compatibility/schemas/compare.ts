/** L-1026: finds the changes after which a release could not read what an earlier one wrote. */
import type { FieldShapes, Shape } from "@touchmark/core";
import { type Ledger, participants, versions } from "@touchmark/state";
import { type Formats, RETIRED } from "./current.ts";
import { CROSS_CHAIN } from "./domains.ts";

const EXTEND =
  "Only append trailing fields, kinds or choices, or widen a bound. Check tighter limits in `run`.";
const ADVICE: Readonly<Record<string, readonly [ifMissing: string, ifChanged: string]>> = {
  operation: ["Move its name, number and fields to retired.ts.", `${EXTEND} Or retire it and add a new one.`],
  event: ["List it in its module's `retiredEvents`.", `${EXTEND} Or retire it and add a new one.`],
  timer: ["List it in its module's `retiredTimers`.", `${EXTEND} Or retire it and add a new one.`],
  record: [
    "Move the keyspace to retired.ts.",
    "Keep the old schema, and use `migrated(OLD, NEW, MIGRATION)`.",
  ],
  key: ["Restore its name, number and position.", "A key cannot be migrated. Add a new keyspace."],
  parameter: ["Move its name and number to retired.ts.", "Retire it and add a new one."],
  code: ["Move it from its manifest to retired.ts.", ""],
  default: ["Restore it.", "Restore it. Every genesis that does not set the parameter depends on it."],
  consensus: ["Restore it.", "Restore it, and add an entry to UPGRADES in consensus/src/protocol/rules.ts."],
  format: ["Restore it.", EXTEND],
  bound: ["Restore it.", "Restore it. Earlier clients rely on it to prove that a transaction has expired."],
  export: ["Restore it in @touchmark/state/module. Channels run modules that import it.", ""],
};

/** Unlike a deep comparison, this notices the order of fields. */
export function isSame(a: Shape | string | undefined, b: Shape | string | undefined): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

function fieldChanges(path: string, before: FieldShapes, after: FieldShapes): readonly string[] {
  const [old, fields] = [Object.entries(before), Object.entries(after)];
  const moved = old.find(([name], at) => fields[at]?.[0] !== name);
  if (moved !== undefined) return [`${path}.${moved[0]} was removed, renamed or moved`];
  return fields.flatMap(([name, shape]) => {
    const earlier = before[name];
    if (earlier !== undefined) return shapeChanges(`${path}.${name}`, earlier, shape);
    return shape.kind === "optional" && shape.isTrailing ? [] : [`${path}.${name} is new, but not trailing`];
  });
}

function shapeChanges(path: string, before: Shape, after: Shape): readonly string[] {
  const changed = [`${path} changed`];
  if (before.kind !== after.kind || !isSame(before.earlier, after.earlier)) return changed;
  if ("min" in before && "min" in after && (after.min > before.min || after.max < before.max))
    return [`${path} has tighter bounds`];
  if (before.kind === "list" && after.kind === "list") return shapeChanges(`${path}[]`, before.of, after.of);
  if (before.kind === "optional" && after.kind === "optional")
    return before.isTrailing === after.isTrailing ? shapeChanges(path, before.of, after.of) : changed;
  if (before.kind === "tuple" && after.kind === "tuple")
    return fieldChanges(path, before.fields, after.fields);
  if (before.kind === "choice" && after.kind === "choice")
    return before.names.every((name, at) => after.names[at] === name) ? [] : changed;
  if (before.kind === "variant" && after.kind === "variant")
    return Object.entries(before.kinds).flatMap(([name, fields], at) => {
      const number = after.numbers?.[Object.keys(after.kinds).indexOf(name)];
      const kind = number === before.numbers?.[at] ? after.kinds[name] : undefined;
      return kind
        ? fieldChanges(`${path}.${name}`, fields, kind)
        : [`${path}.${name} was removed or renumbered`];
    });
  return "min" in before || isSame(before, after) ? [] : changed;
}

/** The formats of a record, oldest first. */
function historyOf({ earlier, ...shape }: Shape): readonly Shape[] {
  return [...(earlier === undefined ? [] : historyOf(earlier)), shape];
}

function recordChanges(before: Shape, after: Shape): readonly string[] {
  const formats = historyOf(after);
  return historyOf(before).flatMap((shape, at) => {
    const [path, current] = [`format ${at + 1}`, formats[at]];
    return current === undefined ? [`${path} was removed`] : shapeChanges(path, shape, current);
  });
}

/** One line for each forbidden change, with its fix. */
export function forbiddenChanges(released: Formats, current: Formats): readonly string[] {
  return Object.entries(released).flatMap(([label, before]) => {
    const after = current[label];
    const [kind = "", name = ""] = label.split(" ");
    const [ifMissing, ifChanged] = ADVICE[kind] ?? [];
    if (after === undefined) return [`${label} is missing. ${ifMissing}`];
    if (isSame(before, after) || after === RETIRED) return [];
    if (typeof before === "string" || typeof after === "string") return [`${label} changed. ${ifChanged}`];
    if (["operation", "key", "record"].includes(kind) && CROSS_CHAIN.includes(name))
      return [`${label} changed. Chains of different versions exchange it, so restore it.`];
    if (kind === "record" && name === versions.name)
      return [`${label} changed. The previous program reads it to notice an upgrade, so restore it.`];
    const changes = kind === "record" ? recordChanges(before, after) : shapeChanges("value", before, after);
    return changes.map((it) => `${label}: ${it}. ${ifChanged}`);
  });
}

/** A retired keyspace would let the other chain prove an absence, and so refund a delivered transfer or deny a balance. */
export function forbiddenRetirements({
  retiredOperations,
  keyspaces,
  manifests,
}: Ledger["catalog"]): readonly string[] {
  const inUse = manifests.flatMap((it) => it.keyspaces);
  return [...retiredOperations, ...keyspaces.filter((it) => !inUse.includes(it))]
    .filter(({ name }) => [versions.name, participants.name, ...CROSS_CHAIN].includes(name))
    .map(({ name }) => `${name} is retired. Programs of other versions depend on it, so restore it.`);
}
