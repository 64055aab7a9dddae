import { findSealOfChip, InputError, type SealChip } from "@touchmark/client";
import { type Authenticity, describeFurtherSeal } from "@touchmark/client/light";
import { equalBytes, idToText } from "@touchmark/core";
import { type PublicSeal, sealSlots } from "@touchmark/state";
import { checkSeal, chipOf } from "../chips/seal-scans.ts";
import { field } from "../fields/field.ts";
import { makerField } from "../fields/units.ts";
import { task } from "../reads/task.ts";
import { suggest } from "../runtime/task.ts";
import { findSeal } from "./seal-fields.ts";

const NOT_GENUINE_ADVICE = "Do not accept the item as genuine.";

export const scanSeal = task({
  name: "unit.seal.scan",
  localReason: "chip",
  operations: ["seal.prove"],
  audience: ["participant"],
  title: "Scan a seal",
  summary: "Challenge a unit's chip, and check that the item is genuine",
  examples: ["WHEEL-HUB-1 --as cy"],
  usesChips: true,
  input: {
    unit: field
      .text("Unit or seal", "The unit's serial number or id, or the seal's id")
      .optional()
      .positional(),
    slot: field.text("Slot", "Which seal. The default is the one that identifies the unit").optional(),
    maker: makerField,
    /** The chip on the item. The default is the one among the client's chips that has the seal's UID. */
    chip: field.provided<SealChip>("Chip", (it) => it.uid).optional(),
  },
  // N-162: `checkSeal` has a run of its own, because a scan must never be resumed.
  async execute(client, { unit, slot, maker, chip }) {
    if (unit !== undefined) {
      // SE-8: without a chip or a slot, the scan is for the seal that identifies the unit.
      const isPreferred = async (it: PublicSeal) =>
        chip === undefined
          ? it.unit !== undefined && (await client.get(sealSlots, it.unit))?.[0]?.slot === it.slot
          : equalBytes(it.uid, chip.uid);
      const found = await findSeal(client, { text: unit, slot, maker }, isPreferred);
      // A chip with another UID is challenged too, so that a fake gets the same result as every other wrong chip.
      return await checkSeal(client, { seal: found.seal, chip: chip ?? chipOf(found, await client.chips()) });
    }
    if (chip === undefined) {
      throw new InputError("nothing to scan", "Give a unit's serial number, or a chip.");
    }
    const seal = await findSealOfChip(client, chip);
    if (seal === undefined) {
      throw new InputError("this chip is not a registered seal", NOT_GENUINE_ADVICE, "NOT_GENUINE");
    }
    return await checkSeal(client, { seal, chip });
  },
  report: ({ result }) => ({
    message: "The item is genuine. Its record is sound, and its chip answered a new challenge.",
    failure: result.isPresent ? undefined : failureOf(result),
  }),
});

function failureOf({ result, reasons, furtherSeal, unit }: Authenticity): InputError {
  if (result === "genuine" && furtherSeal !== undefined) {
    return new InputError(
      "this seal does not identify the unit",
      describeFurtherSeal(furtherSeal),
      "NOT_GENUINE",
    );
  }
  const advice = [...reasons.map((it) => it.message), NOT_GENUINE_ADVICE].join(" ");
  const fix = unit && suggest("unit.verify", idToText("unit", unit));
  return new InputError(`the result is "${result}"`, advice, "NOT_GENUINE", { fix });
}
