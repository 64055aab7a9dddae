import { propertiesOf } from "@touchmark/core";
import { catalog, namesOnlyIn, registry } from "@touchmark/state";
import type { Domain } from "../declaration/domain.ts";
import type { JsonSchema } from "../declaration/json-schema.ts";
import { DOMAINS } from "../domains.ts";

/** The integration server lists a response's choices in a description, such as "One of: a, b." */
const LISTED_CHOICES = /(?<=: )(?:[\w.]+, )+[\w.]*\w/;

/** The names of one kind, such as all inbox actions. */
interface Names {
  readonly all: readonly unknown[];
  readonly omitted: readonly unknown[];
}

export function namesByKind(disabled: readonly string[]): readonly Names[] {
  const declared = (select: (domain: Domain) => readonly string[]) => ({
    all: DOMAINS.flatMap(select),
    omitted: DOMAINS.filter((it) => disabled.includes(it.name)).flatMap(select),
  });
  const keyspaces = namesOnlyIn(disabled, "keyspace");
  const entities = catalog.entities.filter((it) => keyspaces.includes(it.name));
  return [
    declared((it) => it.inboxActions),
    declared((it) => it.movementReasons),
    declared((it) => it.holdPurposes),
    {
      all: [...registry.operations, ...catalog.retiredOperations].map((it) => it.name),
      omitted: namesOnlyIn(disabled, "operation"),
    },
    { all: registry.events.map((it) => it.name), omitted: namesOnlyIn(disabled, "event") },
    { all: catalog.keyspaces.map((it) => it.name), omitted: keyspaces },
    { all: catalog.entities.map((it) => it.idKind), omitted: entities.map((it) => it.idKind) },
  ];
}

/** Removes the names of these domains from the enums and variants of an OpenAPI document. */
export function withoutDomains(document: JsonSchema, disabled: readonly string[]): JsonSchema {
  if (disabled.length === 0) return document;
  const kinds = namesByKind(disabled);
  const nameOf = (choice: unknown): unknown => {
    const { kind } = propertiesOf(propertiesOf(choice)["properties"]);
    return propertiesOf(kind)["const"] ?? choice;
  };
  // A word such as "advance" can have other meanings, so only a list of one kind of name is shortened.
  const shorten = (choices: readonly unknown[]) => {
    const kind = kinds.find(({ all }) => choices.every((it) => all.includes(nameOf(it))));
    return choices.filter((it) => !kind?.omitted.includes(nameOf(it)));
  };
  const copy = (value: unknown, key = ""): unknown => {
    if (key === "description" && typeof value === "string") {
      return value.replace(LISTED_CHOICES, (names) => shorten(names.split(", ")).join(", "));
    }
    if (!Array.isArray(value)) return typeof value === "object" && value !== null ? copyObject(value) : value;
    return (key === "enum" || key === "oneOf" ? shorten(value) : value).map((it) => copy(it));
  };
  const copyObject = (value: object): JsonSchema =>
    Object.fromEntries(Object.entries(value).map(([key, it]) => [key, copy(it, key)]));
  return copyObject(document);
}
