/** Fields that name one unit, or several. */

import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { distinctIds, type Order, orders, type PublicUnit, type Unit, units } from "@touchmark/state";
import { participantName, resolve } from "../records/names.ts";
import { namedUnits, resolveUnit } from "../records/production-names.ts";
import { rememberIds } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Viewer } from "../runtime/field.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import type { Run } from "../runtime/run.ts";
import { suggest } from "../runtime/task.ts";
import { participant, type RecordOptions, record } from "./records.ts";

interface UnitOptions extends Omit<RecordOptions<"unit", PublicUnit>, "find"> {
  /** `where` does not choose among units with one serial number. Set it if any participant can make a unit fit. */
  readonly mustBeUnique?: boolean;
}

export const makerField = participant(
  "Maker",
  "The unit's maker. Different makers can use the same serial number",
)
  .optional()
  .hiddenBy("unit", "units", "order");

/** A page asks all tasks about a unit with one viewer, so they share one read. */
const privateReads = new WeakMap<Viewer, Map<string, Promise<Unit | undefined>>>();

/** Makes a `where` from a condition on the unit's private record. A unit that the viewer may not read does not fit. */
export function wherePrivate(
  fits: (unit: Unit, viewer: Viewer, id: Id<"unit">) => boolean | Promise<boolean>,
) {
  return async (_: PublicUnit, viewer: Viewer, id: Id<"unit">): Promise<boolean> => {
    const key = idToText("unit", id);
    const reads = privateReads.get(viewer) ?? new Map();
    const read: Promise<Unit | undefined> = reads.get(key) ?? getIfReadable(viewer.client, units, id);
    privateReads.set(viewer, reads.set(key, read));
    const unit = await read;
    return unit !== undefined && (await fits(unit, viewer, id));
  };
}

/** A unit cannot be changed while it is in a shipment, or while its order is being delivered or disputed. */
export async function isAtRest(client: TaskClient, { isInTransit, order }: Unit): Promise<boolean> {
  const status = order && (await getIfReadable(client, orders, order))?.status;
  return !isInTransit && !["SHIPPED", "DELIVERED", "OVERDUE", "DISPUTED", "RULED"].includes(status ?? "");
}

/** Neither installed, scrapped nor retired. */
export function isLoose({ status }: Unit): boolean {
  return status === "MADE" || status === "LIVE";
}

export function isInService({ status }: Pick<Unit, "status">): boolean {
  return status !== "RETIRED" && status !== "SCRAPPED";
}

export function isSellable({ status, flag, lien, contract, isInTransit }: Unit): boolean {
  return status === "LIVE" && flag === "none" && !lien && !contract && !isInTransit;
}

/** The top-level unit, which has the owner and the custodian of its installed parts. */
export async function topUnitOf(client: TaskClient, unit: Unit | undefined): Promise<Unit | undefined> {
  return unit?.parent ? await topUnitOf(client, await getIfReadable(client, units, unit.parent)) : unit;
}

/** A unit, shown as its serial number. With `maker`, the task must also have that field. */
export function unitField({ mustBeUnique, ...options }: UnitOptions = {}, maker?: typeof makerField) {
  return record(namedUnits, {
    hint: "The unit's serial number, id, GTIN/SERIAL or Digital Link",
    ...options,
    async find(text, context, fits) {
      const { client } = context;
      let namesakes = 0;
      const found = await resolveUnit(client, text, {
        maker: maker && (await context.valueOf(maker)),
        where(it, id) {
          namesakes++;
          return mustBeUnique || fits(it, id);
        },
      });
      // Any maker can copy a serial number, so the only unit that fits may not be the one that the user means.
      // In members mode, the genuine unit can also be hidden from the recipient of a copy.
      const { serial } = found.record;
      const label = `${namesakes > 1 ? `${namesakes} units` : "Other units can"} have the serial number ${serial}`;
      if (namesakes > 1 || (mustBeUnique && namesakes === 1 && !text.startsWith("unit1"))) {
        context.choices.push({
          label: `${label}. This one is`,
          value: `${shortId("unit", found.id)}, made by ${await participantName(client, found.record.maker)}`,
        });
      }
      return found;
    },
    display: async (id, { client }) => (await client.require(namedUnits, id)).serial,
  });
}

/** The first fields of a task for one unit. */
export function unitFields(options?: UnitOptions) {
  return { unit: unitField(options, makerField).positional(), maker: makerField };
}

function isWithMaker({ status, terms }: Order, { isMe }: Viewer): boolean {
  return (
    (status === "MAKING" || status === "READY") && [terms.maker, terms.inspector, terms.buyer].some(isMe)
  );
}

function isUnderway({ status }: Order): boolean {
  return ["MAKING", "READY", "SHIPPED", "DELIVERED", "OVERDUE"].includes(status);
}

const orderOfUnits = record(orders, {
  hint: "Use all units of this order, by its design's title or id",
  where: isWithMaker,
  find: (text, { client }, fits) => {
    const that = "in production or delivery";
    const where = (order: Order, id: Id<"ordr">) => isUnderway(order) && fits(order, id);
    return resolve(client, orders, text, { where, that });
  },
});

/** The first fields of a task for several units, or for all units of an order. Read them with `selectedUnits`. */
export function unitsFields(options?: UnitOptions) {
  const hint = "Each unit's serial number or id";
  return {
    units: unitField({ label: "Units", hint, ...options }, makerField)
      .list()
      .optional()
      .positional()
      .hiddenBy("order"),
    order: orderOfUnits.optional().hiddenBy("units"),
    maker: makerField,
  };
}

interface UnitSelection {
  readonly units: readonly Id<"unit">[] | undefined;
  readonly order: Id<"ordr"> | undefined;
}

/** The units without duplicates. A resumed run gets the same units, even if their order has changed since. */
export async function selectedUnits(
  client: TaskClient,
  { units: named, order }: UnitSelection,
  run: Run,
): Promise<readonly Id<"unit">[]> {
  if ((order === undefined) === (named === undefined)) {
    throw new InputError("name the units or their order", "Give serial numbers or an order, but not both.");
  }
  if (order === undefined) return distinctIds(named ?? []);
  return await rememberIds(run, "unit", async () => {
    const { units: made } = await client.require(orders, order);
    if (made.length > 0) return made;
    throw new InputError("the order has no units yet", "Its maker must finish a job first.", "WRONG_STATUS", {
      fix: suggest("order.show", idToText("ordr", order)),
    });
  });
}
