import type { Domain } from "../runtime/domain.ts";
import { tasksIn } from "../reads/task.ts";

export const importsDomain: Domain = {
  name: "imports",
  title: "Import from CSV",
  prefixes: ["import"],
  load: async () => tasksIn(await import("./index.ts")),
};
