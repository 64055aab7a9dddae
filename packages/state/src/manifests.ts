/**
 * The records and parameters of the domains in `domains.ts`, without their operations. They need a list of their
 * own: every operation imports the tables and types that `records/` derives from it, and light clients load no
 * operations. A file that is imported here must not import the engine.
 */

import { arbitrationParameters } from "./modules/arbitration/parameters.ts";
import { arbitrationManifest } from "./modules/arbitration/records.ts";
import { certificationParameters } from "./modules/certification/parameters.ts";
import { channelsParameters } from "./modules/channels/parameters.ts";
import { contractsParameters } from "./modules/contracts/parameters.ts";
import { contractsManifest } from "./modules/contracts/records.ts";
import { designsParameters } from "./modules/designs/parameters.ts";
import { filesParameters } from "./modules/files/parameters.ts";
import { governanceParameters } from "./modules/governance/parameters.ts";
import { identityParameters } from "./modules/identity/parameters.ts";
import { invoicesParameters } from "./modules/invoices/parameters.ts";
import { paymentsParameters } from "./modules/payments/parameters.ts";
import { productionParameters } from "./modules/production/parameters.ts";
import { creditsManifest } from "./modules/purchasing/credit-records.ts";
import { purchasingManifest } from "./modules/purchasing/records.ts";
import { remanufactureParameters } from "./modules/remanufacture/parameters.ts";
import { reputationParameters } from "./modules/reputation/parameters.ts";
import { rewardsManifest } from "./modules/rewards/records.ts";
import { serviceParameters } from "./modules/service/parameters.ts";
import { shopParameters } from "./modules/shop/parameters.ts";
import { reviewsManifest } from "./modules/shop/reviews/records.ts";
import { tradeParameters } from "./modules/trade/parameters.ts";
import { rfqsManifest } from "./modules/trade/rfq-records.ts";
import { unitsParameters } from "./modules/units/parameters.ts";
import { billsManifest } from "./records/bills.ts";
import { certificatesManifest } from "./records/certificates.ts";
import { certificationManifest } from "./records/certification.ts";
import { channelsManifest } from "./records/channels.ts";
import { designsManifest, partsManifest } from "./records/designs.ts";
import { deviationsManifest } from "./records/deviations.ts";
import { engineManifest } from "./records/engine.ts";
import { fabricationManifest } from "./records/fabrication.ts";
import { filesManifest } from "./records/files.ts";
import { financeManifest, invoicesManifest } from "./records/finance.ts";
import { governanceManifest } from "./records/governance.ts";
import { gtinsManifest } from "./records/gtins.ts";
import { identityManifest, messagesManifest, serversManifest } from "./records/identity.ts";
import { kitsManifest } from "./records/kits.ts";
import { licencesManifest } from "./records/licences.ts";
import { machinesManifest } from "./records/machines.ts";
import { materialsManifest } from "./records/materials.ts";
import { metersManifest } from "./records/meters.ts";
import { ordersManifest } from "./records/orders.ts";
import { engineParameters } from "./records/parameter-definitions.ts";
import { partnersManifest } from "./records/partners.ts";
import { paymentsManifest } from "./records/payments.ts";
import { rateCardsManifest } from "./records/rate-cards.ts";
import { recallsManifest } from "./records/recalls.ts";
import { remanufactureManifest } from "./records/remanufacture.ts";
import { reputationManifest } from "./records/reputation.ts";
import { sealsManifest } from "./records/seals.ts";
import { staffManifest } from "./records/staff.ts";
import { unitsManifest } from "./records/units.ts";
import { warrantiesManifest } from "./records/warranties.ts";

export const ALL_MANIFESTS = [
  engineManifest,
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
  ...engineParameters,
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
