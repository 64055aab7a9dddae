import { runPlan } from "./cases.ts";

await runPlan(async () => (await import("./targets.ts")).TARGETS);
