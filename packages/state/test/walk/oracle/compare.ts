import { registry } from "../../../src/modules/all.ts";
import { type Programme, programmes } from "../../../src/records/certification.ts";
import { designVersions, type Version } from "../../../src/records/designs.ts";
import { delegations, type Scope, sessions } from "../../../src/records/identity.ts";
import { type Licence, licences } from "../../../src/records/licences.ts";
import { lots } from "../../../src/records/materials.ts";
import { balances, currencies, holds } from "../../../src/records/payments.ts";
import type { Keyspace } from "../../../src/store/keyspace.ts";
import { type Book, isTimerKind, TIMERS, type Work } from "./book.ts";
import { show } from "./names.ts";
import type { Leaves } from "./observed-block.ts";

/** Records are never changed, only replaced, on either side; so each is shown once. */
const shown = new WeakMap<object, string>();

function shownOnce<V extends object>(record: V, textOf: (record: V) => string = show): string {
  const known = shown.get(record);
  if (known !== undefined) return known;
  const text = textOf(record);
  shown.set(record, text);
  return text;
}

/** What the oracle doesn't follow. */
function modelled({ audit: _, decidedAt: __, failedAt: ___, ...rest }: Programme): object {
  return rest;
}

/** D-4, D-6: what a version costs, and who gets it. */
function earningsOf({ currency, price, authors, table }: Version): string {
  const rows = table.map((it) => [show(it.version), it.amount]);
  return show({ currency, price, authors, table: Object.fromEntries(rows) });
}

function believedEarnings({ currency, price, authors, table }: Work): string {
  return show({ currency, price, authors, table: Object.fromEntries(table) });
}

/** D-10: what was reserved is looked at by invariants. */
function grantOf({ quota, used, scrapLeft, testLeft }: Licence): string {
  return show({ quota, used, scrapLeft, testLeft });
}

function* differencesOf<K, V extends object, Believed extends object>(
  space: Keyspace<K, V>,
  believed: ReadonlyMap<string, Believed>,
  leaves: Leaves,
  nameOf: (key: K) => string,
  textOf: (value: V) => string = show,
  believedOf: (record: Believed) => string = show,
): Iterable<string> {
  const seen = new Set<string>();
  for (const [key, value] of leaves.all(space)) {
    const name = nameOf(key);
    seen.add(name);
    const wanted = believed.get(name);
    const actual = shownOnce(value, textOf);
    if (wanted === undefined) yield `${space.name} ${name}: there is ${actual}, and should be none`;
    else if (shownOnce(wanted, believedOf) !== actual)
      yield `${space.name} ${name}: there is ${actual}, and should be ${shownOnce(wanted, believedOf)}`;
  }
  for (const [name, wanted] of believed)
    if (!seen.has(name))
      yield `${space.name} ${name}: there is none, and should be ${shownOnce(wanted, believedOf)}`;
}

/** L-10: every timer that is modelled is there, and no other; and of all kinds none that should have run. */
function* timerDifferences(book: Book, leaves: Leaves, ranUntil: bigint | undefined): Iterable<string> {
  const wanted = new Set(
    [...book.alarms.values()].map(({ kind, entity, due }) => `${kind} ${entity} ${due}`),
  );
  for (const [{ due }, timer] of leaves.all(registry.timerSpace)) {
    if (ranUntil !== undefined && due <= ranUntil) yield `timers: ${timer.kind} due ${due} hasn't run`;
    if (!isTimerKind(timer.kind)) continue;
    const name = `${timer.kind} ${show(timer[TIMERS[timer.kind].field])} ${due}`;
    if (!wanted.delete(name)) yield `timers: there is ${name}, and should be none`;
  }
  for (const name of wanted) yield `timers: there is none of ${name}`;
}

/** L-8: what may still be spent. */
function* limitDifferences(book: Book, leaves: Leaves): Iterable<string> {
  const scopes: [string, Scope][] = [];
  for (const [id, it] of leaves.all(sessions)) scopes.push([show(id), it]);
  for (const [{ from, to }, it] of leaves.all(delegations)) scopes.push([`${show(from)} ${show(to)}`, it]);
  for (const [name, { limits }] of scopes) {
    const actual = limits.map(({ currency, left }) => `${currency} ${left}`);
    const wanted = [...(book.limits.get(name) ?? [])].map(([currency, left]) => `${currency} ${left}`);
    if (actual.join() !== wanted.join())
      yield `limits of ${name}: there is ${actual}, and should be ${wanted}`;
  }
}

/** Where book and state differ, either way. */
export function differences(book: Book, leaves: Leaves, ranUntil: bigint | undefined): readonly string[] {
  return [
    ...differencesOf(balances, book.purses, leaves, (it) => `${show(it.account)} ${it.currency}`),
    ...differencesOf(currencies, book.coins, leaves, (it) => it),
    ...differencesOf(holds, book.holds, leaves, show),
    ...differencesOf(lots, book.lots, leaves, show),
    ...differencesOf(designVersions, book.works, leaves, show, earningsOf, believedEarnings),
    ...differencesOf(programmes, book.programmes, leaves, show, (it) => show(modelled(it))),
    ...differencesOf(licences, book.grants, leaves, show, grantOf),
    ...limitDifferences(book, leaves),
    ...timerDifferences(book, leaves, ranUntil),
  ];
}
