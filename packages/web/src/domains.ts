import { certificationDomain } from "./certification/domain.ts";
import { channelsDomain } from "./channels/domain.ts";
import { contractsDomain } from "./contracts/domain.ts";
import type { Domain } from "./declarations/domain.ts";
import { designsDomain } from "./designs/domain.ts";
import { filesDomain } from "./files/domain.ts";
import { financeDomain } from "./finance/domain.ts";
import { governanceDomain } from "./governance/domain.ts";
import { identityDomain } from "./identity/domain.ts";
import { importsDomain } from "./imports/domain.ts";
import { invoicesDomain } from "./invoices/domain.ts";
import { messagesDomain } from "./messages/domain.ts";
import { partsDomain } from "./parts/domain.ts";
import { paymentsDomain } from "./payments/domain.ts";
import { productionDomain } from "./production/domain.ts";
import { purchasingDomain } from "./purchasing/domain.ts";
import { recallsDomain } from "./recalls/domain.ts";
import { remanufactureDomain } from "./remanufacture/domain.ts";
import { rewardsDomain } from "./rewards/domain.ts";
import { serviceDomain } from "./service/domain.ts";
import { shopDomain } from "./shop/domain.ts";
import { tradeDomain } from "./trade/domain.ts";
import { unitsDomain } from "./units/domain.ts";

/** Tabs and sections appear in this order. */
export const DOMAINS: readonly Domain[] = [
  identityDomain,
  governanceDomain,
  paymentsDomain,
  filesDomain,
  messagesDomain,
  designsDomain,
  partsDomain,
  tradeDomain,
  productionDomain,
  unitsDomain,
  certificationDomain,
  purchasingDomain,
  importsDomain,
  recallsDomain,
  serviceDomain,
  invoicesDomain,
  shopDomain,
  financeDomain,
  contractsDomain,
  remanufactureDomain,
  rewardsDomain,
  channelsDomain,
];
