import { holds } from "@touchmark/state";
import type { RowRule } from "../row-rule.ts";
import { rowRule } from "../row-rule.ts";

export const PAYMENT_ROWS: readonly RowRule[] = [
  rowRule("hold", holds, ({ owner }, { id }) => ({
    held: owner.kind === "redemption" ? { redemption: id } : { payment: id },
  })),
];
