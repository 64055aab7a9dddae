import { ORDER_UNITS_MAX } from "@touchmark/state";
import type { MakerQuote } from "@touchmark/tasks/internal/shop";
import { ShieldCheck, ShoppingCart } from "lucide-preact";
import { valueOfLoad } from "../../network/use-load.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Select, TextField } from "../../ui/forms/fields.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Loaded, LoadingText } from "../../ui/states.tsx";
import { capitalize } from "../../ui/text.ts";
import { DeliveryDate } from "./delivery-date.tsx";
import { CountryField } from "./destination.tsx";
import type { Prices } from "./prices.ts";
import "./shop.css";

export interface BuyProps {
  readonly prices: Prices;
  readonly onBuy: (quote: MakerQuote, quantity: number) => unknown;
}

const LOADING = (
  <div>
    <p class="shop-price">
      <LoadingText />
    </p>
    <p class="small">
      <LoadingText />
    </p>
  </div>
);

function BestPrice({ best }: { readonly best: MakerQuote }) {
  return (
    <div aria-live="polite">
      <p>
        <span class="shop-price">
          <Money amount={best.total} currency={best.currency} />
        </span>{" "}
        <span class="muted small">with shipping and tax</span>
      </p>
      {best.deposit > 0 && (
        <p class="muted small">
          Plus a refundable deposit of <Money amount={best.deposit} currency={best.currency} />
        </p>
      )}
      <p class="small">
        Arrives by{" "}
        <strong>
          <DeliveryDate after={best.deliveryTime} />
        </strong>{" "}
        from <ParticipantLink id={best.card.maker} /> in <bdi>{best.card.location.town}</bdi>
      </p>
    </div>
  );
}

function NoPrice({ prices }: Pick<BuyProps, "prices">) {
  const { message, advice } = prices.whyNone();
  return (
    <Notice tone="warning" title={capitalize(message)}>
      {advice}
    </Notice>
  );
}

/** The lowest delivered price, the choices that it depends on, and the button that buys at that price. */
export function BuyCard({ prices, onBuy }: BuyProps) {
  const { materials, options, setOptions, quantity, quotes } = prices;
  const cheapest = valueOfLoad(quotes)?.[0];
  const colours = materials.find((it) => it.name === options.material)?.colours ?? [];
  return (
    <Card>
      <Loaded load={quotes} loading={LOADING}>
        {([best]) => (best === undefined ? <NoPrice prices={prices} /> : <BestPrice best={best} />)}
      </Loaded>
      <div class="shop-options">
        {materials.length > 0 && (
          <>
            <Select
              label="Material"
              options={materials.map(({ name }) => ({ value: name, label: name }))}
              value={options.material}
              onChange={(material) => setOptions({ material })}
            />
            <Select
              label="Colour"
              options={colours.map((it) => ({ value: it, label: capitalize(it) }))}
              value={options.colour}
              onChange={(colour) => setOptions({ colour })}
            />
            <TextField
              label="Quantity"
              inputMode="numeric"
              value={options.quantity}
              onChange={(text) => setOptions({ quantity: text })}
              error={quantity === undefined ? `Enter a number from 1 to ${ORDER_UNITS_MAX}.` : undefined}
            />
          </>
        )}
        <CountryField />
      </div>
      {materials.length > 0 && (
        <>
          <Button
            variant="primary"
            icon={ShoppingCart}
            disabled={cheapest === undefined || quantity === undefined}
            onClick={() => cheapest && quantity && onBuy(cheapest, quantity)}
          >
            Buy now
          </Button>
          <p class="with-icon muted small">
            <ShieldCheck size={16} /> Your payment is held until delivery.
          </p>
        </>
      )}
    </Card>
  );
}
