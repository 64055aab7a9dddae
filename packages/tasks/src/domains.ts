/** The domains, whose tasks are loaded on demand. A domain has the same name in every package. */
import type { InboxAction } from "@touchmark/api";
import { must } from "@touchmark/core";
import { certificationDomain } from "./certification/domain.ts";
import { channelsDomain } from "./channels/domain.ts";
import { contractsDomain } from "./contracts/domain.ts";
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
import { tasksIn } from "./reads/task.ts";
import { recallsDomain } from "./recalls/domain.ts";
import { remanufactureDomain } from "./remanufacture/domain.ts";
import { rewardsDomain } from "./rewards/domain.ts";
import type { Domain, InboxText } from "./runtime/domain.ts";
import type { AnyTask } from "./runtime/task.ts";
import { serviceDomain } from "./service/domain.ts";
import { shopDomain } from "./shop/domain.ts";
import { tradeDomain } from "./trade/domain.ts";
import { unitsDomain } from "./units/domain.ts";

export const DOMAINS = {
  identity: identityDomain,
  payments: paymentsDomain,
  files: filesDomain,
  governance: governanceDomain,
  certification: certificationDomain,
  designs: designsDomain,
  parts: partsDomain,
  imports: importsDomain,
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

export type DomainName = keyof typeof DOMAINS;

/** The domains that have tasks whose names start with this word. */
export function domainsOf(prefix: string): readonly Domain[] {
  return Object.values(DOMAINS).filter((it) => it.prefixes.includes(prefix));
}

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

export async function loadTasks(domain: Domain): Promise<readonly AnyTask[]> {
  return tasksIn(await domain.load());
}

export async function loadAllTasks(): Promise<readonly AnyTask[]> {
  return (await Promise.all(Object.values(DOMAINS).map(loadTasks))).flat();
}

/** Undefined if no task has this name. A command that only reads is not a task. */
export async function findTask(name: string): Promise<AnyTask | undefined> {
  const tasks = await Promise.all(domainsOf(name.split(".")[0] ?? "").map(loadTasks));
  return tasks.flat().find((it) => it.name === name);
}

/** The tasks whose main operation this is. Those that do the least besides it come first. */
export async function tasksOfOperation(operation: string): Promise<readonly AnyTask[]> {
  return (await loadAllTasks())
    .filter((it) => it.operations[0] === operation)
    .sort((a, b) => a.operations.length - b.operations.length);
}

/** The ledger's advice names operations in backticks. This replaces each with an interface's name for its task. */
export async function withTaskNames(text: string, nameOf: (task: AnyTask) => string): Promise<string> {
  let named = text;
  for (const [quoted, operation = ""] of text.matchAll(/`([a-z]+\.[a-zA-Z]+)`/g)) {
    const [task] = await tasksOfOperation(operation);
    if (task !== undefined) named = named.replace(quoted, nameOf(task));
  }
  return named;
}
