/**
 * Prints the declarations and named constants of each ledger version as JSON. It needs its own process, because it
 * reads the constants, of which many are not exported, while their modules load.
 */
import { registerHooks } from "node:module";
import { valueAt } from "@touchmark/core";

const RULE_FILES =
  /\/packages\/(engine|state)\/src\/(execution|ledger|modules|records|shared|store\/staff-roles)/;
/** Their constants decide no result. */
const LOCAL_FILES = /\/(state-store|replay-markers|preview|declarations|chain-format)\.ts$/;
const CONSTANT = /(?<=^(?:export )?const )[A-Z][A-Z_0-9]+\b/gm;
/** These span all versions, have lines of their own, or decide no result. */
const IGNORED = /CODES$|_NAMES$|NUMBERS$|_READS$|^(LEDGER_VERSION|PRICES|LOOKAHEAD|ENGINE_KEYSPACES)$/;

const ledgerConstants: Readonly<Record<string, unknown>>[] = [];
Object.assign(globalThis, { ledgerConstants });
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!RULE_FILES.test(url) || LOCAL_FILES.test(url)) return loaded;
    const source = String(loaded.source);
    const names = (source.match(CONSTANT) ?? []).filter((it) => !IGNORED.test(it));
    return { ...loaded, source: `${source}\nledgerConstants.push({ ${names.join()} });` };
  },
});
const { declarationLine, catalog, manufacturingLedger, registry, LEDGER_VERSION } = await import(
  "@touchmark/state"
);
const { versionDeclarations } = await import("@touchmark/node/membership/version-digest");

const formats = JSON.stringify(
  [
    registry.operationSchema,
    registry.eventSchema,
    ...manufacturingLedger.keyspaces.flatMap((it) => [it.key, it.value]),
  ].map((it) => it.shape),
);

/** A later version may append to a handler's codes, or to the names of a choice, which its format covers. */
function mayGrow(names: readonly unknown[]): boolean {
  return (
    names.every((name) => catalog.refusals.some((it) => it.code === name)) ||
    formats.includes(`"names":${JSON.stringify(names)}`)
  );
}

function isNumeric(value: unknown): boolean {
  return typeof value === "number" || typeof value === "bigint";
}

function isPlainList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.every((it) => isNumeric(it) || typeof it === "string");
}

function linesOf(name: string, declared: unknown, version: number): readonly string[] {
  const value = valueAt(declared, version);
  const label = `constant ${name}`;
  if (isNumeric(value) || value instanceof RegExp) return [declarationLine(label, String(value))];
  if (value instanceof Set) return isPlainList([...value]) ? [declarationLine(label, [...value])] : [];
  if (Array.isArray(value))
    return isPlainList(value) && !mayGrow(value) ? [declarationLine(label, value)] : [];
  if (typeof value !== "object" || value === null || "shape" in value || name.includes(".")) return [];
  return Object.entries(value).flatMap(([key, it]) => linesOf(`${name}.${key}`, it, version));
}

const versions = Array.from({ length: LEDGER_VERSION }, (_, at) => [
  ...versionDeclarations(manufacturingLedger, at + 1),
  ...ledgerConstants
    .flatMap((it) => Object.entries(it))
    .flatMap(([name, it]) => linesOf(name, it, at + 1))
    .sort((a, b) => (a < b ? -1 : 1)),
]);
console.log(JSON.stringify(versions));
