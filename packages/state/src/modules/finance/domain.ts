import { domain } from "@touchmark/engine";
import { financeManifest } from "../../records/finance.ts";
import { financeModule } from "./module.ts";

export const financeDomain = domain({
  name: "finance",
  isOptional: true,
  presets: ["marketplace"],
  dependsOn: ["invoices", "trade"],
  modules: [financeModule],
  manifests: [financeManifest],
  parameters: {},
});
