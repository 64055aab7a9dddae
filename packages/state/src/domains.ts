import { CHAIN_DOMAINS } from "@touchmark/engine";
import { certificationDomain } from "./modules/certification/domain.ts";
import { channelsDomain } from "./modules/channels/domain.ts";
import { contractsDomain } from "./modules/contracts/domain.ts";
import { designsDomain } from "./modules/designs/domain.ts";
import { filesDomain } from "./modules/files/domain.ts";
import { financeDomain } from "./modules/finance/domain.ts";
import { invoicesDomain } from "./modules/invoices/domain.ts";
import { messagesDomain } from "./modules/messages/domain.ts";
import { partsDomain } from "./modules/parts/domain.ts";
import { productionDomain } from "./modules/production/domain.ts";
import { purchasingDomain } from "./modules/purchasing/domain.ts";
import { recallsDomain } from "./modules/recalls/domain.ts";
import { remanufactureDomain } from "./modules/remanufacture/domain.ts";
import { rewardsDomain } from "./modules/rewards/domain.ts";
import { serviceDomain } from "./modules/service/domain.ts";
import { shopDomain } from "./modules/shop/domain.ts";
import { tradeDomain } from "./modules/trade/domain.ts";
import { unitsDomain } from "./modules/units/domain.ts";

/** Every domain of the ledger. Its manifests and parameters must also be in `manifests.ts`. */
export const DOMAINS = [
  ...CHAIN_DOMAINS,
  filesDomain,
  messagesDomain,
  designsDomain,
  partsDomain,
  tradeDomain,
  productionDomain,
  unitsDomain,
  certificationDomain,
  purchasingDomain,
  recallsDomain,
  serviceDomain,
  invoicesDomain,
  shopDomain,
  financeDomain,
  contractsDomain,
  remanufactureDomain,
  rewardsDomain,
  channelsDomain,
] as const;

export type DomainName = (typeof DOMAINS)[number]["name"];
