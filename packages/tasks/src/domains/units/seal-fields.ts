/** Finds a seal by its own id, or by its unit. */

import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import type { PublicSeal, Unit } from "@touchmark/state";
import { field } from "../../fields/field.ts";
import type { RecordOptions } from "../../fields/records.ts";
import { isAtRest, isLoose, makerField } from "../../fields/units.ts";
import { namedSeals, resolveSeal, resolveUnit } from "../../records/production-names.ts";
import { onlyChoice } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { sealsOnUnits, type UnitSeal } from "../../shared/chips/seal-scans.ts";

export interface SealQuery {
  /** The serial number or id of a unit, or the id of a seal. */
  readonly text: string;
  readonly slot?: string | undefined;
  readonly maker?: Id<"acct"> | undefined;
}

/** `prefer` chooses among the seals of a unit that has several. */
export async function findSeal(
  client: TaskClient,
  { text, slot, maker }: SealQuery,
  prefer: (seal: PublicSeal, id: Id<"seal">) => boolean | Promise<boolean>,
): Promise<UnitSeal> {
  if (text.startsWith("seal1")) {
    const { id, record } = await resolveSeal(client, text);
    return { seal: id, record, serial: shortId("seal", id) };
  }

  const { id, record } = await resolveUnit(client, text, { maker });
  const found = (await sealsOnUnits(client, [id])).filter(
    (it) => slot === undefined || it.record.slot === slot,
  );

  const isPreferred = await Promise.all(found.map((it) => prefer(it.record, it.seal)));
  const hasPreferred = isPreferred.includes(true);
  const choices = found.filter((_, at) => isPreferred[at] || !hasPreferred);
  const only = onlyChoice(choices, { plural: "seals", by: "its slot" }, (it) => `${it.record.slot}`);
  if (only !== undefined) return only;

  throw new InputError(
    `${record.serial} has no seal${slot === undefined ? "" : " in that slot"}`,
    "Check the unit's state.",
    "NOT_FOUND",
    {
      fix: suggest("unit.verify", idToText("unit", id)),
    },
  );
}

/** The first fields of a task for one seal. */
export function sealFields(where: NonNullable<RecordOptions<"seal", PublicSeal>["where"]>) {
  const slot = field.text("Slot", "Which seal, if the unit has several").optional().hiddenBy("seal");
  const maker = makerField.hiddenBy("seal");
  const seal = field.record(namedSeals, {
    label: "Unit or seal",
    hint: "The unit's serial number or id, or the seal's id",
    where,
    async find(text, context, fits) {
      const query = { text, slot: await context.valueOf(slot), maker: await context.valueOf(maker) };
      return { id: (await findSeal(context.client, query, fits)).seal };
    },
  });
  return { seal: seal.flag("unit").positional(), slot, maker };
}

export const SLOT_FIELD = field.text("Slot", "Where the seal is on the unit").default("body");

export async function isSealable(it: Unit, { client, isMe }: Viewer): Promise<boolean> {
  return isMe(it.owner) && isMe(it.custodian) && isLoose(it) && (await isAtRest(client, it));
}
