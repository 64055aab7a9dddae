import { runPlan } from "./cases.ts";

await runPlan(async (plan) => (await import("./targets.ts")).loadTargets(plan.isQuick));
