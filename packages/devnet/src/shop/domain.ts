import type { Domain } from "../demos/domain.ts";
import { runShopDemo } from "./demo.ts";

export const shopDomain: Domain = {
  name: "shop",
  demos: { shop: runShopDemo },
};
