import { certificationDomain } from "./domains/certification/domain.ts";
import { channelsDomain } from "./domains/channels/domain.ts";
import { contractsDomain } from "./domains/contracts/domain.ts";
import { designsDomain } from "./domains/designs/domain.ts";
import { filesDomain } from "./domains/files/domain.ts";
import { financeDomain } from "./domains/finance/domain.ts";
import { governanceDomain } from "./domains/governance/domain.ts";
import { identityDomain } from "./domains/identity/domain.ts";
import { importsDomain } from "./domains/imports/domain.ts";
import { invoicesDomain } from "./domains/invoices/domain.ts";
import { messagesDomain } from "./domains/messages/domain.ts";
import { partsDomain } from "./domains/parts/domain.ts";
import { paymentsDomain } from "./domains/payments/domain.ts";
import { productionDomain } from "./domains/production/domain.ts";
import { purchasingDomain } from "./domains/purchasing/domain.ts";
import { recallsDomain } from "./domains/recalls/domain.ts";
import { remanufactureDomain } from "./domains/remanufacture/domain.ts";
import { rewardsDomain } from "./domains/rewards/domain.ts";
import { serviceDomain } from "./domains/service/domain.ts";
import { shopDomain } from "./domains/shop/domain.ts";
import { tradeDomain } from "./domains/trade/domain.ts";
import { unitsDomain } from "./domains/units/domain.ts";
import type { Domain } from "./session/domain.ts";

export const DOMAINS: readonly Domain[] = [
  identityDomain,
  paymentsDomain,
  filesDomain,
  governanceDomain,
  certificationDomain,
  designsDomain,
  partsDomain,
  importsDomain,
  tradeDomain,
  purchasingDomain,
  shopDomain,
  messagesDomain,
  productionDomain,
  unitsDomain,
  serviceDomain,
  remanufactureDomain,
  recallsDomain,
  contractsDomain,
  invoicesDomain,
  financeDomain,
  rewardsDomain,
  channelsDomain,
];

/** A domain is beta if it is optional. */
export const BETA_DOMAINS: readonly string[] = DOMAINS.filter((it) => it.isOptional).map((it) => it.name);
