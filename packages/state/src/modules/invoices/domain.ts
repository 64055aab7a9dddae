import { domain } from "@touchmark/engine";
import { invoicesManifest } from "../../records/finance.ts";
import { invoicesModule } from "./module.ts";
import { invoicesParameters } from "./parameters.ts";

export const invoicesDomain = domain({
  name: "invoices",
  isOptional: false,
  dependsOn: [],
  modules: [invoicesModule],
  manifests: [invoicesManifest],
  parameters: invoicesParameters,
});
