/** The parts of the catalogue and of a design's page that other domains fill. */
import type { Id } from "@touchmark/core";
import type { AnyTask } from "@touchmark/tasks";
import type { ComponentChildren, ComponentType, VNode } from "preact";
import { Slot } from "../../declarations/slot.ts";
import type { DesignView } from "./design-view.ts";

export type PriceOf = (version: Id<"vers">) => ComponentChildren;

export interface Storefront {
  readonly Actions: ComponentType;
  readonly Notices: ComponentType;
  readonly Filters: ComponentType;
  /** Reads the prices once for a whole grid. */
  readonly Prices: ComponentType<{ readonly grid: (priceOf: PriceOf) => VNode }>;
}

export interface BuyingParts {
  readonly colour?: string;
  readonly buying?: ComponentChildren;
  readonly makers?: ComponentChildren;
}

export interface BuyingProps {
  readonly view: DesignView;
  readonly withPrices: (parts: BuyingParts) => VNode;
  readonly withoutPrices: (notice?: ComponentChildren) => VNode;
}

/** Only the first section is used. */
export const STOREFRONT = new Slot<Storefront>();
/** The first section chooses the layout of the page. */
export const DESIGN_BUYING = new Slot<ComponentType<BuyingProps>>();
/** They become buttons if they fit the design. */
export const DESIGN_TASKS = new Slot<AnyTask>();
