/** What an agent may make, charge, buy and spend. */

import { ClientError, InputError } from "@touchmark/client";
import { parseShare } from "@touchmark/client/files";
import {
  type CurrencyFormat,
  measurementIn,
  parseMeasurement,
  parseMoney,
  storageUnitOf,
} from "@touchmark/client/text";
import {
  type Amount,
  type Duration,
  durationFromText,
  durationToText,
  equalBytes,
  type Id,
} from "@touchmark/core";
import { assessors, designVersions, machines, unitOfVersion } from "@touchmark/state";
import {
  findPart,
  ownerOf,
  requireOwnRole,
  resolve,
  resolveParticipant,
  resolveStandard,
  suggest,
  type TaskClient,
} from "@touchmark/tasks/internal";
import { requireKeyLimit } from "./key-limit.ts";
import { exampleOf, type PolicyKey, parsePolicyFile, type WrittenPolicy } from "./policy-file.ts";

/** `per` of the material's `unit` cost `price`. */
interface MaterialPrice {
  readonly class: string;
  readonly unit: string;
  readonly per: number;
  readonly price: Amount;
}

interface Pricing {
  /** Labour and machine time for each unit. */
  readonly perUnit: Amount;
  readonly marginBps: number;
  readonly materials: readonly MaterialPrice[];
  /** The cost for each unit of a step that people perform, by its kind in lowercase. */
  readonly services: ReadonlyMap<string, Amount>;
}

/** A supplier's part, which the agent orders at the material's price. */
export interface MaterialSource extends MaterialPrice {
  /** In lowercase. */
  readonly colour: string | undefined;
  readonly supplier: Id<"acct">;
  readonly version: Id<"vers">;
}

interface Purchasing {
  readonly sources: readonly MaterialSource[];
  /** From placing a purchase order until the material is due. */
  readonly delivery: Duration;
}

export interface Inspection {
  readonly laboratory: Id<"acct">;
  /** For each verdict. */
  readonly fee: Amount;
  readonly leadTime: Duration;
}

export interface Sourcing {
  /** Only they may bid, because the agent pays as soon as a supplier has shipped. */
  readonly suppliers: readonly Id<"acct">[];
  /** How far a part may cost more than the agent would charge for it. */
  readonly premiumBps: number;
  readonly bidding: Duration;
  /** From publishing the RFQ until the parts are due. */
  readonly delivery: Duration;
}

export interface Limits {
  readonly perOrder: Amount;
  readonly perDay: Amount;
  readonly openOrders: number;
}

export interface AgentPolicy {
  readonly currency: string;
  readonly machines: readonly Id<"mach">[];
  /** The agent reports each job as done with the machine's key. Otherwise it waits for the machine's reports. */
  readonly simulate: boolean;
  /** The time that production needs once the parts are there. */
  readonly leadTime: Duration;
  /** Undefined allows all. */
  readonly buyers: readonly Id<"acct">[] | undefined;
  readonly designs: readonly Id<"vers">[] | undefined;
  /** The standards for which the maker can get certificates. */
  readonly standards: readonly Id<"stnd">[];
  readonly pricing: Pricing;
  /** Without it, the agent uses only its stock. */
  readonly purchasing: Purchasing | undefined;
  readonly inspection: Inspection | undefined;
  /** Without it, the agent makes all parts itself. */
  readonly sourcing: Sourcing | undefined;
  readonly limits: Limits;
}

const OPEN_ORDERS_MAX = 100;

/** Parses `PLA=25.00/kg`. */
function materialPriceOf(text: string, currency: CurrencyFormat): MaterialPrice {
  const [, name, price = "", unit = ""] = /^(.+)=([^/=]+?) ?\/ ?([^\d\s/=]+)$/.exec(text) ?? [];
  if (name === undefined) {
    throw new InputError(`${text.replace("=", ": ")} is not a price per unit`, "Write 25.00/kg or 0.40/pcs.");
  }
  const one = parseMeasurement(`1${unit}`);
  const stored = storageUnitOf(one.unit);
  return { class: name, unit: stored, per: measurementIn(one, stored), price: parseMoney(price, currency) };
}

function splitEntry(text: string): readonly [name: string, value: string] {
  const at = text.indexOf("=");
  return [text.slice(0, at), text.slice(at + 1)];
}

