/** The domains, whose tasks are loaded on demand. A domain has the same name in every package. */
import { type AnyTask, tasksIn } from "./runtime/task.ts";

export interface Domain {
  readonly title: string;
  /** The first words of the names of its tasks and commands. */
  readonly prefixes: readonly string[];
  load(): Promise<readonly AnyTask[]>;
}

function domain(title: string, prefixes: readonly string[], load: () => Promise<object>): Domain {
  return { title, prefixes, load: async () => tasksIn(await load()) };
}

export const DOMAINS = {
  identity: domain("Participants and keys", ["participant"], () => import("./identity/index.ts")),
  payments: domain("Payments", ["pay"], () => import("./payments/index.ts")),
  files: domain("Files", ["file"], () => import("./files/index.ts")),
  governance: domain("Governance", ["governance"], () => import("./governance/index.ts")),
  certification: domain("Certification", ["certification"], () => import("./certification/index.ts")),
  designs: domain("Designs", ["design"], () => import("./designs/index.ts")),
  parts: domain("Parts", ["part"], () => import("./parts/index.ts")),
  imports: domain("Import from CSV", ["import"], () => import("./imports/index.ts")),
  trade: domain("Orders and quotes", ["order", "trade"], () => import("./trade/index.ts")),
  purchasing: domain(
    "Purchase orders and shipments",
    ["purchase", "shipment"],
    () => import("./purchasing/index.ts"),
  ),
  shop: domain("Shop", ["shop"], () => import("./shop/index.ts")),
  messages: domain("Messages", ["message"], () => import("./messages/index.ts")),
  production: domain("Production", ["production", "unit"], () => import("./production/index.ts")),
  units: domain("Products and seals", ["unit"], () => import("./units/index.ts")),
  service: domain("Service", ["service"], () => import("./service/index.ts")),
  remanufacture: domain("Remanufacture", ["service", "unit"], () => import("./remanufacture/index.ts")),
  recalls: domain("Recalls", ["service"], () => import("./recalls/index.ts")),
  contracts: domain("Contracts", ["trade"], () => import("./contracts/index.ts")),
  invoices: domain("Invoices", ["finance", "order"], () => import("./invoices/index.ts")),
  finance: domain("Finance", ["finance"], () => import("./finance/index.ts")),
  rewards: domain("Rewards", ["finance"], () => import("./rewards/index.ts")),
  channels: domain("Channels", ["channel"], () => import("./channels/index.ts")),
};

export type DomainName = keyof typeof DOMAINS;

function isDomainName(name: string): name is DomainName {
  return name in DOMAINS;
}

/** The domains that have tasks whose names start with this word. */
export function domainsOf(prefix: string): readonly DomainName[] {
  return Object.keys(DOMAINS)
    .filter(isDomainName)
    .filter((it) => DOMAINS[it].prefixes.includes(prefix));
}

export async function loadAllTasks(): Promise<readonly AnyTask[]> {
  return (await Promise.all(Object.values(DOMAINS).map((it) => it.load()))).flat();
}

/** Undefined if no task has this name. A command that only reads is not a task. */
export async function findTask(name: string): Promise<AnyTask | undefined> {
  const tasks = await Promise.all(domainsOf(name.split(".")[0] ?? "").map((it) => DOMAINS[it].load()));
  return tasks.flat().find((it) => it.name === name);
}
