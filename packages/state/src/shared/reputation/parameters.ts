import { count } from "@touchmark/engine";

/** Numbers 130 to 139. */
export const reputationParameters = {
  reputationMinValue: count(130, 100, [0, Number.MAX_SAFE_INTEGER]),
} as const;