/** Parses `PLA=sue/PLA-175` or `black PLA=sue/PLA-BLACK`. */
async function parseMaterialSource(
  client: TaskClient,
  text: string,
  prices: readonly MaterialPrice[],
): Promise<MaterialSource> {
  const [name, part] = splitEntry(text);
  const [price] = prices
    .filter((it) => name === it.class || name.endsWith(` ${it.class}`))
    .toSorted((a, b) => b.class.length - a.class.length);
  if (price === undefined) {
    throw new InputError(`${name} has no price`, "Add the material to pricing.materials.");
  }

  const version = await findPart(client, part);
  const supplier = version && (await ownerOf(client, version));
  if (version === undefined || supplier === undefined || equalBytes(supplier, await client.me())) {
    throw new InputError(
      `${part} is not a supplier's part`,
      "Write SUPPLIER/NUMBER, and ask the supplier to share that part with you.",
    );
  }

  const unit = unitOfVersion(await client.require(designVersions, version));
  if (unit !== price.unit) {
    throw new InputError(
      `${part} is counted in ${unit}, but ${price.class} in ${price.unit}`,
      "Name another part, or change the unit of the price.",
    );
  }

  const colour = name.slice(0, -price.class.length).trim().toLowerCase() || undefined;
  return { ...price, colour, supplier, version };
}

async function appointedLaboratory(client: TaskClient, name: string): Promise<Id<"acct">> {
  const assessor = await resolveParticipant(client, name);
  const appointment = await client.get(assessors, { company: await client.me(), assessor });
  if (appointment !== undefined && appointment.dismissedAt === undefined) return assessor;
  throw new InputError(
    `you have not appointed ${name}`,
    "A laboratory needs an appointment to inspect your units.",
    "NOT_APPOINTED",
    {
      fix: suggest("certification.assessor.appoint", name),
    },
  );
}

function countOf(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= OPEN_ORDERS_MAX) return Number(text);
  throw new InputError(
    `invalid count ${JSON.stringify(text)}`,
    `Write a number from 1 to ${OPEN_ORDERS_MAX}.`,
  );
}

async function ownFabricator(client: TaskClient, text: string): Promise<Id<"mach">> {
  const me = await client.me();
  const { id, record } = await resolve(client, machines, text, {
    where: (it) => equalBytes(it.owner, me),
    that: "of yours",
  });
  if (equalBytes(record.owner, me) && record.kind === "fabricator") return id;
  throw new InputError(
    `${text} is not one of your fabricators`,
    "Use the serial number of one of your machines.",
  );
}

type Parse<T> = (text: string) => T | Promise<T>;

/** Reads values, and adds the file, line and key to their errors. */
class Values {
  private readonly fileName: string;
  private readonly written: WrittenPolicy;

  constructor(fileName: string, written: WrittenPolicy) {
    this.fileName = fileName;
    this.written = written;
  }

  async optionalList<T>(key: PolicyKey, parse: Parse<T>): Promise<readonly T[] | undefined> {
    const value = this.written[key];
    if (value === undefined) return undefined;
    try {
      return await Promise.all(value.items.map(parse));
    } catch (error) {
      if (error instanceof InputError || error instanceof ClientError) {
        error.message = `${value.source}: ${error.message}`;
      }
      throw error;
    }
  }

  async list<T>(key: PolicyKey, parse: Parse<T>): Promise<readonly T[]> {
    return (await this.optionalList(key, parse)) ?? this.missing(key);
  }

  async one<T>(key: PolicyKey, parse: Parse<T>, byDefault?: T): Promise<T> {
    return (await this.optionalList(key, parse))?.[0] ?? byDefault ?? this.missing(key);
  }

  hasSection(name: string): boolean {
    return Object.keys(this.written).some((it) => it.startsWith(`${name}.`));
  }

  private missing(key: PolicyKey): never {
    throw new InputError(`${this.fileName}: ${key} is required`, exampleOf(key));
  }
}

