/** Turns written terms into the complete terms of an order, offer or RFQ. */

import { InputError } from "@touchmark/client";
import {
  Amount,
  DAY,
  type Digest,
  Duration,
  durationToText,
  equalBytes,
  type Id,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  arbiterRoster,
  BPS,
  bpsOf,
  channelLink,
  designVersions,
  hasRole,
  isIndependent,
  kits,
  type LateInterest,
  LINES_MAX,
  type Offer,
  participants,
  priceCoversDues,
  royaltyPerUnit,
  SINGLETON_KEY,
  type Terms,
} from "@touchmark/state";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { ORDER_PARTIES, type OrderParty, partyText } from "./order-checks.ts";
import type { Charge, OrderTerms } from "./term-fields.ts";

type Agreement = Offer["agreement"];

const DEFAULT_GRACE_DAYS = 7n;
const DEFAULT_REVIEW_DAYS = 3n;
const DEFAULT_LATE_BPS_PER_DAY = 100;
const DEFAULT_LATE_CAP_BPS = 1_000;
const DEFAULT_BOND: Charge = { bps: 1_000 };
const DEFAULT_ARBITER_FEE: Charge = { bps: 500 };
export const DEFAULT_LATE_INTEREST: LateInterest = { bpsPerYear: 800, capBps: 1_000 };
/** Other participants' delegations can be private. The ledger checks independence with all of them. */
const AS_FAR_AS_READABLE = { isDenialAbsent: true };

export function formatPercent(bps: number): string {
  return `${bps / 100}%`;
}

/** Throws if a term is outside the limits of the network. */
export async function checkLimits(client: TaskClient, terms: OrderTerms) {
  const { window, lateBpsPerDay, lateCapBps, paymentPeriod, lines = [] } = terms;
  if (lines.length > LINES_MAX) throw new InputError("too many payments", `List at most ${LINES_MAX}.`);
  if (typeof paymentPeriod === "bigint") {
    const max = await client.parameter("paymentPeriodMax");
    if (paymentPeriod === 0n || paymentPeriod > max)
      throw new InputError(
        `${durationToText(paymentPeriod)} is outside this network's limits`,
        `Choose more than zero and at most ${durationToText(max)}.`,
      );
  }
  if (window !== undefined) {
    const [min, max] = [await client.parameter("windowMin"), await client.parameter("windowMax")];
    const range = `${durationToText(min)} to ${durationToText(max)}`;
    if (window < min || window > max)
      throw new InputError(
        `${durationToText(window)} is outside this network's limits`,
        `Choose from ${range}.`,
      );
  }
  const penalty = Math.max(lateBpsPerDay ?? 0, lateCapBps ?? 0);
  const maxBps = penalty === 0 ? BPS : await client.parameter("lateBpsMax");
  if (penalty > maxBps)
    throw new InputError(
      `${formatPercent(penalty)} is above this network's limit`,
      `Choose at most ${formatPercent(maxBps)}.`,
    );
}

export interface Deal {
  readonly version: Id<"vers">;
  readonly currency: string;
  readonly unitPrice: Amount;
  readonly qty: number;
  /** The buyer and the maker, as far as they are known. */
  readonly buyer?: Id<"acct">;
  readonly maker?: Id<"acct">;
  readonly contract: Digest | undefined;
}

function unlessNone<V>(value: V | "none"): V | undefined {
  return value === "none" ? undefined : value;
}

/** FI-1: applies the chosen period and interest to the payment terms of an offer. */
function paymentTermsOf(chosen: OrderTerms, offered: Agreement | undefined): Agreement["paymentTerms"] {
  const period = unlessNone(chosen.paymentPeriod ?? offered?.paymentTerms?.period);
  const usual = offered?.paymentTerms?.lateInterest ?? DEFAULT_LATE_INTEREST;
  const { bpsPerYear = usual.bpsPerYear, capBps = usual.capBps } = chosen;
  if (period !== undefined) return { period, lateInterest: { bpsPerYear, capBps } };
  if ((chosen.bpsPerYear ?? chosen.capBps) === undefined) return undefined;
  throw new InputError(
    "late interest needs payment terms",
    "Set the payment terms, such as 60d.",
    "TERMS_INCOMPLETE",
  );
}

