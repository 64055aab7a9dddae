/** The rows that the index holds for a record. They depend only on the ledger state. */

import { idToText, must, type Shape, toId } from "@touchmark/core";
import { fieldsWithIds, idsIn } from "@touchmark/node/execution/block-records";
import { holds, type StateView } from "@touchmark/state";
import { CERTIFICATION_ROWS } from "./certification/rows.ts";
import { CHANNEL_ROWS } from "./channels/rows.ts";
import { CONTRACT_ROWS } from "./contracts/rows.ts";
import { DESIGN_ROWS } from "./designs/rows.ts";
import { FILE_ROWS } from "./files/rows.ts";
import { FINANCE_ROWS } from "./finance/rows.ts";
import { IDENTITY_ROWS } from "./identity/rows.ts";
import { accountText, indexedEntities } from "./ids.ts";
import { PAYMENT_ROWS } from "./payments/rows.ts";
import { PRODUCTION_ROWS } from "./production/rows.ts";
import { PURCHASING_ROWS } from "./purchasing/rows.ts";
import { RECALL_ROWS } from "./recalls/rows.ts";
import { REWARD_ROWS } from "./rewards/rows.ts";
import { type NewRow, type Party, partiesByRole, type Reference, type Specifics } from "./row-rule.ts";
import { SERVICE_ROWS } from "./service/rows.ts";
import { TRADE_ROWS } from "./trade/rows.ts";
import { UNIT_ROWS } from "./units/rows.ts";

export interface RecordRows extends Required<Pick<Specifics, "details" | "related" | "listing">> {
  readonly record: unknown;
  readonly parties: readonly Party[];
  readonly status: string | undefined;
  readonly name: string | undefined;
  readonly version: string | undefined;
}

const SPECIFICS = new Map([
  ...CERTIFICATION_ROWS,
  ...CHANNEL_ROWS,
  ...CONTRACT_ROWS,
  ...DESIGN_ROWS,
  ...FILE_ROWS,
  ...FINANCE_ROWS,
  ...IDENTITY_ROWS,
  ...PAYMENT_ROWS,
  ...PRODUCTION_ROWS,
  ...PURCHASING_ROWS,
  ...RECALL_ROWS,
  ...REWARD_ROWS,
  ...SERVICE_ROWS,
  ...TRADE_ROWS,
  ...UNIT_ROWS,
]);

function holdRows(state: StateView, record: string, held: NonNullable<Specifics["held"]>): readonly NewRow[] {
  return Object.entries(held).flatMap(([purpose, id]) => {
    const hold = id && state.get(holds, id);
    return id && hold
      ? [{ record, purpose, hold: idToText("hold", id), payer: accountText(hold.payer) }]
      : [];
  });
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

/** Every participant that a value names. Its role is the name of the field, looking inside an order's terms. */
function partiesIn(shape: Shape, value: unknown, found: Party[] = []): Party[] {
  if (shape.kind !== "tuple") return found;
  for (const [role, of] of fieldsWithIds(shape.fields)) {
    const field = fieldOf(value, role);
    if (of.kind === "tuple" && (role === "terms" || role === "agreement")) partiesIn(of, field, found);
    else
      for (const { kind, id } of idsIn(of, field))
        if (kind === "acct") found.push({ participant: accountText(toId("acct", id)), role });
  }
  return found;
}

/** Undefined if the record does not exist or is not indexed. */
export function rowsOf(state: StateView, { kind, id }: Reference, text: string): RecordRows | undefined {
  const entity = must(indexedEntities().get(kind), "an indexed kind");
  const record = state.get(entity, toId(kind, id));
  // A hold that another record manages is created and emptied without events of its own.
  const isManagedHold = kind === "hold" && state.get(holds, toId("hold", id))?.owner.kind === "object";
  if (record === undefined || isManagedHold) return undefined;
  const specifics = SPECIFICS.get(kind)?.(state, id, text) ?? {};
  const { name, version, held, details, related = [] } = specifics;
  const parties = [...partiesIn(entity.value.shape, record), ...partiesByRole(specifics.parties ?? {})];
  const stated = fieldOf(record, "status");
  const status = typeof stated === "string" ? stated : undefined;
  return {
    record,
    listing: { name, version, status, ...specifics.listing },
    status,
    name,
    version: version && idToText("vers", version),
    details: { ...details, ...(held && { holds: holdRows(state, text, held) }) },
    parties,
    related,
  };
}
