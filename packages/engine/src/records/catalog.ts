/**
 * The ledger-wide tables of keyspaces, refusal codes and parameters. They contain no operations, so a light client
 * can load them. Conflicts fail at startup.
 */
import { assert, type Duration, must } from "@touchmark/core";
import type { CustomRefusalCode } from "./custom.ts";
import { engineManifest } from "./engine.ts";
import { addActions, type governanceManifest } from "./governance.ts";
import type { identityManifest, serversManifest } from "./identity.ts";
import { assertUnique, type Entity, isLinked, type Manifest } from "./manifest.ts";
import { type DurationParameter, engineParameters, type Parameter } from "./parameter-definitions.ts";
import { type CHAIN_PARAMETERS, TIMESTAMP_TTL } from "./parameters.ts";
import type { paymentsManifest } from "./payments.ts";
import { RETIRED_IN_ENGINE, type RetiredFormats } from "./retired.ts";
import type { staffManifest } from "./staff.ts";

/**
 * The types of the manifests and parameters that the compiler checks names against, as in `check(ok, "CODE")` and
 * `ctx.parameter("name")`. A package with more domains adds a property to this interface with `declare module`.
 */
export interface KnownDomains {
  readonly chain: {
    readonly manifests: readonly [
      typeof engineManifest,
      typeof identityManifest,
      typeof serversManifest,
      typeof staffManifest,
      typeof paymentsManifest,
      typeof governanceManifest,
    ];
    readonly parameters: typeof CHAIN_PARAMETERS;
  };
}

type Known = KnownDomains[keyof KnownDomains];
type CodesOf<M> = M extends Manifest ? keyof M["refusals"] : never;
type NamesOf<Table, Kind> = Table extends unknown
  ? { [Name in keyof Table]: Table[Name] extends Kind ? Name : never }[keyof Table]
  : never;

export type RefusalCode = CodesOf<Known["manifests"][number]> | CustomRefusalCode;
export type ParameterName = NamesOf<Known["parameters"], Parameter>;
export type DurationName = NamesOf<Known["parameters"], DurationParameter>;
export type ParameterValue<Name extends ParameterName> = Name extends DurationName ? Duration : number;
export type ParameterLookup = <Name extends ParameterName>(name: Name) => ParameterValue<Name>;

/** L-17: genesis and every change are checked against it, so that a vote cannot make the chain unusable. */
export interface ParameterConstraint {
  readonly name: string;
  holds(get: ParameterLookup): boolean;
}

/** What one or more domains add to a catalog. */
export interface CatalogPart {
  readonly manifests: readonly Manifest[];
  readonly parameters: Readonly<Record<string, Parameter>>;
  readonly constraints?: readonly ParameterConstraint[];
  readonly retired?: RetiredFormats;
}

export interface RefusalDefinition {
  readonly code: RefusalCode;
  readonly number: number;
  readonly message: string;
  readonly advice: string;
}

/** N-470: custom modules change a catalog in place, so do not keep a copy of a table. See `perCatalog`. */
export interface Catalog {
  /** The arguments of `createCatalog`. */
  readonly parts: readonly CatalogPart[];
  readonly manifests: readonly Manifest[];
  /** In ascending number order. */
  readonly refusals: readonly RefusalDefinition[];
  readonly keyspaces: Manifest["keyspaces"];
  /** In ascending order, which is also the order of the keyspaces in a store. */
  readonly keyspaceNumbers: readonly number[];
  readonly entities: readonly Entity[];
  readonly retiredOperations: RetiredFormats["operations"];
  readonly retiredParameters: readonly (readonly [name: string, number: number])[];
  readonly parameterNames: readonly ParameterName[];
  parameter(name: ParameterName): Parameter;
  /** For text about an old genesis or proposal. It also knows the retired parameters. */
  parameterLabel(number: number): string;
}

const ENGINE_PART: CatalogPart = {
  manifests: [engineManifest],
  parameters: engineParameters,
  retired: RETIRED_IN_ENGINE,
  constraints: [
    { name: "window + skew ≤ timestamp TTL", holds: (get) => get("window") + get("skew") <= TIMESTAMP_TTL },
  ],
};

