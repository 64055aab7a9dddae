import type { Domain } from "../demos/domain.ts";
import { runFactoryDemo } from "./demo.ts";

export const tradeDomain: Domain = {
  name: "trade",
  demos: { factory: runFactoryDemo },
};
