import { certificationDomain } from "./certification/domain.ts";
import { channelsDomain } from "./channels/domain.ts";
import { contractsDomain } from "./contracts/domain.ts";
import type { Domain } from "./declaration/domain.ts";
import { designsDomain } from "./designs/domain.ts";
import { filesDomain } from "./files/domain.ts";
import { financeDomain } from "./finance/domain.ts";
import { governanceDomain } from "./governance/domain.ts";
import { identityDomain } from "./identity/domain.ts";
import { invoicesDomain } from "./invoices/domain.ts";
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

export const DOMAINS = [
  identityDomain,
  governanceDomain,
  paymentsDomain,
  filesDomain,
  designsDomain,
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

type Declared<Name extends string> = Extract<(typeof DOMAINS)[number], { readonly name: Name }>;

// Each type covers one domain, or by default all. A `Record<InboxAction<"trade">, string>` needs every text of trade.
export type InboxAction<Name extends string = string> = Declared<Name>["inboxActions"][number];
export type MovementReason<Name extends string = string> = Declared<Name>["movementReasons"][number];
export type HoldPurpose<Name extends string = string> = Declared<Name>["holdPurposes"][number];

export const INBOX_ACTIONS: readonly InboxAction[] = DOMAINS.flatMap((it) => it.inboxActions);
export const MOVEMENT_REASONS: readonly MovementReason[] = DOMAINS.flatMap((it) => it.movementReasons);
export const HOLD_PURPOSES: readonly HoldPurpose[] = DOMAINS.flatMap((it) => it.holdPurposes);

export function isUrgentAction(action: InboxAction): boolean {
  return DOMAINS.some((it: Domain) => it.urgentActions?.includes(action));
}
