/** Turns written terms into the complete terms of an order, offer or RFQ. */

import { InputError } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { Amount, DAY, type Digest, Duration, durationToText, type Id, ZERO_DIGEST } from "@touchmark/core";
import {
  BPS,
  bpsOf,
  designVersions,
  kits,
  type LateInterest,
  type Offer,
  priceCoversDues,
  royaltyPerUnit,
  type Terms,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { arbiterFor } from "./arbiters.ts";
import type { Charge, OrderTerms } from "./term-fields.ts";

type Agreement = Offer["agreement"];

const DEFAULT_GRACE_DAYS = 7n;
const DEFAULT_REVIEW_DAYS = 3n;
const DEFAULT_LATE_BPS_PER_DAY = 100;
const DEFAULT_LATE_CAP_BPS = 1_000;
const DEFAULT_COMPENSATION: Charge = { bps: 1_000 };
const DEFAULT_ARBITER_FEE: Charge = { bps: 500 };
export const DEFAULT_LATE_INTEREST: LateInterest = { bpsPerYear: 800, capBps: 1_000 };

/** the most that the buyer can receive from the maker's bond. The rest covers the arbiter's fee. */
export function compensationOf({ bond, arbiterFee }: Pick<Terms, "bond" | "arbiterFee">): Amount {
  return Amount.of(bond - arbiterFee);
}

/** AR-6: throws if the fee is below the network's minimum. */
export async function checkArbiterFee(client: TaskClient, fee: Amount, currency: string): Promise<void> {
  const min = await client.parameter("arbiterFeeMin");
  if (fee >= min) return;
  throw new InputError(
    `an arbiter's fee of ${await client.money(fee, currency)} is below this network's minimum`,
    `Choose at least ${await client.money(min, currency)}.`,
    "ARBITER_FEE_TOO_LOW",
  );
}

/** Throws if a term is outside the limits of the network. */
export async function checkLimits(client: TaskClient, terms: OrderTerms) {
  const { window, lateBpsPerDay, lateCapBps, paymentPeriod } = terms;
  if (typeof paymentPeriod === "bigint") {
    const max = await client.parameter("paymentPeriodMax");
    if (paymentPeriod === 0n || paymentPeriod > max) {
      throw new InputError(
        `${durationToText(paymentPeriod)} is outside this network's limits`,
        `Choose more than zero and at most ${durationToText(max)}.`,
      );
    }
  }
  if (window !== undefined) {
    const min = await client.parameter("windowMin");
    const max = await client.parameter("windowMax");
    const range = `${durationToText(min)} to ${durationToText(max)}`;
    if (window < min || window > max) {
      throw new InputError(
        `${durationToText(window)} is outside this network's limits`,
        `Choose from ${range}.`,
      );
    }
  }
  const penalty = Math.max(lateBpsPerDay ?? 0, lateCapBps ?? 0);
  const maxBps = penalty === 0 ? BPS : await client.parameter("lateBpsMax");
  if (penalty > maxBps) {
    throw new InputError(
      `${formatShare(penalty)} is above this network's limit`,
      `Choose at most ${formatShare(maxBps)}.`,
    );
  }
}

export interface Deal {
  readonly version: Id<"vers">;
  readonly currency: string;
  readonly unitPrice: Amount;
  readonly quantity: number;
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
  const price = deal.unitPrice * deal.quantity;
  if (!Amount.is(price)) {
    throw new InputError("the total price is too large", "Lower the price or the quantity.");
  }
  const amountOf = (charge: Charge) => (typeof charge === "number" ? charge : bpsOf(price, charge.bps));
  const chosenBond = chosen.bond === undefined ? undefined : amountOf(chosen.bond);
  // The bond must cover the arbiter's fee, so a small chosen bond lowers the default fee.
  const usualFee = Math.min(
    offered?.arbiterFee ?? amountOf(DEFAULT_ARBITER_FEE),
    chosenBond ?? Number.POSITIVE_INFINITY,
  );
  const arbiterFee =
    chosen.arbiterFee === undefined
      ? Amount.of(Math.max(usualFee, await client.parameter("arbiterFeeMin")))
      : amountOf(chosen.arbiterFee);
  await checkArbiterFee(client, arbiterFee, currency);
  const compensation = offered === undefined ? amountOf(DEFAULT_COMPENSATION) : compensationOf(offered);
  const bond = chosenBond ?? Amount.of(compensation + arbiterFee);
  if (bond < arbiterFee) {
    throw new InputError(
      `the bond of ${await client.money(bond, currency)} does not cover the arbiter's fee of ${await client.money(arbiterFee, currency)}`,
      "Raise the bond, or lower the arbiter's fee.",
      "BOND_TOO_LOW",
    );
  }
  if (
    terms.inspector === undefined &&
    (terms.requiresInspection || terms.inspectionFee > 0 || terms.activation === "inspector")
  ) {
    throw new InputError("these terms need an inspector", "Name the inspector.", "TERMS_INCOMPLETE");
  }
  return {
    ...terms,
    arbiter: await arbiterFor(client, { ...terms, ...deal }),
    version,
    currency,
    bond,
    arbiterFee,
    paymentTerms: paymentTermsOf(chosen, offered),
    termsDigest: deal.contract ?? offered?.termsDigest ?? ZERO_DIGEST,
  };
}

async function withDefaults(client: TaskClient, chosen: OrderTerms, offered: Agreement | undefined) {
  const usual = { ...(await defaultTerms(client)), ...offered, ...impliedByInspector(chosen) };
  return {
    inspector: unlessNone(chosen.inspector ?? offered?.inspector),
    carrier: unlessNone(chosen.carrier ?? offered?.carrier),
    arbiter: chosen.arbiter ?? offered?.arbiter,
    inspectionFee: chosen.inspectionFee ?? usual.inspectionFee,
    requiresInspection: chosen.requiresInspection ?? usual.requiresInspection,
    requiresSeal: chosen.requiresSeal ?? usual.requiresSeal,
    activation: chosen.activation ?? usual.activation,
    lotStandards: chosen.lotStandards ?? usual.lotStandards,
    unitStandards: chosen.unitStandards ?? usual.unitStandards,
    lateMax: chosen.lateMax ?? usual.lateMax,
    lateBpsPerDay: chosen.lateBpsPerDay ?? usual.lateBpsPerDay,
    lateCapBps: chosen.lateCapBps ?? usual.lateCapBps,
    window: chosen.window ?? usual.window,
    jurisdiction: chosen.jurisdiction ?? usual.jurisdiction,
    market: chosen.market ?? usual.market,
  };
}

async function defaultTerms(client: TaskClient) {
  const min = await client.parameter("windowMin");
  const max = await client.parameter("windowMax");
  const lateBpsMax = await client.parameter("lateBpsMax");
  const review = Duration.of(DEFAULT_REVIEW_DAYS * DAY);
  const atLeastMin = review < min ? min : review;
  return {
    inspectionFee: Amount.of(0),
    requiresInspection: false,
    requiresSeal: false,
    activation: "buyer",
    lotStandards: [],
    unitStandards: [],
    lateMax: Duration.of(DEFAULT_GRACE_DAYS * DAY),
    lateBpsPerDay: Math.min(DEFAULT_LATE_BPS_PER_DAY, lateBpsMax),
    lateCapBps: Math.min(DEFAULT_LATE_CAP_BPS, lateBpsMax),
    window: atLeastMin > max ? max : atLeastMin,
    jurisdiction: "",
    market: "",
  } as const;
}

function impliedByInspector({
  inspector,
}: OrderTerms): Partial<Pick<Agreement, "requiresInspection" | "inspectionFee" | "activation">> {
  if (inspector === undefined) return {};
  if (inspector !== "none") return { requiresInspection: true };
  return { requiresInspection: false, inspectionFee: Amount.of(0), activation: "buyer" };
}

type Dues = Pick<Terms, "priceSeq" | "table" | "kit" | "feeSeq" | "fee" | "fundBps">;

/** The royalties, kit fee and fund share that a new order would have. */
export async function currentDues(
  client: TaskClient,
  { version: id, currency, kit }: Pick<Terms, "version" | "currency" | "kit">,
): Promise<Dues> {
  const version = await client.require(designVersions, id);
  if (version.status === "RETIRED") {
    throw new InputError(
      `this ${version.part ? "revision" : "version"} is retired`,
      "Choose a newer one.",
      "WRONG_STATUS",
    );
  }
  if (version.price > 0 && version.currency !== currency) {
    throw new InputError(
      `the design's royalty is in ${version.currency}, not ${currency}`,
      `State the price in ${version.currency}.`,
      "CURRENCY_MISMATCH",
    );
  }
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
