import type { Deal } from "../deal.ts";

export interface Violation {
  /** Has no ids or amounts, so that equal outcomes have equal text. */
  readonly outcome: string;
  readonly details: string;
}

/** Must not change the deal or its world. */
export type Oracle = (deal: Deal) => Iterable<Violation>;
