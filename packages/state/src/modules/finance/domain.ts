import { domain } from "../../engine/module.ts";
import { financeManifest } from "../../records/finance.ts";
import { financeModule } from "./module.ts";

export const financeDomain = domain({
  name: "finance",
  isOptional: true,
  presets: ["marketplace"],
  dependsOn: ["identity", "invoices", "payments", "trade"],
  modules: [financeModule],
  manifests: [financeManifest],
  parameters: {},
});
