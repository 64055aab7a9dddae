import { currencies } from "@touchmark/state";
import type { Load } from "../network/use-load.ts";
import { useCached } from "./cache.ts";

/** The codes of the network's currencies. */
export function useCurrencyCodes(): Load<readonly string[]> {
  return useCached("currency codes", async ({ api }) =>
    (await api.list(currencies)).items.map((it) => it.id),
  );
}
