/** The buyer's choices for a part, and the makers' prices for them. */
import type { InputError } from "@touchmark/client";
import { equalBytes } from "@touchmark/core";
import { ORDER_UNITS_MAX } from "@touchmark/state";
import type { MakerQuote, MarketPart, MaterialOption } from "@touchmark/tasks/internal/shop";
import { Market, noQuoteError } from "@touchmark/tasks/internal/shop/market";
import { useState } from "preact/hooks";
import type { Checkout } from "../../account/database.ts";
import { useRead } from "../../account/reads.tsx";
import { savedCheckout } from "../../account/saved-checkout.ts";
import { type Load, useLoad } from "../../network/use-load.ts";
import { destination } from "./destination.tsx";

export function useMarket(): Load<Market> {
  return useRead((client) => Market.load(client));
}

/** As the form has them. An empty or unavailable material or colour means the cheapest. */
interface Options {
  readonly material: string;
  readonly colour: string;
  readonly quantity: string;
}

export interface Prices {
  readonly materials: readonly MaterialOption[];
  readonly options: Options;
  readonly setOptions: (changes: Partial<Options>) => void;
  /** Undefined while the field does not hold a valid quantity. */
  readonly quantity: number | undefined;
  /** Cheapest first. */
  readonly quotes: Load<readonly MakerQuote[]>;
  /** The explanation for an empty `quotes`. */
  readonly whyNone: () => InputError;
}

type Goods = Checkout["goods"];

function isSameGoods(a: Goods, b: Goods): boolean {
  if (a.kind === "design" && b.kind === "design") return equalBytes(a.version, b.version);
  return a.kind === b.kind && a.title === b.title;
}

/** A buyer who comes back from the checkout keeps the earlier choices. */
function initialOptions(goods: Goods): Options {
  const saved = savedCheckout.peek();
  if (saved === undefined || !isSameGoods(saved.goods, goods)) {
    return { material: "", colour: "", quantity: "1" };
  }
  return { material: saved.material, colour: saved.colour, quantity: `${saved.quantity}` };
}

/**
 * Holds the buyer's options, and loads the makers' quotes for them. `part` must keep its identity between
 * renders.
 */
export function usePrices(market: Market, part: MarketPart, goods: Goods): Prices {
  const [entered, setEntered] = useState(() => initialOptions(goods));
  const { country } = destination.value;
  const materials = market.materials(part, country);
  const material = materials.find((it) => it.name === entered.material) ?? materials[0];
  const colour = material?.colours.find((it) => it === entered.colour) ?? material?.colours[0];

  const number = /^\d+$/.test(entered.quantity.trim()) ? Number(entered.quantity) : 0;
  const quantity = number >= 1 && number <= ORDER_UNITS_MAX ? number : undefined;
  const choice = { quantity: quantity ?? 1, country, material: material?.name, colour };

  return {
    materials,
    options: { material: material?.name ?? "", colour: colour ?? "", quantity: entered.quantity },
    setOptions: (changes) => setEntered({ ...entered, ...changes }),
    quantity,
    quotes: useLoad(() => market.quotes(part, choice), [market, part, ...Object.values(choice)]),
    whyNone: () => noQuoteError(market.obstacle(part, choice), choice),
  };
}
