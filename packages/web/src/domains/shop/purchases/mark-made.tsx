import { quantityText, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { lotsForPurchase, markPurchaseMade } from "@touchmark/tasks/internal/shop";
import { useState } from "preact/hooks";
import { Read } from "../../../account/reads.tsx";
import { TaskButton } from "../../../tasks/task-controls.tsx";
import { Select } from "../../../ui/forms/fields.tsx";
import type { PurchaseView } from "./purchase-view.ts";

const NO_LOT = { value: "none", label: "Material that is not registered" };

/** Proposes the oldest lot of the ordered material that is not recalled. A maker without lots gets no form. */
export function MarkMade({ view: { id, order } }: { readonly view: PurchaseView }) {
  const [choice, setChoice] = useState<string>();
  return (
    <Read live inline read={(client) => lotsForPurchase(client, order)}>
      {(stock) => {
        const lots = stock.map(({ id: lot, record, isRecalled }) => ({
          value: idToText("lot", lot),
          label: `${shortId("lot", lot)}: ${quantityText(record.left, record.unit)} of ${record.class}${isRecalled ? ", with a warning" : ""}`,
          isRecalled,
        }));
        const value = choice ?? lots.find((it) => !it.isRecalled)?.value ?? "";
        const chosen = lots.find((it) => it.value === value);
        const fixed = {
          order: idToText("ordr", id),
          lot: chosen?.value ?? [],
          withoutLot: value === NO_LOT.value ? "true" : [],
          ...(chosen === undefined && { used: [] }),
        };
        const options = [...(value === "" ? [{ value, label: "Choose a lot" }] : []), ...lots, NO_LOT];
        const hint = "If this lot is ever recalled, the buyer is notified.";
        const select = (
          <Select label="Lot" hint={hint} options={options} value={value} onChange={setChoice} />
        );
        return (
          <TaskButton
            variant="primary"
            task={markPurchaseMade}
            fixed={fixed}
            note={lots.length > 0 ? select : undefined}
          />
        );
      }}
    </Read>
  );
}
