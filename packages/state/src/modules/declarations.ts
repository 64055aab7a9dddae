/**
 * L-1023: the declarations of a ledger version as text. Every property counts unless it is listed as ignored, so a
 * new kind of property cannot be forgotten. Custom modules have digests of their own.
 */
import { bytesToHex, type Hasher, type Schema, schemaAt, tuple, utf8ToBytes, valueAt } from "@touchmark/core";
import { parameterNamesAt } from "../engine/limits/parameter-versions.ts";
import { WorkMeter } from "../engine/limits/work-meter.ts";
import { DEFAULT_VIA } from "../engine/module.ts";
import { codeSchema } from "../engine/receipt.ts";
import { versionOfNumber } from "../engine/version-numbers.ts";
import { REFUSALS } from "../records/all.ts";
import { isCustomNumber } from "../records/custom.ts";
import { parameterAt } from "../records/parameters.ts";
import { KEYSPACE_DEFINITIONS, registry } from "./all.ts";
import { optionalDomainsAt } from "./optional-domains.ts";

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
  // These span all versions. Recorded chains and stories cover their effects.
  ...["codes", "events", "run", "objects", "schema", "at"],
]);

const FORMAT_DIGEST_BYTES = 6;

function textOf(value: unknown): string {
  if (typeof value === "function") return "function";
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(textOf).join(",")}]`;
  // An option that a later version switches on was absent before.
  const entries = Object.entries(value).filter(([, it]) => it !== undefined && it !== false);
  return `{${entries
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, it]) => `${name}=${textOf(it)}`)
    .join(" ")}}`;
}

export function declarationLine(label: string, value: unknown): string {
  return `${label}: ${textOf(value)}`;
}

export function ledgerDeclarations(hasher: Hasher, version: number): readonly string[] {
  const line = (label: string, declaration: object) => {
    const entries = Object.entries(declaration).filter(([name]) => !IGNORED.has(name));
    return declarationLine(
      label,
      Object.fromEntries(entries.map(([name, it]) => [name, valueAt(it, version)])),
    );
  };
  const format = (schema: Schema<unknown>) => {
    // Codes have lines of their own.
    const json = JSON.stringify(schemaAt(schema, version).shape, (_, it) =>
      it === codeSchema.shape ? "code" : it,
    );
    return bytesToHex(hasher.sha256(utf8ToBytes(json)).subarray(0, FORMAT_DIGEST_BYTES));
  };
  const known = <T extends { readonly number: number; readonly since?: number }>(
    range: "handler" | "record",
    all: readonly T[],
  ) =>
    all.filter(
      ({ number, since }) => !isCustomNumber(number) && (since ?? versionOfNumber(range, number)) <= version,
    );
  const meter = new WorkMeter();
  meter.setVersion(version);
  const domains = optionalDomainsAt(version);
  return [
    ...Object.entries(meter.prices).map(([name, it]) => declarationLine(`price ${name}`, it)),
    ...known("handler", registry.operations).map((it) =>
      line(`operation ${it.name}`, {
        by: DEFAULT_VIA,
        ...it,
        fields: format(tuple(it.fields)),
        domain: registry.neededDomains.get(it.name),
      }),
    ),
    ...known("handler", registry.timers).map((it) =>
      line(`timer ${it.name}`, { ...it, fields: format(tuple(it.fields)) }),
    ),
    ...known("handler", registry.events).map((it) =>
      line(`event ${it.name}`, { ...it, fields: format(tuple(it.fields)) }),
    ),
    ...known("handler", REFUSALS).map((it) => line(`code ${it.code}`, it)),
    ...known("record", KEYSPACE_DEFINITIONS)
      .filter((it) => it.number !== registry.timerSpace.number)
      .map((it) =>
        line(`keyspace ${it.name}`, {
          ...it,
          key: format(it.key),
          value: format(it.value),
          isPricedBySize: meter.isPricedBySize(it.value),
        }),
      ),
    ...parameterNamesAt(version).map((it) => line(`parameter ${it}`, parameterAt(it, version))),
    ...domains.map(({ name, dependsOn }) =>
      line(`domain ${name}`, { needs: dependsOn.filter((other) => domains.some((it) => it.name === other)) }),
    ),
  ];
}
