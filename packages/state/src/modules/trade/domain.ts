import { domain } from "@touchmark/engine";
import { ordersManifest } from "../../records/orders.ts";
import { arbitrationParameters } from "../../shared/arbitration/parameters.ts";
import { arbitrationManifest } from "../../shared/arbitration/records.ts";
import { reputationParameters } from "../../shared/reputation/parameters.ts";
import { reputationManifest } from "../../shared/reputation/records.ts";
import { arbitrationModule } from "./arbitration/module.ts";
import { ordersModule } from "./orders/module.ts";
import { tradeConstraints, tradeParameters } from "./parameters.ts";
import { rfqsManifest } from "./rfq-records.ts";
import { rfqsModule } from "./rfqs/module.ts";

export const tradeDomain = domain({
  name: "trade",
  isOptional: false,
  dependsOn: ["certification", "designs", "files", "invoices"],
  modules: [ordersModule, rfqsModule, arbitrationModule],
  manifests: [arbitrationManifest, ordersManifest, rfqsManifest, reputationManifest],
  parameters: { ...arbitrationParameters, ...tradeParameters, ...reputationParameters },
  constraints: tradeConstraints,
});
