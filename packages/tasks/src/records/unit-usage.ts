/** The metered usage of units. */

import { InputError } from "@touchmark/client";
import { readUsage, type Usage } from "@touchmark/client/light";
import { durationInWords, shortId } from "@touchmark/client/text";
import { Duration, type Id, type Nanos, SECOND } from "@touchmark/core";
import {
  hasOwnMeter,
  limitsOf,
  meterStateOf,
  type PublicUnit,
  publicUnits,
  secondsUnmetered,
  unitUsage,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

/** The unit's public record, with its proven totals, limits and faults. */
export async function readUnitUsage(
  client: Pick<TaskClient, "get">,
  id: Id<"unit">,
): Promise<Usage & { readonly unit: PublicUnit }> {
  const unit = await client.get(publicUnits, id);
  if (unit === undefined) {
    throw new InputError(`unit ${shortId("unit", id)} does not exist`, "Check the id.", "NOT_FOUND");
  }
  return { unit, ...(await readUsage((space, key) => client.get(space, key), id, unit.version)) };
}

/** Asks before a removal that would make a part's life unknown. `reading` is submitted with the removal. */
export async function confirmRemoval(
  client: Pick<TaskClient, "get" | "now" | "confirm">,
  assembly: Id<"unit">,
  parts: readonly Id<"unit">[],
  reading?: { readonly at: Nanos },
): Promise<void> {
  if (parts.length === 0) return;
  const device = (await client.get(unitUsage, assembly))?.device;
  if (device === undefined) return;
  const lines: { label: string; value: string }[] = [];
  for (const part of parts) {
    const { chain, plan, unit } = await readUnitUsage(client, part);
    const gap = secondsUnmetered(client.now(), reading?.at ?? device.at, chain[0].installedAt);
    const becomesUnknown = device.meters.some(({ meter }) => {
      const limit = limitsOf(chain[0], plan, meter).unmetered;
      return (
        limit !== undefined &&
        !hasOwnMeter(chain[0], meter) &&
        meterStateOf(chain, meter).unmetered + gap >= limit
      );
    });
    if (becomesUnknown) {
      lines.push({
        label: unit.serial,
        value: `no reading for ${durationInWords(Duration.of(BigInt(gap) * SECOND))}`,
      });
    }
  }
  const notes = [
    "A part whose usage is unknown cannot be installed again until a certifier certifies its totals.",
    "To avoid this, submit a new reading of the assembly first.",
  ];
  if (lines.length > 0) {
    await client.confirm({ title: "The usage of these parts will be unknown", lines, notes });
  }
}

/** The unit's serial number, or its short id if the unit is not public. */
export async function unitSerial(client: TaskClient, unit: Id<"unit">): Promise<string> {
  return (await client.get(publicUnits, unit))?.serial ?? shortId("unit", unit);
}
