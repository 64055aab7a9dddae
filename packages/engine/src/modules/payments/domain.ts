import { domain } from "../../execution/module.ts";
import { paymentsManifest } from "../../records/payments.ts";
import { paymentsParameters } from "../../records/payments-parameters.ts";
import { paymentsModule } from "./module.ts";

export const paymentsDomain = domain({
  name: "payments",
  isOptional: false,
  dependsOn: ["identity"],
  modules: [paymentsModule],
  manifests: [paymentsManifest],
  parameters: paymentsParameters,
});
