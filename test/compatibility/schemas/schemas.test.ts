import {
  idSchema,
  integer,
  list,
  migrated,
  optional,
  type Schema,
  trailing,
  tuple,
  variant,
} from "@touchmark/core";
import { choice, LEDGER_VERSION, manufacturingLedger } from "@touchmark/state";
import { expect, test } from "vitest";
import { forbiddenChanges, forbiddenRetirements, isSame } from "./compare.ts";
import { formatsOf, RETIRED } from "./current.ts";
import { CROSS_CHAIN } from "./domains.ts";
import { RELEASED_VERSION, recordedFormats } from "./recording.ts";

const GUIDE = "See docs/guide/changing-a-rule.md";
const current = formatsOf(manufacturingLedger);

test("L-1026 every released format is still readable", () => {
  const released = RELEASED_VERSION === undefined ? {} : recordedFormats(RELEASED_VERSION);
  expect(forbiddenChanges(released, current), GUIDE).toEqual([]);
});

test("L-1026 the formats of this ledger version are recorded", () => {
  const fix = RELEASED_VERSION === LEDGER_VERSION ? "Raise LEDGER_VERSION, then run" : "Run";
  const advice = `The formats changed. ${fix} \`pnpm record\`. ${GUIDE}`;
  expect(() => recordedFormats(LEDGER_VERSION), advice).not.toThrow();
  const recorded = recordedFormats(LEDGER_VERSION);
  const changed = Object.keys({ ...recorded, ...current }).filter((it) => !isSame(recorded[it], current[it]));
  expect(changed, advice).toEqual([]);
});

test("every format that chains exchange exists", () => {
  const names = Object.keys(current).map((it) => it.split(" ")[1]);
  expect(CROSS_CHAIN.filter((it) => !names.includes(it))).toEqual([]);
});

test("L-1026 nothing that programs of other versions depend on is retired", () => {
  const { catalog } = manufacturingLedger;
  expect(forbiddenRetirements(catalog), GUIDE).toEqual([]);
  const retiredOperations = [...CROSS_CHAIN.slice(-1), "pay.transfer"].map((name) => ({
    name,
    number: 1,
    fields: {},
  }));
  expect(forbiddenRetirements({ ...catalog, retiredOperations })).toHaveLength(1);
  const withoutKeyspaces = forbiddenRetirements({ ...catalog, manifests: [] }).map((it) => it.split(" ")[0]);
  expect(withoutKeyspaces).toEqual(expect.arrayContaining(["balances", "participants", "versions"]));
});

test("N-471 no built-in name starts with x, which is reserved for custom modules", () => {
  const { entities, manifests } = manufacturingLedger.catalog;
  const names = [
    ...Object.keys(current).map((it) => it.split(" ")[1]),
    ...entities.flatMap((it) => [it.noun, it.path, it.idKind]),
    ...manifests.flatMap((it) => [it.name, ...Object.keys(it.commands)]),
  ];
  expect(names.filter((it) => /^x/i.test(it ?? ""))).toEqual([]);
});

const n = integer(1, 9);
const PAIR = tuple({ a: n, b: n });
const SECOND = migrated(PAIR, n, (it) => it.a);
const EXTENDED = tuple({ a: n, b: n, c: trailing(n) });
const KINDS = variant({ a: [1, { n }], b: [2, {}] });

type Case = readonly [change: string, label: string, before: Schema<unknown>, after: Schema<unknown>];

function changesOf([, label, before, after]: Case): readonly string[] {
  return forbiddenChanges({ [label]: before.shape }, { [label]: after.shape, "event new 1": n.shape });
}

test.each<Case>([
  ["a trailing field", "operation x 1", list(PAIR, 0, 1), list(EXTENDED, 0, 2)],
  ["a new choice", "event x 1", choice(["A"]), choice(["A", "B"])],
  ["a new kind", "event x 1", KINDS, variant({ c: [3, {}], a: [1, { n }], b: [2, {}] })],
  ["a second format", "record x 1", PAIR, SECOND],
  [
    "a required field before a trailing one, in a second format",
    "record x 1",
    EXTENDED,
    migrated(EXTENDED, tuple({ a: n, b: n, d: n, c: trailing(n) }), (old) => ({ ...old, d: 1 })),
  ],
  [
    "a second trailing field",
    "operation x 1",
    EXTENDED,
    tuple({ a: n, b: n, c: trailing(n), d: trailing(n) }),
  ],
  ["a third format", "record x 1", SECOND, migrated(SECOND, PAIR, (a) => ({ a, b: a }))],
])("L-1026 %s is allowed", (...it) => {
  expect(changesOf(it)).toEqual([]);
});

test.each<Case>([
  ["a required field", "operation x 1", PAIR, tuple({ a: n, b: n, c: n })],
  [
    "a required field before a trailing one",
    "record x 1",
    EXTENDED,
    tuple({ a: n, b: n, d: n, c: trailing(n) }),
  ],
  ["an optional field that is not trailing", "operation x 1", PAIR, tuple({ a: n, b: n, c: optional(n) })],
  ["a removed trailing field", "operation x 1", EXTENDED, PAIR],
  ["a trailing field that became optional", "event x 1", EXTENDED, tuple({ a: n, b: n, c: optional(n) })],
  ["swapped fields", "record x 1", PAIR, tuple({ b: n, a: n })],
  ["a higher minimum", "timer x 1", optional(n), optional(integer(2, 9))],
  ["a shorter list", "timer x 1", list(n, 0, 2), list(n, 0, 1)],
  ["another kind of id", "key x 1", idSchema("acct"), idSchema("unit")],
  ["an inserted choice", "event x 1", choice(["A", "B"]), choice(["A", "C", "B"])],
  ["a renumbered kind", "event x 1", KINDS, variant({ a: [1, { n }], b: [3, {}] })],
  ["a changed kind", "event x 1", KINDS, variant({ a: [1, {}], b: [2, {}] })],
  ["a removed format", "record x 1", SECOND, PAIR],
  ["an edited earlier format", "record x 1", SECOND, migrated(tuple({ a: n }), n, (it) => it.a)],
  ["a migration outside a record", "operation x 1", tuple({ n }), tuple({ n: migrated(n, n, (it) => it) })],
  ["a trailing field in a relayed operation", `operation ${CROSS_CHAIN.at(-1)} 1`, PAIR, EXTENDED],
  ["a second format of a proven record", "record balances 1", PAIR, SECOND],
  ["a trailing field in the record of versions", "record versions 6", PAIR, EXTENDED],
])("L-1026 %s is refused", (...it) => {
  expect(changesOf(it)).toEqual([expect.stringContaining(it[1])]);
});

test("L-1026 a parameter can be retired, but cannot disappear, return or change its unit", () => {
  const label = "parameter x 1";
  expect(forbiddenChanges({ [label]: "number" }, { [label]: RETIRED })).toEqual([]);
  expect(forbiddenChanges({ [label]: "number" }, {})).toEqual([expect.stringContaining("retired.ts")]);
  for (const before of [RETIRED, "duration"])
    expect(forbiddenChanges({ [label]: before }, { [label]: "number" })).toHaveLength(1);
});