/** Applies the chosen terms to those of an offer or, without one, to the defaults. */
export async function completeTerms(
  client: TaskClient,
  deal: Deal,
  chosen: OrderTerms,
  offered?: Agreement,
): Promise<Agreement> {
  const { version, currency } = deal;
  await checkLimits(client, chosen);
  const terms = await withDefaults(client, chosen, offered);
  const price = deal.unitPrice * deal.qty;
  if (!Amount.is(price))
    throw new InputError("the total price is too large", "Lower the price or the quantity.");
  const amountOf = (charge: Charge) => (typeof charge === "number" ? charge : bpsOf(price, charge.bps));
  const [fee, deposit] = [amountOf(terms.arbiterFee), amountOf(terms.bond)];
  // The ledger requires a bond that covers the arbiter's fee. The one that the user did not choose is adjusted.
  const bond = chosen.bond === undefined ? Amount.of(Math.max(deposit, fee)) : deposit;
  const arbiterFee = chosen.arbiterFee === undefined ? Amount.of(Math.min(fee, bond)) : fee;
  if (bond < arbiterFee)
    throw new InputError(
      `the bond of ${await client.money(bond, currency)} does not cover the arbiter's fee of ${await client.money(arbiterFee, currency)}`,
      "Raise the bond, or lower the arbiter's fee.",
      "BOND_TOO_LOW",
    );
  if (
    terms.inspector === undefined &&
    (terms.releaseInspection || terms.inspectionFee > 0 || terms.activation === "inspector")
  )
    throw new InputError("these terms need an inspector", "Name the inspector.", "TERMS_INCOMPLETE");
  return {
    ...terms,
    ...(await chooseArbiters(client, { ...terms, ...deal })),
    version,
    currency,
    bond,
    arbiterFee,
    paymentTerms: paymentTermsOf(chosen, offered),
    releaseCertificates: terms.lotStandards.length + terms.unitStandards.length > 0,
    termsDigest: deal.contract ?? offered?.termsDigest ?? ZERO_DIGEST,
  };
}

async function withDefaults(client: TaskClient, chosen: OrderTerms, offered: Agreement | undefined) {
  const usual = { ...(await defaultTerms(client)), ...offered, ...impliedByInspector(chosen) };
  return {
    inspector: unlessNone(chosen.inspector ?? offered?.inspector),
    carrier: unlessNone(chosen.carrier ?? offered?.carrier),
    arbiter: chosen.arbiter ?? offered?.arbiter,
    backupArbiter: chosen.backupArbiter ?? offered?.backupArbiter,
    inspectionFee: chosen.inspectionFee ?? usual.inspectionFee,
    releaseInspection: chosen.releaseInspection ?? usual.releaseInspection,
    releaseSeal: chosen.releaseSeal ?? usual.releaseSeal,
    activation: chosen.activation ?? usual.activation,
    lotStandards: chosen.lotStandards ?? usual.lotStandards,
    unitStandards: chosen.unitStandards ?? usual.unitStandards,
    lines: chosen.lines ?? usual.lines,
    lateMax: chosen.lateMax ?? usual.lateMax,
    lateBpsPerDay: chosen.lateBpsPerDay ?? usual.lateBpsPerDay,
    lateCapBps: chosen.lateCapBps ?? usual.lateCapBps,
    window: chosen.window ?? usual.window,
    bond: chosen.bond ?? usual.bond,
    arbiterFee: chosen.arbiterFee ?? usual.arbiterFee,
    jurisdiction: chosen.jurisdiction ?? usual.jurisdiction,
    market: chosen.market ?? usual.market,
  };
}

