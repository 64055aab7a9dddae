import type { Domain } from "../demos/domain.ts";
import { runChainFinanceDemo } from "./demo.ts";

export const financeDomain: Domain = {
  name: "finance",
  demos: { "chain-finance": runChainFinanceDemo },
};
