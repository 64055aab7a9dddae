/** I-32: what an operation has done to a company's goods. A staff member needs a grant for each effect. */
import { bytesToKey } from "@touchmark/core";
import { hook } from "../hooks.ts";
import type { Context } from "../module.ts";
import type { GoodsEffect, GoodsReport } from "./goods-reports.ts";

/** Runs after an operation, with all its reports. */
export const goodsHook = hook<readonly GoodsReport[], readonly GoodsEffect[]>();

/** The effects of one operation that it has not permitted. */
export function unpermittedEffects(ctx: Context, reports: readonly GoodsReport[]): readonly GoodsEffect[] {
  const effects = [...goodsHook.call(ctx, reports).flat(), ...reports.filter((it) => it.kind === "effect")];
  const keyOf = ({ effect, id }: GoodsEffect) => `${effect} ${id === undefined ? "" : bytesToKey(id)}`;
  const permits = new Map(reports.filter((it) => it.kind === "permit").map((it) => [keyOf(it), it]));
  return effects.flatMap((it): readonly GoodsEffect[] => {
    const permit = permits.get(keyOf({ effect: it.effect })) ?? permits.get(keyOf(it));
    if (permit !== undefined && permit.quantity === undefined) return [];
    if (it.size === undefined) return [it];
    const quantity = it.size.quantity - (permit?.quantity ?? 0);
    return quantity > 0 ? [{ ...it, size: { ...it.size, quantity } }] : [];
  });
}
