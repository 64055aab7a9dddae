import type { Domain } from "../demos/domain.ts";
import { runPowerByTheHourDemo } from "./demo.ts";

export const contractsDomain: Domain = {
  name: "contracts",
  demos: { "power-by-the-hour": runPowerByTheHourDemo },
  parameters: { contractPeriodMin: "1s", contractReturnTerm: "1h" },
};
