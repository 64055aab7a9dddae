/** The form in which each domain declares the rows of its records. */
import type { HoldPurpose } from "@touchmark/api";
import { type Id, type IdKind, MILLISECOND, type Nanos, toId } from "@touchmark/core";
import { type Keyspace, orders, type Role, type StateView } from "@touchmark/state";
import type { SqlValue } from "./database.ts";
import { accountText } from "./ids.ts";

export type NewRow = Readonly<Record<string, SqlValue>>;

/** By the name of a table with a `recordColumn`. A table that is left out keeps the record's rows. */
export type Details = Readonly<Record<string, readonly NewRow[]>>;

export interface Reference {
  readonly kind: IdKind;
  readonly id: Uint8Array;
}

export interface Party {
  readonly participant: string;
  readonly role: string;
}

type ByRole = Readonly<Record<string, Id<"acct"> | readonly Id<"acct">[] | undefined>>;

export function partiesByRole(byRole: ByRole): readonly Party[] {
  const parties: Party[] = [];
  for (const [role, named = []] of Object.entries(byRole)) {
    for (const account of named instanceof Uint8Array ? [named] : named) {
      parties.push({ participant: accountText(account), role });
    }
  }
  return parties;
}

/**
 * How a record appears in lists. By default it has its own name, version and status, and each party lists it.
 * A value from another record must never change, unless that record names this one as `related`.
 */
export interface Listing {
  readonly name?: string | undefined;
  readonly version?: Id<"vers"> | undefined;
  readonly status?: string | undefined;
  /** The label and the name form the title of each record of this part. Only the name can change. */
  readonly part?: { readonly label: string; readonly name: string } | undefined;
  /** A search also finds the record by this text, and by the names of these participants. */
  readonly words?: readonly (string | undefined)[];
  readonly partners?: readonly (Id<"acct"> | undefined)[];
  /** Replaces the parties of these roles. A role that may not read the record must be set to undefined. */
  readonly readers?: ByRole;
  /** The parties that know the record without reading it, and what they may know besides its name. */
  readonly byLabel?: Pick<Listing, "version" | "status"> & { readonly parties: ByRole };
  /** The makers with this role also list the record. */
  readonly audience?: Role | undefined;
  readonly isHidden?: boolean;
}

/** What one kind of record adds to the columns and parties that every record has. */
export interface Specifics {
  /** The text by which people refer to the record. */
  readonly name?: string | undefined;
  /** The design version whose title also names the record. */
  readonly version?: Id<"vers"> | undefined;
  /** Parties that the record does not name itself, by role. */
  readonly parties?: ByRole;
  readonly listing?: Listing;
  /** The holds that the record manages. Emptied ones may be included. */
  readonly held?: { readonly [Purpose in HoldPurpose]?: Id<"hold"> | undefined };
  readonly details?: Details | undefined;
  /** Records whose rows may have changed with this one, even if no event names them. */
  readonly related?: readonly Reference[];
}

/**
 * One kind of record, and the function that describes a record of that kind. A rule for a kind of another domain
 * may return only `details` and `related`.
 */
export type RowRule = readonly [IdKind, (state: StateView, id: Uint8Array, text: string) => Specifics];

export function rowRule<Kind extends IdKind, V>(
  kind: Kind,
  space: Keyspace<Id<Kind>, V>,
  describe: (record: V, context: { state: StateView; id: Id<Kind>; text: string }) => Specifics,
): RowRule {
  return [
    kind,
    (state, bytes, text) => {
      const id = toId(kind, bytes);
      const record = state.get(space, id);
      return record === undefined ? {} : describe(record, { state, id, text });
    },
  ];
}

export function toMilliseconds(time: Nanos): number {
  return Number(time / MILLISECOND);
}

export function orderParties(state: StateView, id: Id<"ordr"> | undefined) {
  const terms = id && state.get(orders, id)?.terms;
  return { buyer: terms?.buyer, inspector: terms?.inspector };
}

export interface RecordRows extends Required<Pick<Specifics, "related" | "listing">> {
  readonly details: Details;
  readonly record: unknown;
  readonly parties: readonly Party[];
  readonly status: string | undefined;
  readonly name: string | undefined;
  readonly version: string | undefined;
}
