import { idToText } from "@touchmark/core";
import { type MakerQuote, priceLines } from "@touchmark/tasks/internal/shop";
import { FileBox } from "lucide-preact";
import type { Checkout } from "../../account/database.ts";
import { DesignImage } from "../../records/designs/design-image.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { AmountRow } from "../../records/payouts.tsx";
import { PreviewColour } from "../../records/preview-colour.ts";
import { WarningNotices } from "../../records/warnings.tsx";
import { Details } from "../../ui/details.tsx";
import { capitalize } from "../../ui/text.ts";
import { geometryDetails } from "../../viewer/geometry-details.ts";
import { DeliveryDate } from "./delivery-date.tsx";
import "./shop.css";

export function CheckoutGoods({ checkout }: { readonly checkout: Checkout }) {
  const { goods, quantity, material, colour } = checkout;
  return (
    <>
      <div class="with-picture">
        {goods.kind === "design" ? (
          <PreviewColour.Provider value={colour}>
            <DesignImage version={goods.version} />
          </PreviewColour.Provider>
        ) : (
          <span class="design-image">
            <FileBox strokeWidth={1.25} />
          </span>
        )}
        <div>
          <strong>
            {quantity} × <bdi>{goods.title}</bdi>
          </strong>
          <p class="muted small">
            <bdi>{capitalize(colour)}</bdi> <bdi>{material}</bdi>
          </p>
        </div>
      </div>
      {goods.kind === "design" && <WarningNotices of={idToText("vers", goods.version)} />}
      {goods.kind === "file" && <Details items={geometryDetails(goods.size)} />}
    </>
  );
}

/** Each sum adds up the lines above it. */
export function CheckoutPrice({ price }: { readonly price: MakerQuote }) {
  const { card, currency, total, deposit, dueNow } = price;
  const line = (label: string, amount: number, isTotal = false) => (
    <AmountRow label={label} amount={amount} currency={currency} isTotal={isTotal} />
  );
  return (
    <>
      <p class="small">
        Made by <ParticipantName id={card.maker} /> in <bdi>{card.location.town}</bdi>
        <br />
        Arrives by{" "}
        <strong>
          <DeliveryDate after={price.deliveryTime} />
        </strong>
      </p>
      <dl class="amounts price-lines">
        {priceLines(price).map((it) => line(it.label, it.amount))}
        {line("Total", total, true)}
        {deposit > 0 && line("Refundable deposit", deposit)}
        {deposit > 0 && line("To pay now", dueNow, true)}
      </dl>
    </>
  );
}
