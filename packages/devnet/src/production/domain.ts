import type { Domain } from "../demos/domain.ts";
import { runSeriesDemo } from "./demo.ts";

export const productionDomain: Domain = {
  name: "production",
  demos: { series: runSeriesDemo },
};
