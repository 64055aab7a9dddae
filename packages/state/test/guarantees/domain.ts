import type { Prng } from "@touchmark/core";
import type { Arguments } from "./arguments.ts";
import type { Deal } from "./deal.ts";
import type { Violation } from "./oracles/oracle.ts";
import type { Scenario } from "./scenario.ts";
import type { Stages } from "./side-steps.ts";
import type { Fields } from "./values.ts";
import type { World } from "./world.ts";

/** Returns undefined if the company has nothing to apply the operation to. */
export type Draw = (draw: Arguments, world: World) => Fields | undefined;

/** The least by which a company's money changes. A cost is negative. */
export type Due = readonly [company: string, amount: number];

export type Routine = readonly [weight: number, ...kinds: string[]];

/** The name of an optional domain's side deal in a scenario. */
export type DealName = `${string} deal`;

/** Honest business that can follow the sale. */
export interface SideDeal {
  readonly name: DealName;
  /** The probability that it follows such a sale. */
  chance(sale: Pick<Scenario, "form" | "deal">): number;
  /** The operation with which an arbiter ends its dispute. */
  readonly ruling?: string;
  /** The steps before the goods are made. */
  prepare?(deal: Deal): Stages;
  /** The steps once the maker has accepted an escrow order. */
  ordered?(deal: Deal): void;
  /** The steps after the sale. */
  play?(deal: Deal): Stages | undefined;
}

/** What an optional domain adds to the search. */
export interface SearchDomain {
  /** The first word of the operations in which any attacker can be a side. */
  readonly noun?: string;
  readonly sideDeals?: readonly SideDeal[];
  /** Makes the choices that depend on the rest of the scenario. */
  adapt?(prng: Prng, scenario: Scenario): Scenario;
  readonly plausible: Readonly<Record<string, Draw>>;
  readonly routines?: readonly Routine[];
  check?(deal: Deal): Iterable<Violation>;
  /** What the companies have agreed to in the currency of the side deals. */
  dues?(deal: Deal): Iterable<Due>;
}
