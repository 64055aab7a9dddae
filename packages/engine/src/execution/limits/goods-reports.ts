/** I-32: what an operation reports about a company's goods. */
import type { GoodsEffectName } from "../../records/identity.ts";

export interface GoodsEffect {
  readonly effect: GoodsEffectName;
  readonly id?: Uint8Array;
  /** Absent if no quantity bounds the effect. */
  readonly size?: { readonly quantity: number; readonly unit: string } | undefined;
}

/** The fields of each kind of report. A domain adds its own kinds, and derives their effects in `goodsHook`. */
export interface GoodsReports {
  /** An effect that no record shows yet. */
  readonly effect: GoodsEffect;
  /** Without `id`, it applies to all goods. Without `quantity`, it has no bound. */
  readonly permit: Omit<GoodsEffect, "size"> & { readonly quantity?: number };
}

export type GoodsReport = {
  [Kind in keyof GoodsReports]: { readonly kind: Kind } & GoodsReports[Kind];
}[keyof GoodsReports];
