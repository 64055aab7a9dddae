import { domain } from "../../engine/module.ts";
import { paymentsManifest } from "../../records/payments.ts";
import { paymentsModule } from "./module.ts";
import { paymentsParameters } from "./parameters.ts";

export const paymentsDomain = domain({
  name: "payments",
  isOptional: false,
  dependsOn: ["identity"],
  modules: [paymentsModule],
  manifests: [paymentsManifest],
  parameters: paymentsParameters,
});
