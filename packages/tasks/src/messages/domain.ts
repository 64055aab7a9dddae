import { tasksIn } from "../reads/task.ts";
import type { Domain } from "../runtime/domain.ts";

export const messagesDomain: Domain = {
  name: "messages",
  title: "Messages",
  prefixes: ["message", "order"],
  load: async () => tasksIn(await import("./index.ts")),
  reads: () => import("./reads.ts"),
};
