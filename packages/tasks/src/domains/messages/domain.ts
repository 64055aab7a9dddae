import type { Domain } from "../../runtime/domain.ts";

export const messagesDomain: Domain = {
  name: "messages",
  title: "Messages",
  prefixes: ["participant", "order"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
};
