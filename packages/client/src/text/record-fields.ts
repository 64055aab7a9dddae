/** What a front end needs to show any record: its entity, and the units of its numbers. */
import {
  type FieldShapes,
  fromBech32m,
  type Id,
  type IdKind,
  idFromText,
  isRejection,
  propertiesOf,
} from "@touchmark/core";
import { catalog, type Entity } from "@touchmark/state";
import { ApiError } from "../errors.ts";

/** The currency and the unit of measure that apply to the numbers in a value. */
export interface Units {
  readonly currency?: string | undefined;
  readonly unit?: string | undefined;
}

export function entityOfKind(kind: string): Entity<Id<IdKind>> | undefined {
  return catalog.entities.find((it): it is Entity<Id<IdKind>> => it.idKind === kind);
}

/** Parses a full id of any kind of record. */
export function entityOfId(
  text: string,
): { readonly entity: Entity<Id<IdKind>>; readonly kind: IdKind; readonly id: Id<IdKind> } | undefined {
  const parsed = fromBech32m(text);
  if (isRejection(parsed)) return undefined;
  const entity = entityOfKind(parsed.prefix);
  const id = idFromText(parsed.prefix, text);
  return entity === undefined || isRejection(id) ? undefined : { entity, kind: parsed.prefix, id };
}

/** The units for the fields of an object in its JSON form. Its own currency and unit replace the outer ones. */
export function unitsOf(shapes: FieldShapes, json: Readonly<Record<string, unknown>>, outer: Units): Units {
  const terms = propertiesOf(json["terms"] ?? json["agreement"]);
  const { currency = terms["currency"], unit } = json;
  return {
    currency: typeof currency === "string" ? currency : outer.currency,
    unit: typeof unit === "string" && shapes["unit"]?.kind === "text" ? unit : outer.unit,
  };
}

/** Whether the node withholds a record from this caller, signed in or not. */
export function isAccessError(error: unknown): boolean {
  return error instanceof ApiError && (error.status === 401 || error.status === 403);
}
