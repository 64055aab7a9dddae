import { serialsText } from "@touchmark/tasks/internal";
import { Notice } from "../../ui/notice.tsx";
import { ProcessCard } from "../../ui/process-card.tsx";
import { countOf } from "../../ui/text.ts";
import type { OrderView } from "./order-view.ts";

export function OrderProcess({ view: { process, units } }: { readonly view: OrderView }) {
  const { rows, unchecked } = process;
  return (
    <>
      <ProcessCard
        rows={rows?.map((it) => ({
          ...it,
          signedBy: it.signedBy && <bdi>{it.signedBy}</bdi>,
          units: it.serials.length < units.length ? serialsText(it) : undefined,
        }))}
      />
      {unchecked > 0 && (
        <Notice tone="warning" title={`The process of ${countOf(unchecked, "more unit")} is not shown`}>
          Shipping and receiving the order check every unit.
        </Notice>
      )}
    </>
  );
}
