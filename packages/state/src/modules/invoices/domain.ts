import { domain } from "../../engine/module.ts";
import { invoicesManifest } from "../../records/finance.ts";
import { invoicesModule } from "./module.ts";
import { invoicesParameters } from "./parameters.ts";

export const invoicesDomain = domain({
  name: "invoices",
  isOptional: false,
  dependsOn: ["identity", "payments"],
  modules: [invoicesModule],
  manifests: [invoicesManifest],
  parameters: invoicesParameters,
});