async function defaultTerms(client: TaskClient) {
  const [min, max] = [await client.parameter("windowMin"), await client.parameter("windowMax")];
  const lateBpsMax = await client.parameter("lateBpsMax");
  const review = Duration.of(DEFAULT_REVIEW_DAYS * DAY);
  const atLeastMin = review < min ? min : review;
  return {
    inspectionFee: Amount.of(0),
    releaseInspection: false,
    releaseSeal: false,
    activation: "buyer",
    lotStandards: [],
    unitStandards: [],
    lines: [],
    lateMax: Duration.of(DEFAULT_GRACE_DAYS * DAY),
    lateBpsPerDay: Math.min(DEFAULT_LATE_BPS_PER_DAY, lateBpsMax),
    lateCapBps: Math.min(DEFAULT_LATE_CAP_BPS, lateBpsMax),
    window: atLeastMin > max ? max : atLeastMin,
    bond: DEFAULT_BOND,
    arbiterFee: DEFAULT_ARBITER_FEE,
    jurisdiction: "",
    market: "",
  } as const;
}

function impliedByInspector({
  inspector,
}: OrderTerms): Partial<Pick<Agreement, "releaseInspection" | "inspectionFee" | "activation">> {
  if (inspector === undefined) return {};
  if (inspector !== "none") return { releaseInspection: true };
  return { releaseInspection: false, inspectionFee: Amount.of(0), activation: "buyer" };
}

type Parties = Partial<Record<OrderParty, Id<"acct"> | undefined>>;

const SORTED_ARBITERS_MAX = 8;

/** The ledger's list is sorted by id, which looks random to a user. Only its start is sorted, to bound the reads. */
export async function predictableOrder(
  client: TaskClient,
  roster: readonly Id<"acct">[],
): Promise<readonly Id<"acct">[]> {
  const first = await Promise.all(
    roster
      .slice(0, SORTED_ARBITERS_MAX)
      .map(async (id) => ({ id, name: (await client.require(participants, id)).name ?? "" })),
  );
  const sorted = first.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
  return [...sorted.map((it) => it.id), ...roster.slice(SORTED_ARBITERS_MAX)];
}

/** Keeps the named arbiters, and otherwise takes the first on the ledger's list that the ledger would accept. */
export async function chooseArbiters(
  client: TaskClient,
  parties: Parties,
): Promise<Pick<Agreement, "arbiter" | "backupArbiter">> {
  const now = client.now();
  const roster = await predictableOrder(client, (await client.get(arbiterRoster, SINGLETON_KEY)) ?? []);
  const isChannel = (await client.get(channelLink, SINGLETON_KEY)) !== undefined;
  const { arbiter, backupArbiter } = await withProvenState(
    client,
    (state) => {
      const chosen = { ...parties };
      const fits = (id: Id<"acct">) => {
        const record = state.get(participants, id);
        const others = ORDER_PARTIES.flatMap((name) => chosen[name] ?? []);
        const isActive = record?.status === "VERIFIED" && hasRole(record, "arbiter", now);
        return isActive && others.every((other) => isIndependent(state, id, other, now));
      };
      chosen.arbiter ??= roster.find(fits);
      chosen.backupArbiter ??= roster.find(fits);
      // H-16: a channel may have only one independent arbiter.
      if (chosen.backupArbiter === undefined && isChannel) chosen.backupArbiter = chosen.arbiter;
      return chosen;
    },
    AS_FAR_AS_READABLE,
  );
  if (arbiter === undefined || backupArbiter === undefined)
    throw new InputError(
      "this network has fewer than two arbiters that are independent of the parties",
      "Choose other parties, or ask the validators to appoint another arbiter.",
      "NOT_INDEPENDENT",
    );
  for (const id of [arbiter, backupArbiter])
    if (!roster.some((it) => equalBytes(it, id))) {
      const names = await Promise.all(roster.map((it) => participantName(client, it)));
      const message = `${await participantName(client, id)} is not an arbiter`;
      throw new InputError(message, `Choose one of: ${names.join(", ")}.`, "ROLE_MISSING");
    }
  const isOwnBackup = isChannel && equalBytes(arbiter, backupArbiter);
  await checkParties(client, { ...parties, arbiter, backupArbiter: isOwnBackup ? undefined : backupArbiter });
  return { arbiter, backupArbiter };
}

