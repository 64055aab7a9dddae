import type { Domain } from "../demos/domain.ts";
import { runRecallDemo } from "./demo.ts";

export const recallsDomain: Domain = {
  name: "recalls",
  demos: { recall: runRecallDemo },
};
