import type { Domain } from "../demos/domain.ts";
import { runFleetDemo } from "./demo.ts";

export const serviceDomain: Domain = {
  name: "service",
  demos: { fleet: runFleetDemo },
};
