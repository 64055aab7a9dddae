/** how a ruling or an agreement divides an order's money. */
import { idToText } from "@touchmark/core";
import type { Ruling } from "@touchmark/state";
import { parsePercent } from "@touchmark/tasks/trade";
import { Checkbox, TextField } from "../ui/forms/fields.tsx";
import type { Bind } from "../ui/forms/use-form.ts";
import type { OrderView } from "./order-view.ts";

export interface SettlementForm {
  /** The ids of the units that the buyer does not pay for. */
  readonly voided: readonly string[];
  readonly refund: string;
  readonly forfeit: string;
}

export const PAY_IN_FULL_FORM: SettlementForm = { voided: [], refund: "0", forfeit: "0" };

export function rulingOf({ order }: OrderView, { voided, refund, forfeit }: SettlementForm): Partial<Ruling> {
  return {
    voidUnits: order.units.filter((it) => voided.includes(idToText("unit", it))),
    buyerBps: parsePercent(`${refund.trim()}%`),
    bondBps: parsePercent(`${forfeit.trim()}%`),
  };
}

export function SettlementFields({
  view,
  bind,
}: {
  readonly view: OrderView;
  readonly bind: Bind<SettlementForm>;
}) {
  const { value: voided, onChange } = bind("voided");
  return (
    <>
      {view.units.length > 0 && (
        <fieldset class="stack-tight">
          <legend>Units that the buyer does not pay for</legend>
          {view.units.map(({ id, serial }) => {
            const unit = idToText("unit", id);
            const others = voided.filter((it) => it !== unit);
            return (
              <Checkbox
                label={serial}
                value={voided.includes(unit)}
                onChange={(isVoid) => onChange(isVoid ? [...others, unit] : others)}
              />
            );
          })}
        </fieldset>
      )}
      <div class="columns">
        <TextField
          label="Refund"
          hint="Of the maker's pay for the other units."
          required
          inputMode="decimal"
          unit="%"
          {...bind("refund")}
        />
        <TextField
          label="Compensation"
          hint="Of the maker's bond, paid to the buyer."
          required
          inputMode="decimal"
          unit="%"
          {...bind("forfeit")}
        />
      </div>
    </>
  );
}