export function isRefusalCode(
  { manifests }: { readonly manifests: readonly Pick<Manifest, "refusals">[] },
  name: string,
): name is RefusalCode {
  return manifests.some((it) => Object.hasOwn(it.refusals, name));
}

function parametersOf(
  parts: readonly CatalogPart[],
): Pick<Catalog, "retiredParameters" | "parameterNames" | "parameter" | "parameterLabel"> {
  const entries = parts.flatMap((it) => Object.entries(it.parameters));
  const retired = parts.flatMap((it) => Object.entries(it.retired?.parameters ?? {}));
  const all = [...entries.map(([name, it]) => [name, it.number] as const), ...retired];
  const names = all.map(([name]) => name);
  const numbers = all.map(([, number]) => number);

  assertUnique("parameter name", names);
  assertUnique("parameter number", numbers, names);
  for (const [name, { defaultValue, min, max }] of entries) {
    assert(defaultValue >= min && defaultValue <= max, `the default of ${name} must be within its bounds`);
  }

  const byName = new Map(entries);
  return {
    retiredParameters: retired,
    parameterNames: names.filter((it): it is ParameterName => byName.has(it)),
    parameter: (name) => must(byName.get(name), "a parameter of this ledger"),
    parameterLabel: (number) => names[numbers.indexOf(number)] ?? `${number}`,
  };
}

/** Adds the engine's own keyspaces, codes and parameters to those of the parts. */
export function createCatalog(parts: readonly CatalogPart[]): Catalog {
  const all = [ENGINE_PART, ...parts];
  const manifests = all.flatMap((it) => it.manifests);
  const retired = all.flatMap((it) => it.retired ?? []);
  const tables = [...manifests, ...retired];

  const refusals = tables
    .flatMap((it) => Object.entries(it.refusals))
    .flatMap(([code, [number, message, advice]]) =>
      isRefusalCode({ manifests: tables }, code) ? [{ code, number, message, advice }] : [],
    )
    .sort((a, b) => a.number - b.number);
  const keyspaces = tables.flatMap((it) => it.keyspaces);
  const keyspaceNumbers = keyspaces.map((it) => it.number).sort((a, b) => a - b);
  const entities = keyspaces.filter((it): it is Entity => "noun" in it);

  const uniqueValues: Readonly<Record<string, readonly (string | number)[]>> = {
    "refusal code": refusals.map((it) => it.code),
    "refusal number": refusals.map((it) => it.number),
    "keyspace name": keyspaces.map((it) => it.name),
    "keyspace number": keyspaceNumbers,
    "entity noun": entities.map((it) => it.noun),
    "entity path": entities.map((it) => it.path),
    "id kind": entities.flatMap((it) => it.idKind ?? []),
    "link index": entities.filter(isLinked).map((it) => it.linkIndex),
    command: manifests.flatMap((it) => Object.keys(it.commands)),
  };
  for (const [label, values] of Object.entries(uniqueValues)) assertUnique(label, values);

  addActions(manifests.flatMap((it) => it.actions ?? []));
  const retiredOperations = retired.flatMap((it) => it.operations);
  return {
    parts,
    manifests,
    refusals,
    keyspaces,
    keyspaceNumbers,
    entities,
    retiredOperations,
    ...parametersOf(all),
  };
}

/** Caches a value for the catalog that was last used. It is computed again if the custom modules change. */
export function perCatalog<T>(compute: (catalog: Catalog) => T): (catalog: Catalog) => T {
  let cached: { readonly manifests: readonly Manifest[]; readonly value: T } | undefined;
  return (catalog) => {
    const { manifests } = catalog;
    if (cached?.manifests !== manifests) cached = { manifests, value: compute(catalog) };
    return cached.value;
  };
}

/** L-17: the first violated constraint, if any. */
export function findParameterConflict(
  { parts }: Catalog,
  get: ParameterLookup,
): ParameterConstraint | undefined {
  return [ENGINE_PART, ...parts].flatMap((it) => it.constraints ?? []).find((it) => !it.holds(get));
}
