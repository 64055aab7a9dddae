/**
 * The domains, whose tasks are loaded on demand. A domain has the same name in every package. Programs use the catalog
 * of `@touchmark/importer`, which adds the import tasks to these.
 */
import type { InboxAction } from "@touchmark/api";
import { must } from "@touchmark/core";
import type { Entity } from "@touchmark/state";
import type { StateRule } from "./declarations/state-rule.ts";
import { certificationDomain } from "./domains/certification/domain.ts";
import { channelsDomain } from "./domains/channels/domain.ts";
import { contractsDomain } from "./domains/contracts/domain.ts";
import { designsDomain } from "./domains/designs/domain.ts";
import { filesDomain } from "./domains/files/domain.ts";
import { financeDomain } from "./domains/finance/domain.ts";
import { governanceDomain } from "./domains/governance/domain.ts";
import { identityDomain } from "./domains/identity/domain.ts";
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
import type { Domain, InboxText } from "./runtime/domain.ts";

export { loadTasks, taskCatalog } from "./declarations/catalog.ts";
export type { Domain };

export const DOMAINS = {
  identity: identityDomain,
  payments: paymentsDomain,
  files: filesDomain,
  governance: governanceDomain,
  certification: certificationDomain,
  designs: designsDomain,
  parts: partsDomain,
  trade: tradeDomain,
  purchasing: purchasingDomain,
  shop: shopDomain,
  messages: messagesDomain,
  production: productionDomain,
  units: unitsDomain,
  service: serviceDomain,
  remanufacture: remanufactureDomain,
  recalls: recallsDomain,
  contracts: contractsDomain,
  invoices: invoicesDomain,
  finance: financeDomain,
  rewards: rewardsDomain,
  channels: channelsDomain,
};

/** The first value that a domain declares. */
export function declared<T>(select: (domain: Domain) => T | undefined): T | undefined {
  return Object.values(DOMAINS)
    .map(select)
    .find((it) => it !== undefined);
}

export function inboxText(action: InboxAction): InboxText {
  return must(
    declared((it) => it.inbox?.[action]),
    `the text of ${action}`,
  );
}

/** Undefined for a kind of record that has no status. */
export async function findStateRule({ path }: Pick<Entity, "path">): Promise<StateRule | undefined> {
  const owner = declared((it) => (it.entities?.includes(path) ? it : undefined));
  const rules: StateRule[] = Object.values((await owner?.states?.())?.STATE_RULES ?? {});
  return rules.find((it) => it.entity.path === path);
}
