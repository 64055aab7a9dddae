/** Offering, accepting and running service contracts. `contract-closing.ts` ends them. */

import { InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { fetchRightOfUse, type VerifiedRight, verifyRightOfUse } from "@touchmark/client/light";
import { durationInWords, shortId } from "@touchmark/client/text";
import {
  Amount,
  DAY,
  Duration,
  equalBytes,
  type Id,
  type Json,
  type Nanos,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  arbiterRoster,
  type Contract,
  type ContractAccount,
  type ContractTerms,
  contractReadingOf,
  contracts,
  fundsNeeded,
  hasRole,
  isIndependent,
  type Meter,
  participants,
  priceConflict,
  publicUnits,
  SINGLETON_KEY,
  terminatesAtOnce,
  units,
} from "@touchmark/state";
import { submitWithDocument } from "../files/documents.ts";
import { requireFunds } from "../payments/payments.ts";
import { requireActingAs, requireStatus } from "../records/checks.ts";
import { type Found, participantName, resolve } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { predictableOrder } from "../trade/order-terms.ts";
import { describeContractTerms, unitWarnings } from "./contract-page.ts";

const OFFER_VALID_DEFAULT = Duration.of(7n * DAY);
/** With one period of funds, a contract would be suspended after every settlement. */
const PREFUNDED_PERIODS_DEFAULT = 3;

export interface ContractInput {
  readonly contract: Id<"ctrt">;
}

export type ContractParty = "provider" | "customer" | "arbiter";

/** Finds a contract by its id, an id prefix or its unit's serial number. An open contract comes first. */
export async function resolveContract(
  client: WorkflowClient,
  text: string,
): Promise<Found<"ctrt", Contract>> {
  return await resolve(client, contracts, text, { where: (it) => it.until !== undefined }).catch(
    (error: unknown) =>
      error instanceof InputError && error.code === "NOT_FOUND"
        ? resolve(client, contracts, text)
        : Promise.reject(error),
  );
}

/** `action` completes the sentence "only mia can ...". */
export async function requireContractFor(
  client: WorkflowClient,
  id: Id<"ctrt">,
  action: string,
  by: readonly ContractParty[],
  statuses: readonly Contract["status"][],
): Promise<Contract> {
  const contract = await client.require(contracts, id);
  const name = shortId("ctrt", id);
  const allowed = by.map((it) => contract.terms[it]);
  await requireActingAs(client, allowed, action);
  const advice = `\`touchmark contract show ${name}\` shows the next step.`;
  requireStatus(`contract ${name}`, contract.status, statuses, advice);
  return contract;
}

export function acceptedAccount({ account }: Contract): ContractAccount {
  if (account !== undefined) return account;
  throw new InputError("the contract has not started", "The customer must accept it first.", "WRONG_STATUS");
}

export async function serialOf(client: WorkflowClient, unit: Id<"unit">): Promise<string> {
  return (await client.get(publicUnits, unit))?.serial ?? shortId("unit", unit);
}

/** SC-1, SC-9: the meter's proven total, if the reading is recent enough for the ledger. */
export async function requireRecentTotal(
  client: WorkflowClient,
  terms: ContractTerms,
  notBefore?: Nanos,
): Promise<number | undefined> {
  if (terms.meter === undefined) return undefined;
  const reading = await withProvenState(client, (state) => contractReadingOf(state, terms));
  const oldest = client.now() - (await client.parameter("contractReadingAge"));
  if (reading !== undefined && reading.at >= oldest && reading.at >= (notBefore ?? oldest))
    return reading.total;
  const serial = await serialOf(client, terms.unit);
  throw new InputError(
    `${serial} needs a new reading${reading === undefined ? "" : `: its last one is from ${formatDeadline(reading.at)}`}`,
    "Submit a signed reading with `touchmark meter submit`. If the device was replaced, a certifier must certify the totals.",
    "CONTRACT_READING_MISSING",
  );
}

export interface OfferContractInput {
  readonly unit: Id<"unit">;
  readonly customer: Id<"acct">;
  readonly currency: string;
  readonly period: Duration;
  readonly periods: number;
  /** Without a meter, the contract is a plain rental. */
  readonly meter?: Meter | undefined;
  readonly usagePrice?: Amount | undefined;
  readonly periodPrice?: Amount | undefined;
  /** The default is the price per period. */
  readonly minimum?: Amount | undefined;
  /** Required with a meter. */
  readonly cap?: Amount | undefined;
  readonly availabilityCredit?: Amount | undefined;
  readonly deposit?: Amount | undefined;
  /** The default is the first independent arbiter. */
  readonly arbiter?: Id<"acct"> | undefined;
  readonly arbiterFee?: Amount | undefined;
  readonly validFor?: Duration | undefined;
  /** The written contract, which is stored for the customer and the arbiter. */
  readonly document?: FileInput | undefined;
}

function pricesOf(input: OfferContractInput) {
  const zero = Amount.of(0);
  const { meter, usagePrice = zero, periodPrice = zero, minimum = periodPrice, cap = minimum } = input;
  const { availabilityCredit = zero, deposit = zero, arbiterFee = zero } = input;
  const prices = { meter, usagePrice, periodPrice, minimum, cap, availabilityCredit, deposit, arbiterFee };
  const conflict =
    meter !== undefined && input.cap === undefined ? "a metered contract needs a cap" : priceConflict(prices);
  if (conflict === undefined) return prices;
  throw new InputError(
    `invalid prices: ${conflict}`,
    "The price per period and the availability credit must not exceed the minimum, nor the minimum the cap.",
    "CONTRACT_TERMS_INVALID",
  );
}

async function chooseArbiter(client: WorkflowClient, sides: readonly Id<"acct">[]): Promise<Id<"acct">> {
  const now = client.now();
  const roster = await predictableOrder(client, (await client.get(arbiterRoster, SINGLETON_KEY)) ?? []);
  const arbiter = await withProvenState(
    client,
    (state) =>
      roster.find((id) => {
        const record = state.get(participants, id);
        const isActive = record?.status === "VERIFIED" && hasRole(record, "arbiter", now);
        return isActive && sides.every((side) => isIndependent(state, id, side, now));
      }),
    { isDenialAbsent: true },
  );
  if (arbiter !== undefined) return arbiter;
  throw new InputError(
    "this network has no arbiter that is independent of both parties",
    "Ask the validators to appoint another arbiter.",
    "NOT_INDEPENDENT",
  );
}

async function checkOffer(client: WorkflowClient, terms: ContractTerms): Promise<void> {
  const { owner, serial, status } = await client.require(units, terms.unit);
  requireStatus(`unit ${serial}`, status, ["LIVE"], "Offer a paid unit that is not installed in another.");
  await requireActingAs(client, [owner], `offer a contract for ${serial}`);
  const periodMin = await client.parameter("contractPeriodMin");
  if (terms.period < periodMin)
    throw new InputError(
      `the period is shorter than this network's minimum of ${durationInWords(periodMin)}`,
      "Choose a longer period.",
      "DEADLINE_OUT_OF_BOUNDS",
    );
  const reading = await withProvenState(client, (state) => contractReadingOf(state, terms));
  if (terms.meter !== undefined && reading === undefined)
    throw new InputError(
      `${serial} has no reliable reading of its ${terms.meter}`,
      "Have a certifier bind a device or certify the totals, or offer a rental without a meter.",
      "CONTRACT_READING_MISSING",
    );
  await requireFunds(client, terms.arbiterFee, terms.currency);
}

async function warningNotes(client: WorkflowClient, unit: Id<"unit">): Promise<readonly string[]> {
  return (await unitWarnings(client, unit)).map((it) => `WARNING: ${it}`);
}

export async function offerContract(
  client: WorkflowClient,
  input: OfferContractInput,
): Promise<ContractInput> {
  const { unit, customer, currency, period, periods, validFor = OFFER_VALID_DEFAULT } = input;
  const { receipt } = await submitWithDocument(client, "contract.offer", input, async (digest) => {
    const provider = await client.me();
    const arbiter = input.arbiter ?? (await chooseArbiter(client, [provider, customer]));
    const termsDigest = input.document === undefined ? ZERO_DIGEST : digest;
    const fields = { unit, customer, currency, period, periods, arbiter, termsDigest, ...pricesOf(input) };
    await checkOffer(client, { ...fields, provider });
    await client.confirm({
      title: `Offer ${await participantName(client, customer)} the use of ${await serialOf(client, unit)}`,
      lines: [await moneyLine(client, "Held for the arbiter's fee", fields.arbiterFee, currency)],
      notes: [
        ...(await warningNotes(client, unit)),
        ...(await describeContractTerms(client, { ...fields, provider })),
        "You cannot sell, pledge or scrap the unit until the contract ends.",
      ],
    });
    const ops = op("contract.offer", { ...fields, acceptBy: client.after(validFor) });
    return { readers: [customer, arbiter], ops };
  });
  return { contract: receipt.id("ctrt", "contract.offered", "contract") };
}

/** Withdraws an offer as its provider, or declines it as its customer. */
export async function cancelContract(client: WorkflowClient, { contract }: ContractInput): Promise<void> {
  await client.submit("contract.cancel", { contract }, async () => {
    await requireContractFor(client, contract, "cancel this offer", ["provider", "customer"], ["OFFERED"]);
    return op("contract.cancel", { contract });
  });
}

export interface FundContractInput extends ContractInput {
  /** The default covers the next three periods at the cap, or the rest of the term. */
  readonly amount?: Amount | undefined;
}

export function defaultFunds(terms: ContractTerms, account: ContractAccount | undefined): Amount {
  if (account === undefined) return Amount.of(terms.cap * Math.min(PREFUNDED_PERIODS_DEFAULT, terms.periods));
  return fundsNeeded(terms, account, Math.min(PREFUNDED_PERIODS_DEFAULT, account.periods - account.settled));
}

export async function acceptContract(client: WorkflowClient, input: FundContractInput): Promise<void> {
  const { contract } = input;
  await client.submit("contract.accept", input, async () => {
    const { terms } = await requireContractFor(
      client,
      contract,
      "accept this offer",
      ["customer"],
      ["OFFERED"],
    );
    const { currency, cap, deposit, arbiterFee } = terms;
    const funds = input.amount ?? defaultFunds(terms, undefined);
    if (funds < cap)
      throw new InputError(
        "the funds do not cover the first period",
        `Prefund at least the cap of ${await client.money(cap, currency)}.`,
        "CONTRACT_UNDERFUNDED",
      );
    const reading = await requireRecentTotal(client, terms);
    const total = funds + deposit + arbiterFee;
    await requireFunds(client, total, currency);
    const start =
      reading === undefined ? [] : [`Billing starts at ${reading} ${terms.meter}. Check the unit's meter.`];
    await client.confirm({
      title: `Use ${await serialOf(client, terms.unit)} from ${await participantName(client, terms.provider)}`,
      lines: [
        await moneyLine(client, "You put in escrow", total, currency),
        await moneyLine(client, "  funds for charges", funds, currency),
        await moneyLine(client, "  deposit", deposit, currency),
        await moneyLine(client, "  reserve for the arbiter", arbiterFee, currency),
      ],
      notes: [
        ...(await warningNotes(client, terms.unit)),
        ...(await describeContractTerms(client, terms)),
        ...start,
        "You confirm that you have the unit.",
      ],
    });
    return op("contract.accept", { contract, funds, reading });
  });
}

const RUNNING_CONTRACT: readonly Contract["status"][] = ["ACTIVE", "SUSPENDED"];

export async function fundContract(client: WorkflowClient, input: FundContractInput): Promise<void> {
  const { contract } = input;
  await client.submit("contract.fund", input, async () => {
    const { terms, account } = await requireContractFor(
      client,
      contract,
      "add funds",
      ["customer"],
      RUNNING_CONTRACT,
    );
    const amount = input.amount ?? defaultFunds(terms, account);
    if (amount === 0)
      throw new InputError(
        "there is nothing to add",
        "The next periods are covered. To add more, name an amount.",
      );
    await requireFunds(client, amount, terms.currency);
    await client.confirm({
      title: `Add funds to the contract for ${await serialOf(client, terms.unit)}`,
      lines: [await moneyLine(client, "You put in escrow", amount, terms.currency)],
      notes: ["Unused funds return to you only when the contract is closed."],
    });
    return op("contract.fund", { contract, amount });
  });
}

export async function reportOutage(client: WorkflowClient, { contract }: ContractInput): Promise<void> {
  await client.submit("contract.reportOutage", { contract }, async () => {
    await requireContractFor(client, contract, "report an outage", ["customer"], ["ACTIVE"]);
    return op("contract.reportOutage", { contract });
  });
}

export async function endOutage(client: WorkflowClient, { contract }: ContractInput): Promise<void> {
  await client.submit("contract.restore", { contract }, async () => {
    const by = ["provider", "customer"] as const;
    const { terms } = await requireContractFor(client, contract, "end an outage", by, RUNNING_CONTRACT);
    // Only the provider's read is certain to succeed, because the customer may have handed the unit over.
    if (equalBytes(await client.me(), terms.provider)) {
      const { custodian, serial } = await client.require(units, terms.unit);
      if (custodian !== undefined && equalBytes(custodian, terms.provider))
        throw new InputError(
          `you have custody of ${serial}, so you cannot end its outage`,
          "Hand it back to the customer first, with `touchmark unit transfer`.",
          "PROVIDER_HAS_CUSTODY",
        );
    }
    return op("contract.restore", { contract });
  });
}

/** SC-8: `isFinal` is false if the other party still has to agree. */
export async function terminateContract(
  client: WorkflowClient,
  { contract: id }: ContractInput,
): Promise<{ readonly isFinal: boolean }> {
  const { events } = await client.submit("contract.terminate", { contract: id }, async () => {
    const by = ["provider", "customer"] as const;
    const contract = await requireContractFor(client, id, "end this contract", by, RUNNING_CONTRACT);
    const isFinal = terminatesAtOnce(contract, await client.me(), client.now());
    await client.confirm({
      title: `End the contract for ${await serialOf(client, contract.terms.unit)} with the current period`,
      lines: [],
      notes: [
        isFinal ? "This cannot be undone." : "The other party must agree before the current period ends.",
        "A lock that is offline accepts earlier right-of-use files until they expire.",
      ],
    });
    return op("contract.terminate", { contract: id });
  });
  return { isFinal: events.some((it) => it["endsAt"] !== undefined) };
}

/** N-330: a file that `verifyRightOfUse` accepts. With the lock's challenge, it is signed by the customer's key. */
export async function exportRightOfUse(
  client: WorkflowClient,
  { contract: id, challenge }: ContractInput & { readonly challenge?: string | undefined },
): Promise<{ readonly file: Json; readonly right: VerifiedRight }> {
  const { terms, status } = await client.require(contracts, id);
  const { unit, customer: holder } = terms;
  const name = shortId("ctrt", id);
  const advice =
    status === "SUSPENDED" ? `Run \`touchmark contract fund ${name}\` first.` : "It grants no right of use.";
  requireStatus(`contract ${name}`, status, ["ACTIVE"], advice);
  if (challenge !== undefined) await requireActingAs(client, [holder], "answer a lock's challenge");
  const answer = challenge === undefined ? undefined : { challenge, holder, signer: await client.signer() };
  // N-150: the node must not replay an older right.
  const minHeight = (await client.light.readHead()).header.height;
  const file = await fetchRightOfUse(client.api, client.chainId, unit, answer);
  const check = { unit, now: client.now(), challenge, minHeight };
  return { file, right: verifyRightOfUse(client.options.trusted, file, check, client.options.crypto) };
}