async function readSourcing(client: TaskClient, values: Values): Promise<Sourcing> {
  const bidding = await values.one("sourcing.bidding", durationOf);
  const delivery = await values.one("sourcing.delivery", (text) => {
    if (durationOf(text) > bidding) return durationOf(text);
    const message = `${text} is not longer than the ${durationToText(bidding)} of bidding`;
    throw new InputError(message, "Allow time for bidding, and for the supplier's own lead time.");
  });
  return {
    suppliers: await values.list("sourcing.suppliers", (it) => resolveParticipant(client, it)),
    premiumBps: await values.one("sourcing.premium", parseShare, 0),
    bidding,
    delivery,
  };
}

async function readPricing(values: Values, currency: CurrencyFormat): Promise<Pricing> {
  const services = await values.optionalList("pricing.services", (text) => {
    const [name, price] = splitEntry(text);
    return [name.toLowerCase(), parseMoney(price, currency)] as const;
  });
  return {
    perUnit: await values.one("pricing.per-unit", (it) => parseMoney(it, currency)),
    marginBps: await values.one("pricing.margin", parseShare),
    materials: await values.list("pricing.materials", (it) => materialPriceOf(it, currency)),
    services: new Map(services),
  };
}

async function readPurchasing(
  client: TaskClient,
  values: Values,
  { materials }: Pricing,
): Promise<Purchasing> {
  return {
    sources: await values.list("purchasing.materials", (it) => parseMaterialSource(client, it, materials)),
    delivery: await values.one("purchasing.delivery", durationOf),
  };
}

async function readInspection(
  client: TaskClient,
  values: Values,
  currency: CurrencyFormat,
): Promise<Inspection> {
  return {
    laboratory: await values.one("inspection.laboratory", (it) => appointedLaboratory(client, it)),
    fee: await values.one("inspection.fee", (it) => parseMoney(it, currency)),
    leadTime: await values.one("inspection.lead-time", durationOf),
  };
}

async function readLimits(values: Values, currency: CurrencyFormat): Promise<Limits> {
  const perDay = await values.one("limits.per-day", (it) => parseMoney(it, currency));
  const perOrder = await values.one("limits.per-order", (text) => {
    if (parseMoney(text, currency) <= perDay) return parseMoney(text, currency);
    throw new InputError(`${text} is above limits.per-day`, "Lower it, or raise the daily limit.");
  });
  return { perOrder, perDay, openOrders: await values.one("limits.open-orders", countOf) };
}

/** Parses a policy file, and resolves its names for the client's participant. */
export async function readPolicy(client: TaskClient, fileName: string, text: string): Promise<AgentPolicy> {
  const values = new Values(fileName, parsePolicyFile(fileName, text));
  await requireOwnRole(client, "maker");

  const currency = await values.one("currency", (it) => client.currency(it));
  const pricing = await readPricing(values, currency);
  const policy = {
    currency: currency.code,
    machines: await values.list("machines", (it) => ownFabricator(client, it)),
    simulate: await values.one("simulate", (it) => oneOf(it, ["true", "false"]) === "true", false),
    leadTime: await values.one("lead-time", durationOf),
    buyers: await values.optionalList("buyers", (it) => resolveParticipant(client, it)),
    designs: await values.optionalList(
      "designs",
      async (it) => (await resolve(client, designVersions, it)).id,
    ),
    standards:
      (await values.optionalList("standards", async (it) => (await resolveStandard(client, it)).id)) ?? [],
    pricing,
    purchasing: values.hasSection("purchasing") ? await readPurchasing(client, values, pricing) : undefined,
    inspection: values.hasSection("inspection") ? await readInspection(client, values, currency) : undefined,
    sourcing: values.hasSection("sourcing") ? await readSourcing(client, values) : undefined,
    limits: await readLimits(values, currency),
  };

  if ((policy.purchasing ?? policy.inspection) !== undefined) {
    await requireKeyLimit(client, policy.limits.perDay, currency);
  }
  return policy;
}

function oneOf<const Word extends string>(text: string, words: readonly Word[]): Word {
  const word = words.find((it) => it === text);
  if (word !== undefined) return word;
  throw new InputError(`invalid value ${JSON.stringify(text)}`, `Write one of: ${words.join(", ")}.`);
}

function durationOf(text: string): Duration {
  const duration = durationFromText(text);
  if (duration !== undefined) return duration;
  throw new InputError(
    `invalid duration ${JSON.stringify(text)}`,
    "Write a number with a unit, such as 7d or 12h.",
  );
}
