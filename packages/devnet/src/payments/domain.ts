import type { Domain } from "../demos/domain.ts";
import { runPaymentsDemo } from "./demo.ts";

export const paymentsDomain: Domain = {
  name: "payments",
  demos: { payments: runPaymentsDemo },
};
