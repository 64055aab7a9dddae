/** The fields for machines, standards, lots and measurements, which several domains take. */

import { InputError } from "@touchmark/client";
import {
  type Measurement,
  type NamedMeasurement,
  parseMeasurement,
  parseNamedMeasurement,
} from "@touchmark/client/text";
import { equalBytes, type Id, must } from "@touchmark/core";
import {
  type Batch,
  batches,
  CORRECTION_REASON_BYTES_MAX,
  lots,
  type Machine,
  machines,
  type Standard,
  standards,
} from "@touchmark/state";
import { isIdPrefix } from "../records/names.ts";
import { resolveAnyLot, resolveStandard } from "../records/production-names.ts";
import type { Field, FieldContext } from "../runtime/field.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { field } from "./field.ts";
import type { RecordOptions } from "./records.ts";
import { NAMED_VALUE } from "./structures.ts";

/** Among machines with one serial number, the default prefers those that the caller owns or is offered. */
export function machineField(options: RecordOptions<"mach", Machine> = {}) {
  return field.record(machines, {
    hint: "The machine's serial number or id",
    where: (it, { isMe }) => it.status !== "RETIRED" && (isMe(it.owner) || isMe(it.offer)),
    display: async (id, { client }) => (await client.require(machines, id)).serial,
    ...options,
  });
}

/** A code refers to the standard's latest edition. */
export function standardField(options: RecordOptions<"stnd", Standard> = {}) {
  return field.record(standards, {
    hint: "The standard's code or id",
    find: (text, { client }) => resolveStandard(client, text),
    display: async (id, { client }) => (await client.require(standards, id)).code,
    ...options,
  });
}

/** The value is the id of the batch's first lot. Any lot of the batch that the caller holds leads to it. */
export function batchField(fits: (batch: Batch) => boolean = () => true) {
  return field.record(lots, {
    label: "Batch",
    hint: "The batch's number or id",
    where: async (it, { client, isMe }, id) =>
      isMe(it.owner) &&
      it.batch !== undefined &&
      equalBytes(it.batch, id) &&
      fits(must(await client.get(batches, id), "the batch of a lot")),
    async find(text, { client }) {
      const { id } = await resolveAnyLot(client, text);
      const batch = (await getIfReadable(client, lots, id))?.batch ?? id;
      if ((await client.get(batches, batch)) !== undefined) return { id: batch };
      throw new InputError(`${text} is not a batch`, "Give the number or the id of a batch.", "NOT_FOUND");
    },
  });
}

export const correctionReasonField = field.text("Reason", "It stays in the history", {
  bytesMax: CORRECTION_REASON_BYTES_MAX,
});

/** A number with its unit, such as "25kg". */
export function measurementField(label: string, hint?: string) {
  return field.parsed<Measurement>(label, hint, { argument: "quantity", parse: parseMeasurement });
}

/** Values such as "width=40.02mm". The command's flag is --measure. */
export function measurementsField(label: string, hint?: string) {
  return field
    .parsed<NamedMeasurement>(label, hint, { argument: "name=value", parse: parseNamedMeasurement })
    .structured(NAMED_VALUE)
    .list()
    .optional()
    .flag("measure");
}

/** Without a quantity, it means all that is in stock and, with an order, still to be delivered. */
export interface Wanted<Kind extends "vers" | "lot"> {
  readonly id: Id<Kind>;
  readonly quantity?: Measurement | undefined;
  /** The lot was given by name, so a task may also take from the other lots of its batch. */
  readonly isByName?: boolean;
}

export function wantedField<Kind extends "vers" | "lot">(
  label: string,
  hint: string,
  record: Field<Id<Kind>>,
) {
  const parse = async (text: string, context: FieldContext): Promise<Wanted<Kind>> => {
    const [, name = text, amount] = /^(.+)=(.+)$/s.exec(text) ?? [];
    return {
      id: await record.kind.parse([name.trim()], context),
      quantity: amount === undefined ? undefined : parseMeasurement(amount),
      ...(record.kind.argument === "lot" && !isIdPrefix("lot", name.trim()) && { isByName: true }),
    };
  };
  const { argument } = record.kind;
  return field
    .parsed<Wanted<Kind>>(label, hint, { argument: `${argument}=quantity`, parse })
    .list()
    .optional()
    .flag(argument);
}
