/** N-471: the definition of a custom module, and the rules that only the build enforces for built-in ones. */
import { assert, tuple } from "@touchmark/core";
import {
  CUSTOM_EVENT_BYTES_MAX,
  CUSTOM_NUMBERS,
  isCustomCode,
  isCustomNumber,
  numberInCode,
} from "../records/custom.ts";
import { assertUnique, type Entity, hasColumns, isLinked, type Manifest } from "../records/manifest.ts";
import type { EventDefinition, Module, Operation, TimerDefinition } from "./module.ts";

/** The default export of a custom module's package. */
export interface CustomModule extends Module {
  readonly manifest: Manifest;
}

interface CustomModuleParts {
  readonly manifest: Manifest;
  readonly operations: readonly Operation[];
  readonly timers?: readonly TimerDefinition[];
}

const defined = new WeakSet<object>();

export function customModule({ manifest, operations, timers = [] }: CustomModuleParts): CustomModule {
  const { name } = manifest;
  const names = operations.map((it) => it.name);
  assertUnique("operation name", names);
  const module = {
    name,
    manifest,
    operations: Object.fromEntries(operations.map((it) => [it.name, it])),
    timers,
  };
  defined.add(module);
  return module;
}

export function isCustomModule(value: unknown): value is CustomModule {
  return typeof value === "object" && value !== null && defined.has(value);
}

const HANDLER_NAME = /^([a-z]+)\.[a-z][A-Za-z]*$/;
const WORD = /^[a-z]+$/;
const PATH = /^[a-z][a-z-]*$/;
/** The API accepts only such prefixes in its filters. */
const ID_KIND = /^[a-z]{3,5}$/;

function eventsOf({ operations, timers }: Module): readonly EventDefinition[] {
  return [...Object.values(operations), ...timers].flatMap((it) => it.events);
}

function checkNumber(label: string, number: number): void {
  const { first, last } = CUSTOM_NUMBERS;
  assert(isCustomNumber(number), `${label} has number ${number}, expected one from ${first} to ${last}`);
}

function checkEntity(entity: Entity): void {
  const { name, noun, path, idKind } = entity;
  assert(WORD.test(noun) && PATH.test(path), `entity ${name} needs a lowercase noun and path`);
  assert(ID_KIND.test(idKind ?? ""), `entity ${name} needs ids with a prefix of 3 to 5 lowercase letters`);
  // Only an entity with a link index gets the API route that `list` reads.
  assert(!hasColumns(entity) || isLinked(entity), `entity ${name} has columns, so it needs a linkIndex`);
  if (isLinked(entity)) checkNumber(`the link index of ${name}`, entity.linkIndex);
}

function checkManifest({ keyspaces, commands, refusals }: Manifest): void {
  for (const noun of Object.keys(commands)) {
    assert(WORD.test(noun), `command ${noun} must be a lowercase word`);
  }
  for (const { name, number } of keyspaces) checkNumber(`keyspace ${name}`, number);
  for (const entity of keyspaces.filter((it): it is Entity => "noun" in it)) checkEntity(entity);
  for (const [code, [number]] of Object.entries(refusals)) {
    assert(isCustomCode(code) && numberInCode(code) === undefined, `${code} is not a valid refusal code`);
    checkNumber(`refusal code ${code}`, number);
  }
}

function checkBehaviour(module: CustomModule, builtInEvents: ReadonlySet<EventDefinition>): void {
  const events = eventsOf(module).filter((it) => !builtInEvents.has(it));
  for (const { name, number } of [...Object.values(module.operations), ...module.timers, ...events]) {
    // Commands are unique, so this also keeps a module out of the nouns of all others.
    const isOwn = Object.hasOwn(module.manifest.commands, HANDLER_NAME.exec(name)?.[1] ?? "");
    assert(isOwn, `${name} must have the form NOUN.verb, with a noun from the manifest's commands`);
    checkNumber(name, number);
  }
  for (const { name, by, rights } of Object.values(module.operations)) {
    // The module may be written in JavaScript.
    assert(rights !== undefined, `operation ${name} must declare its rights`);
    assert(rights.session !== "bank", `operation ${name} must not have the session class "bank"`);
    // L-8: no spending limit applies to a machine's key.
    assert(by?.includes("machine") !== true, `operation ${name} must not accept machine keys`);
  }
  // L-50, L-53: these run outside the engine's protection, or would make a refund depend on the module's code.
  for (const { name, refund, isCritical } of module.timers) {
    assert(
      refund === undefined && isCritical === undefined,
      `timer ${name} must not define refund or isCritical`,
    );
  }
  for (const { name, fields, schema } of events) {
    assert(
      schema().maxBytes <= CUSTOM_EVENT_BYTES_MAX,
      `event ${name} must fit in ${CUSTOM_EVENT_BYTES_MAX} bytes`,
    );
    // U-1: the node would serve the event in the unit's digital thread, which then fails verification.
    assert(!("unit" in fields), `event ${name} must not have a field named unit`);
  }
}

/** Throws if a module breaks a rule. The registry and the ledger-wide tables reject duplicates themselves. */
export function checkCustomModules(builtIn: readonly Module[], custom: readonly CustomModule[]): void {
  const builtInEvents = new Set(builtIn.flatMap(eventsOf));
  for (const module of custom) {
    checkManifest(module.manifest);
    checkBehaviour(module, builtInEvents);
  }
}

/** By declaration, everything that stored records, timers, blocks and indexes depend on. */
function formatsOf(module: CustomModule): ReadonlyMap<string, string> {
  const formats = new Map<string, string>();
  const add = (label: string, ...parts: readonly unknown[]) => formats.set(label, JSON.stringify(parts));
  const { keyspaces, refusals } = module.manifest;
  const spaces: readonly Partial<Entity>[] = keyspaces;
  for (const { name, number, key, value, position, idKind, linkIndex } of spaces) {
    add(`keyspace ${name}`, number, key?.shape, value?.shape, position, idKind, linkIndex);
  }
  for (const { name, number, fields } of Object.values(module.operations)) {
    add(`operation ${name}`, number, tuple(fields).shape);
  }
  for (const { name, number, fields, postpone } of module.timers) {
    add(`timer ${name}`, number, tuple(fields).shape, postpone === undefined);
  }
  for (const { name, number, fields } of eventsOf(module).filter((it) => isCustomNumber(it.number))) {
    add(`event ${name}`, number, tuple(fields).shape);
  }
  for (const [code, [number]] of Object.entries(refusals)) add(`refusal code ${code}`, number);
  return formats;
}

/** N-1021: the first declaration that a replacement removes, or whose number or format it changes. */
export function findIncompatibility(replaced: CustomModule, next: CustomModule): string | undefined {
  const formats = formatsOf(next);
  return [...formatsOf(replaced)].find(([label, format]) => formats.get(label) !== format)?.[0];
}
