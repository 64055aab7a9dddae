import type { Domain } from "../demos/domain.ts";
import { runRemanufactureDemo } from "./demo.ts";

export const remanufactureDomain: Domain = {
  name: "remanufacture",
  demos: { remanufacture: runRemanufactureDemo },
};
