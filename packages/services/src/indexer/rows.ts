/** The rows that the index holds for a record. They depend only on the ledger state. */

import { assert, must, type Shape, toId } from "@touchmark/core";
import { fieldsWithIds, idsIn } from "@touchmark/node/execution/block-records";
import { holds, type Participant, type StateView } from "@touchmark/state";
import { DOMAINS } from "../domains.ts";
import { accountText, idText, indexedEntities, versionText } from "./ids.ts";
import {
  type Details,
  type NewRow,
  type Party,
  partiesByRole,
  type RecordRows,
  type Reference,
  type Specifics,
} from "./row-rule.ts";
import { TABLES } from "./schema.ts";

const ROW_RULES = Map.groupBy(
  DOMAINS.flatMap((it) => it.rows ?? []),
  ([kind]) => kind,
);
const INBOX_RULES = Map.groupBy(
  DOMAINS.flatMap((it) => it.inbox ?? []).flatMap(({ rows }) => (rows === undefined ? [] : [rows])),
  ([kind]) => kind,
);
const DETAIL_TABLES = new Set(TABLES.filter((it) => it.recordColumn !== undefined).map((it) => it.name));
/** I-4: the first request to end an affiliation has no event, so rows from this field would become stale. */
const UNINDEXED_FIELD: keyof Participant = "endingAffiliates";

function specificsOf(state: StateView, { kind, id }: Reference, text: string): Specifics {
  const specifics: Specifics = {};
  const details: Details = {};
  const related: Reference[] = [];
  for (const [, describe] of ROW_RULES.get(kind) ?? []) {
    const added = describe(state, id, text);
    Object.assign(specifics, added);
    Object.assign(details, added.details);
    related.push(...(added.related ?? []));
  }
  for (const table of Object.keys(details)) {
    assert(DETAIL_TABLES.has(table), `the table ${table} must be declared with a recordColumn`);
  }
  return { ...specifics, details, related };
}

function holdRows(state: StateView, record: string, held: NonNullable<Specifics["held"]>): readonly NewRow[] {
  return Object.entries(held).flatMap(([purpose, id]) => {
    const hold = id && state.get(holds, id);
    return id && hold ? [{ record, purpose, hold: idText("hold", id), payer: accountText(hold.payer) }] : [];
  });
}

function inboxDetails(state: StateView, { kind, id }: Reference, text: string): Details {
  const rules = INBOX_RULES.get(kind);
  return rules === undefined ? {} : { inbox_rows: rules.flatMap(([, rowsFor]) => rowsFor(state, id, text)) };
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

/** Every participant that a value names. Its role is the name of the field, looking inside an order's terms. */
function partiesIn(shape: Shape, value: unknown, found: Party[] = []): Party[] {
  if (shape.kind !== "tuple") return found;
  for (const [role, of] of fieldsWithIds(shape.fields)) {
    if (role === UNINDEXED_FIELD) continue;
    const field = fieldOf(value, role);
    if (of.kind === "tuple" && (role === "terms" || role === "agreement")) {
      partiesIn(of, field, found);
    } else {
      for (const { kind, id } of idsIn(of, field)) {
        if (kind === "acct") found.push({ participant: accountText(toId("acct", id)), role });
      }
    }
  }
  return found;
}

/** Derives a record's index rows from the state. Returns undefined if it does not exist or is not indexed. */
export function rowsOf(state: StateView, { kind, id }: Reference, text: string): RecordRows | undefined {
  const entity = must(indexedEntities().get(kind), "an indexed kind");
  const record = state.get(entity, toId(kind, id));
  // A hold that another record manages is created and emptied without events of its own.
  const isManagedHold = kind === "hold" && state.get(holds, toId("hold", id))?.owner.kind === "object";
  if (record === undefined || isManagedHold) return undefined;

  const specifics = specificsOf(state, { kind, id }, text);
  const { name, version, held, details, related = [] } = specifics;
  const parties = [...partiesIn(entity.value.shape, record), ...partiesByRole(specifics.parties ?? {})];
  const stated = fieldOf(record, "status");
  const status = typeof stated === "string" ? stated : undefined;

  return {
    record,
    listing: { name, version, status, ...specifics.listing },
    status,
    name,
    version: version && versionText(version),
    details: {
      ...details,
      ...(held && { holds: holdRows(state, text, held) }),
      ...inboxDetails(state, { kind, id }, text),
    },
    parties,
    related,
  };
}
