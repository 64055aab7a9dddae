/**
 * L-1023: the declarations of the ledger as text. Every property counts unless it is listed as ignored, so a
 * new kind of property cannot be forgotten. Custom modules have digests of their own.
 */
import { bytesToHex, type Hasher, type Schema, tuple, utf8ToBytes } from "@touchmark/core";
import { WorkMeter } from "../execution/limits/work-meter.ts";
import { DEFAULT_VIA } from "../execution/module.ts";
import type { Ledger } from "../execution/registry.ts";
import { isCustomNumber } from "../records/custom.ts";

const IGNORED: ReadonlySet<string> = new Set([
  // Only people, clients and the API use these.
  ...[
    "name",
    "code",
    "description",
    "who",
    "message",
    "advice",
    "visibility",
    "onPassports",
    "carriesFileKey",
    "isRevocation",
  ],
  ...["noun", "namedBy", "path", "columns", "linkIndex", "idKind"],
  // Recorded chains and stories cover their effects.
  ...["codes", "events", "run", "objects", "schema"],
]);

const FORMAT_DIGEST_BYTES = 6;

function textOf(value: unknown): string {
  if (typeof value === "function") return "function";
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(textOf).join(",")}]`;
  const entries = Object.entries(value).filter(([, it]) => it !== undefined && it !== false);
  return `{${entries
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, it]) => `${name}=${textOf(it)}`)
    .join(" ")}}`;
}

export function declarationLine(label: string, value: unknown): string {
  return `${label}: ${textOf(value)}`;
}

export function ledgerDeclarations(ledger: Ledger, hasher: Hasher): readonly string[] {
  const { catalog, registry } = ledger;
  const line = (label: string, declaration: object) => {
    const entries = Object.entries(declaration).filter(([name]) => !IGNORED.has(name));
    return declarationLine(label, Object.fromEntries(entries));
  };
  const format = (schema: Schema<unknown>) => {
    const json = JSON.stringify(schema.shape);
    return bytesToHex(hasher.sha256(utf8ToBytes(json)).subarray(0, FORMAT_DIGEST_BYTES));
  };
  const builtIn = <T extends { readonly number: number }>(all: readonly T[]) =>
    all.filter((it) => !isCustomNumber(it.number));

  const meter = new WorkMeter();
  const prices = Object.entries(meter.prices).map(([name, price]) => declarationLine(`price ${name}`, price));

  const operations = builtIn(registry.operations).map((operation) =>
    line(`operation ${operation.name}`, {
      by: DEFAULT_VIA,
      ...operation,
      fields: format(tuple(operation.fields)),
      domain: registry.neededDomains.get(operation.name),
    }),
  );
  const timers = builtIn(registry.timers).map((timer) =>
    line(`timer ${timer.name}`, { ...timer, fields: format(tuple(timer.fields)) }),
  );
  const events = builtIn(registry.events).map((event) =>
    line(`event ${event.name}`, { ...event, fields: format(tuple(event.fields)) }),
  );
  const codes = builtIn(catalog.refusals).map((it) => line(`code ${it.code}`, it));

  const keyspaces = builtIn(ledger.keyspaces)
    .filter((it) => it.number !== registry.timerSpace.number)
    .map((space) =>
      line(`keyspace ${space.name}`, {
        ...space,
        key: format(space.key),
        value: format(space.value),
        isPricedBySize: meter.isPricedBySize(space.value),
      }),
    );
  const parameters = catalog.parameterNames.map((it) => line(`parameter ${it}`, catalog.parameter(it)));

  const isOptional = (name: string) => registry.optionalDomains.some((it) => it.name === name);
  const domains = registry.optionalDomains.map(({ name, dependsOn }) =>
    line(`domain ${name}`, { needs: dependsOn.filter(isOptional) }),
  );

  return [...prices, ...operations, ...timers, ...events, ...codes, ...keyspaces, ...parameters, ...domains];
}
