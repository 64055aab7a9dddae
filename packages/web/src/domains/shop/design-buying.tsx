import { designPart, type Market, type MarketPart } from "@touchmark/tasks/internal/shop";
import { useMemo } from "preact/hooks";
import { valueOfLoad } from "../../network/use-load.ts";
import { LoadFailure, Loading } from "../../ui/states.tsx";
import type { BuyingProps } from "../designs/slots.ts";
import { BuyCard } from "./buy-card.tsx";
import { MakerList } from "./maker-list.tsx";
import { useStartCheckout } from "./place-order.ts";
import { useMarket, usePrices } from "./prices.ts";
import { ProductReviews } from "./reviews/maker-reviews.tsx";

export function DesignBuying(props: BuyingProps) {
  const { version, metadata } = props.view.page;
  const market = useMarket();
  const part = useMemo(() => designPart(version, metadata), [version, metadata]);
  if (market.status === "loading") return <Loading />;
  if (market.status === "failed") {
    return props.withoutPrices(<LoadFailure error={market.error} onRetry={market.reload} />);
  }
  if (typeof part === "string" || market.value.isEmpty) return props.withoutPrices();
  return <PricedDesign {...props} market={market.value} part={part} />;
}

interface PricedProps extends BuyingProps {
  readonly market: Market;
  readonly part: MarketPart;
}

function PricedDesign({ view, withPrices, market, part }: PricedProps) {
  const goods = { kind: "design", title: view.title, version: view.id } as const;
  const props = { prices: usePrices(market, part, goods), onBuy: useStartCheckout(goods) };
  const { quotes, options } = props.prices;
  const makers = [
    <MakerList {...props} />,
    <ProductReviews makers={valueOfLoad(quotes)?.map((it) => it.card.maker) ?? []} />,
  ];
  return withPrices({ colour: options.colour, buying: <BuyCard {...props} />, makers });
}
