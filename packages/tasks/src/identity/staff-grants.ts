/** I-34: the effects on goods that a staff member may cause alone or, as an approver, approve. */
import { InputError } from "@touchmark/client";
import { parseMeasurement, partUnitOf, quantityIn, quantityText } from "@touchmark/client/text";
import { type EffectTotal, GOODS_EFFECTS, type GoodsEffectName, type StaffGrant } from "@touchmark/state";
import { field } from "../fields/field.ts";

const NAMES: Readonly<Record<GoodsEffectName, string>> = {
  transfer: "transfer",
  outsideDelivery: "outside-delivery",
  writeOff: "write-off",
  consumption: "consumption",
  downgrade: "downgrade",
  warning: "warning",
};
const NONE = "none";
const CHOICES = `${Object.values(NAMES).join(", ")} or ${NONE}`;

function parseGrant(text: string): readonly StaffGrant[] {
  if (text === NONE) return [];
  const [name, limit, ...rest] = text.split("=");
  const effect = GOODS_EFFECTS.find((it) => NAMES[it] === name?.trim());
  if (effect === undefined || rest.length > 0) {
    throw new InputError(`invalid effect ${JSON.stringify(text)}`, `Expected ${CHOICES}.`);
  }
  if (limit === undefined) return [{ effect, daily: undefined }];
  const measurement = parseMeasurement(limit);
  const unit = partUnitOf(measurement.unit);
  return [{ effect, daily: { quantity: quantityIn(measurement, unit), unit } }];
}

export function grantText({ effect, daily }: StaffGrant): string {
  return daily ? `${NAMES[effect]} up to ${quantityText(daily.quantity, daily.unit)} a day` : NAMES[effect];
}

export function effectText({ effect, size }: EffectTotal): string {
  return size ? `${NAMES[effect]} of ${quantityText(size.quantity, size.unit)}` : NAMES[effect];
}

export const allowField = field
  .parsed<readonly StaffGrant[]>(
    "Allowed without approval",
    `An effect on goods: ${CHOICES}. It can have a daily quantity, such as write-off=5kg. An approver can approve only these`,
    {
      control: { kind: "text" },
      argument: "effect[=quantity]",
      parse: parseGrant,
      display: (it) => it.map(grantText).join() || NONE,
    },
  )
  .inForm({
    kind: "row",
    noun: "permission",
    columns: [
      {
        prefix: "",
        label: "Effect",
        editor: { kind: "choice", choices: [...Object.values(NAMES), NONE], isFlags: false },
      },
      { prefix: "=", label: "Daily quantity", editor: { kind: "quantity" }, isOptional: true },
    ],
  })
  .list()
  .optional();
