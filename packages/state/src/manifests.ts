/**
 * The records and parameters of the domains in `domains.ts`, without their operations. They need a list of their
 * own: light clients load the catalog that `records/all.ts` builds from it, and no operations. A file that is
 * imported here must not import an operation.
 */

import {
  governanceManifest,
  governanceParameters,
  identityManifest,
  identityParameters,
  paymentsManifest,
  paymentsParameters,
  serversManifest,
  staffManifest,
} from "@touchmark/engine";
import { certificationParameters } from "./modules/certification/parameters.ts";
import { channelsParameters } from "./modules/channels/parameters.ts";
import { channelsManifest } from "./modules/channels/records.ts";
import { contractsParameters } from "./modules/contracts/parameters.ts";
import { contractsManifest } from "./modules/contracts/records.ts";
import { designsParameters } from "./modules/designs/parameters.ts";
import { filesParameters } from "./modules/files/parameters.ts";
import { invoicesParameters } from "./modules/invoices/parameters.ts";
import { messagesManifest } from "./modules/messages/records.ts";
import { productionParameters } from "./modules/production/parameters.ts";
import { creditsManifest } from "./modules/purchasing/credit-records.ts";
import { purchasingManifest } from "./modules/purchasing/records.ts";
import { remanufactureParameters } from "./modules/remanufacture/parameters.ts";
import { rewardsManifest } from "./modules/rewards/records.ts";
import { serviceParameters } from "./modules/service/parameters.ts";
import { shopParameters } from "./modules/shop/parameters.ts";
import { rateCardsManifest } from "./modules/shop/records.ts";
import { reviewsManifest } from "./modules/shop/reviews/records.ts";
import { tradeConstraints, tradeParameters } from "./modules/trade/parameters.ts";
import { rfqsManifest } from "./modules/trade/rfq-records.ts";
import { unitsParameters } from "./modules/units/parameters.ts";
import { billsManifest } from "./records/bills.ts";
import { certificatesManifest } from "./records/certificates.ts";
import { certificationManifest } from "./records/certification.ts";
import { designsManifest, partsManifest } from "./records/designs.ts";
import { deviationsManifest } from "./records/deviations.ts";
import { fabricationManifest } from "./records/fabrication.ts";
import { filesManifest } from "./records/files.ts";
import { financeManifest, invoicesManifest } from "./records/finance.ts";
import { gtinsManifest } from "./records/gtins.ts";
import { kitsManifest } from "./records/kits.ts";
import { licencesManifest } from "./records/licences.ts";
import { machinesManifest } from "./records/machines.ts";
import { materialsManifest } from "./records/materials.ts";
import { metersManifest } from "./records/meters.ts";
import { ordersManifest } from "./records/orders.ts";
import { partnersManifest } from "./records/partners.ts";
import { recallsManifest } from "./records/recalls.ts";
import { remanufactureManifest } from "./records/remanufacture.ts";
import { sealsManifest } from "./records/seals.ts";
import { unitsManifest } from "./records/units.ts";
import { warrantiesManifest } from "./records/warranties.ts";
import { arbitrationParameters } from "./shared/arbitration/parameters.ts";
import { arbitrationManifest } from "./shared/arbitration/records.ts";
import { reputationParameters } from "./shared/reputation/parameters.ts";
import { reputationManifest } from "./shared/reputation/records.ts";

export const ALL_MANIFESTS = [
  identityManifest,
  serversManifest,
  staffManifest,
  machinesManifest,
  certificationManifest,
  certificatesManifest,
  materialsManifest,
  arbitrationManifest,
  designsManifest,
  partsManifest,
  kitsManifest,
  licencesManifest,
  filesManifest,
  paymentsManifest,
  ordersManifest,
  rateCardsManifest,
  rfqsManifest,
  invoicesManifest,
  financeManifest,
  billsManifest,
  fabricationManifest,
  deviationsManifest,
  unitsManifest,
  gtinsManifest,
  reviewsManifest,
  metersManifest,
  sealsManifest,
  remanufactureManifest,
  warrantiesManifest,
  contractsManifest,
  recallsManifest,
  governanceManifest,
  reputationManifest,
  rewardsManifest,
  channelsManifest,
  messagesManifest,
  creditsManifest,
  purchasingManifest,
  partnersManifest,
] as const;

export const ALL_PARAMETERS = {
  ...identityParameters,
  ...certificationParameters,
  ...productionParameters,
  ...paymentsParameters,
  ...designsParameters,
  ...arbitrationParameters,
  ...tradeParameters,
  ...shopParameters,
  ...contractsParameters,
  ...invoicesParameters,
  ...unitsParameters,
  ...remanufactureParameters,
  ...serviceParameters,
  ...reputationParameters,
  ...governanceParameters,
  ...filesParameters,
  ...channelsParameters,
} as const;

export const ALL_CONSTRAINTS = tradeConstraints;

/** Each entry point exports this type, so that the compiler of its user also knows these codes and parameters. */
export interface ManufacturingNames {
  readonly manifests: typeof ALL_MANIFESTS;
  readonly parameters: typeof ALL_PARAMETERS;
}

declare module "@touchmark/engine" {
  interface KnownDomains {
    readonly manufacturing: ManufacturingNames;
  }
}