/** names the parties that the ledger would refuse. */
async function checkParties(client: TaskClient, parties: Parties): Promise<void> {
  const now = client.now();
  for (const role of ["maker", "carrier"] as const) {
    const id = parties[role];
    if (id === undefined || hasRole(await client.require(participants, id), role, now)) continue;
    const message = `${await participantName(client, id)} does not have the role ${role}`;
    throw new InputError(
      message,
      `Choose another ${role}, or ask a registrar to grant the role.`,
      "ROLE_MISSING",
    );
  }
  const named = ORDER_PARTIES.flatMap((name) =>
    parties[name] ? [{ id: parties[name], label: partyText([name]) }] : [],
  );
  const pairs = named.flatMap((a, at) => named.slice(at + 1).map((b) => [a, b] as const));
  const linked = await withProvenState(
    client,
    (state) => pairs.find(([a, b]) => !isIndependent(state, a.id, b.id, now)),
    AS_FAR_AS_READABLE,
  );
  if (linked === undefined) return;
  const [first, second] = await Promise.all(
    linked.map(async (it) => `the ${it.label} (${await participantName(client, it.id)})`),
  );
  throw new InputError(
    `${first} and ${second} are not independent of each other`,
    "Name a different, unaffiliated participant for each part.",
    "NOT_INDEPENDENT",
  );
}

type Dues = Pick<Terms, "priceSeq" | "table" | "kit" | "feeSeq" | "fee" | "fundBps">;

/** The royalties, kit fee and fund share that a new order would have. */
export async function currentDues(
  client: TaskClient,
  { version: id, currency, kit }: Pick<Terms, "version" | "currency" | "kit">,
): Promise<Dues> {
  const version = await client.require(designVersions, id);
  if (version.status === "RETIRED")
    throw new InputError("this version is retired", "Search for a newer version.", "WRONG_STATUS");
  if (version.price > 0 && version.currency !== currency)
    throw new InputError(
      `the design's royalty is in ${version.currency}, not ${currency}`,
      `State the price in ${version.currency}.`,
      "CURRENCY_MISMATCH",
    );
  const { priceSeq, table } = version;
  const { fee = Amount.of(0), feeSeq } = kit === undefined ? {} : await client.require(kits, kit);
  return { priceSeq, table, kit, fee, feeSeq, fundBps: await client.parameter("fundBps") };
}

/** the unit price must cover the royalties, the kit fee and the fund's share. */
export async function checkPrice(
  client: TaskClient,
  terms: Pick<Terms, "unitPrice" | "currency" | "table" | "fee" | "fundBps">,
): Promise<void> {
  if (priceCoversDues(terms)) return;
  const { unitPrice, currency, table, fee, fundBps } = terms;
  const minimum = Math.ceil(((royaltyPerUnit(table) + fee) * BPS) / (BPS - fundBps));
  throw new InputError(
    `a unit price of ${await client.money(unitPrice, currency)} does not cover the royalties and fees`,
    `The minimum is ${await client.money(minimum, currency)}, which leaves nothing for the maker.`,
    "PRICE_TOO_LOW",
  );
}

/** Call this after a confirmation: the designer or the kit's author can change a price while the user reads it. */
export async function requireSameDues(
  client: TaskClient,
  {
    version,
    priceSeq,
    kit,
    feeSeq,
  }: Pick<Terms, "kit" | "feeSeq"> & Partial<Pick<Terms, "version" | "priceSeq">>,
): Promise<void> {
  const isSamePrice =
    version === undefined || (await client.require(designVersions, version)).priceSeq === priceSeq;
  if (isSamePrice && (kit === undefined || (await client.require(kits, kit)).feeSeq === feeSeq)) return;
  throw new InputError(
    `the ${isSamePrice ? "kit's fee" : "design's royalty"} changed after the summary was shown`,
    "Nothing was signed. Try again to see the new amounts.",
    "TERMS_CHANGED",
  );
}
