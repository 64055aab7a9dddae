import { channels } from "@touchmark/state";
import type { RowRule } from "../row-rule.ts";
import { rowRule } from "../row-rule.ts";

export const CHANNEL_ROWS: readonly RowRule[] = [rowRule("chan", channels, ({ name }) => ({ name }))];
