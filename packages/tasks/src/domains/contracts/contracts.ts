/** Offering, accepting and running service contracts. `contract-closing.ts` ends them. */

import { InputError, op } from "@touchmark/client";
import { fetchRightOfUse, type VerifiedRight, verifyRightOfUse } from "@touchmark/client/contracts";
import { shortId } from "@touchmark/client/text";
import { Amount, type Id, idToText, type Json, type Nanos, ZERO_DIGEST } from "@touchmark/core";
import { METERS, type Unit } from "@touchmark/state";
import {
  CONTRACT_PERIODS_MAX,
  type Contract,
  type ContractAccount,
  type ContractTerms,
  contractReadingOf,
  contracts,
  fundsNeeded,
  rightsOfUse,
  terminatesAtOnce,
} from "@touchmark/state/contracts";
import type { ResultKinds } from "../../declarations/output-kinds.ts";
import { task } from "../../declarations/task.ts";
import { amountEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { isSellable, unitFields, wherePrivate } from "../../fields/units.ts";
import { requireActingAs, requireStatus } from "../../records/checks.ts";
import { type Found, participantName, resolvePreferred } from "../../records/names.ts";
import { unitSerial } from "../../records/unit-usage.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values, Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { formatDeadline, moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { submitWithDocument } from "../../shared/files/documents.ts";
import { requireFunds } from "../payments/payments.ts";
import { chooseArbiter } from "../trade/arbiters.ts";
import { describeContractTerms, nextContractTask, unitWarnings } from "./contract-page.ts";

/** With one period of funds, a contract would be suspended after every settlement. */
const PREFUNDED_PERIODS_DEFAULT = 3;

export type ContractParty = "provider" | "customer" | "arbiter";

/** Finds a contract by its id, an id prefix or its unit's serial number. An open contract comes first. */
export function resolveContract(client: TaskClient, text: string): Promise<Found<"ctrt", Contract>> {
  return resolvePreferred(client, contracts, text, (it) => it.until !== undefined);
}

type Statuses = readonly Contract["status"][];

const RUNNING: Statuses = ["ACTIVE", "SUSPENDED"];
export const SHOW_CONTRACT = { WRONG_STATUS: "trade.contract.show" };

/** Takes a contract in one of these statuses, in which the viewer is one of these parties. */
export function contractField(
  by: readonly ContractParty[],
  statuses: Statuses,
  fits: (contract: Contract, viewer: Viewer) => boolean = () => true,
) {
  return field
    .record(contracts, {
      hint: "The contract's id, or its unit's serial number",
      where: (it, viewer) =>
        statuses.includes(it.status) && by.some((party) => viewer.isMe(it.terms[party])) && fits(it, viewer),
    })
    .positional();
}

/** For a step whose amounts can be computed only in these statuses. */
export async function requireContractIn(
  client: TaskClient,
  id: Id<"ctrt">,
  statuses: Statuses,
): Promise<Contract> {
  const contract = await client.require(contracts, id);
  requireStatus(`contract ${shortId("ctrt", id)}`, contract.status, statuses, "Check its next step.");
  return contract;
}

/** Reports a message with the contract's new status, the right of use and the payouts. */
async function contractReport(client: TaskClient, id: Id<"ctrt">, message: string) {
  const contract = await client.require(contracts, id);
  const { status, terms } = contract;
  const right = status === "ACTIVE" ? await getIfReadable(client, rightsOfUse, terms.unit) : undefined;
  return { message, id, contract, usableUntil: right?.until, next: [nextContractTask(id, contract)] };
}

export function withContractStatus(message: string) {
  return ({ client, input }: { client: TaskClient; input: { contract: Id<"ctrt"> } }) =>
    contractReport(client, input.contract, message);
}

export function acceptedAccount({ account }: Contract): ContractAccount {
  if (account !== undefined) return account;
  throw new InputError("the contract has not started", "The customer must accept it first.", "WRONG_STATUS");
}

/** SC-1, SC-9: the meter's proven total, if the reading is recent enough for the ledger. */
export async function requireRecentTotal(
  client: TaskClient,
  terms: ContractTerms,
  notBefore?: Nanos,
): Promise<number | undefined> {
  if (terms.meter === undefined) return undefined;
  const reading = await withProvenState(client, (state) => contractReadingOf(state, terms));
  const oldest = client.now() - (await client.parameter("contractReadingAge"));
  if (reading !== undefined && reading.at >= oldest && reading.at >= (notBefore ?? oldest)) {
    return reading.total;
  }
  const serial = await unitSerial(client, terms.unit);
  throw new InputError(
    `${serial} needs a new reading${reading === undefined ? "" : `: its last one is from ${formatDeadline(reading.at)}`}`,
    "Submit a signed reading. If the device was replaced, a certifier must certify the totals.",
    "CONTRACT_READING_MISSING",
    { fix: suggest("service.meter.submit", idToText("unit", terms.unit)) },
  );
}

function amountField(label: string, hint: string) {
  return field.money(label, hint, { mayBeZero: true }).optional();
}

const PRICE_FIELDS = {
  meter: field
    .choice("Meter", "The meter that measures usage. Without one, the contract is a rental", METERS)
    .optional(),
  periodPrice: amountField("Price per period", "The fixed price of a period, including VAT"),
  usagePrice: amountField(
    "Price of usage",
    "The price of one unit of the meter, such as one hour, including VAT",
  ).onlyIf("meter", ...METERS),
  minimum: amountField(
    "Minimum per period",
    "The lowest charge for a period. The default is the price per period",
  ).onlyIf("meter", ...METERS),
  cap: amountField("Cap per period", "The highest charge for a period. Required with a meter").onlyIf(
    "meter",
    ...METERS,
  ),
  availabilityCredit: amountField("Availability credit", "The credit for a whole period of downtime"),
  deposit: amountField("Deposit", "Held from the customer until the unit is returned"),
  arbiterFee: amountField(
    "Arbiter's fee",
    "Held from both parties, and paid by the one that loses a dispute. The default is the network's minimum",
  ),
};

function pricesOf(input: Values<typeof PRICE_FIELDS>) {
  const zero = Amount.of(0);
  const { meter, usagePrice = zero, periodPrice = zero, minimum = periodPrice, cap = minimum } = input;
  const { availabilityCredit = zero, deposit = zero } = input;
  if (meter !== undefined && input.cap === undefined) {
    throw new InputError(
      "a metered contract needs a cap",
      "Give the highest charge for a period.",
      "CONTRACT_TERMS_INVALID",
    );
  }
  return { meter, usagePrice, periodPrice, minimum, cap, availabilityCredit, deposit };
}

async function warningNotes(client: TaskClient, unit: Id<"unit">): Promise<readonly string[]> {
  return (await unitWarnings(client, unit)).map((it) => `WARNING: ${it}`);
}

export const createContract = task({
  name: "trade.contract.create",
  operations: ["contract.offer"],
  title: "Offer a contract",
  summary: "Offer a customer the use of your unit, by the hour or as a rental",
  details: "You keep ownership, and cannot sell, pledge or scrap the unit until the contract ends.",
  examples: [
    "BIKE-1 --to cy --period-price 12 --period 1d --periods 7 --deposit 100 --as mia",
    "PUMP-1 --to cy --meter hours --usage-price 2 --minimum 10 --cap 40 --period 1d --periods 30 --deposit 200 --as mia",
  ],
  input: {
    ...unitFields({ where: wherePrivate((it, { isMe }) => isMe(it.owner) && isFreeForContract(it)) }),
    customer: field.participant("Customer", "Who may accept").flag("to"),
    period: field.duration("Period", "The length of a billing period"),
    periods: field.integer("Number of periods", undefined, 1, CONTRACT_PERIODS_MAX),
    currency: field.currency(),
    ...PRICE_FIELDS,
    arbiter: field
      .participant("Arbiter", "Rules on disputes. The default is the first independent arbiter", "arbiter")
      .optional(),
    validFor: field.deadline("Valid for", "How long the customer has to accept").default("7d").flag("valid"),
    document: field
      .file("Document", "The written contract, which is stored for the customer and the arbiter")
      .optional(),
  },
  async execute(client, input, run) {
    const { unit, customer, currency, period, periods, validFor } = input;
    const { receipt } = await submitWithDocument(client, run, input.document, async (digest) => {
      const provider = await client.me();
      const arbiter = input.arbiter ?? (await chooseArbiter(client, [provider, customer]));
      const document = input.document === undefined ? ZERO_DIGEST : digest;
      const fields = {
        unit,
        customer,
        currency,
        period,
        periods,
        arbiter,
        termsDigest: document,
        arbiterFee: input.arbiterFee ?? Amount.of(await client.parameter("arbiterFeeMin")),
        ...pricesOf(input),
      };

      await client.confirm({
        title: `Offer ${await participantName(client, customer)} the use of ${await unitSerial(client, unit)}`,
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
    return { contract: receipt.event("contract.offered").contract };
  },
  report: ({ client, result }) => contractReport(client, result.contract, "Offered the contract."),
  output: (out) => contractOutput(out),
});

export function isFreeForContract(unit: Unit): boolean {
  return isSellable(unit) && unit.offer === undefined;
}

export const cancelContract = task({
  name: "trade.contract.cancel",
  operations: ["contract.cancel"],
  title: "Cancel the offer",
  summary: "Cancel a contract that you have offered",
  examples: ["BIKE-1 --as mia"],
  input: { contract: contractField(["provider"], ["OFFERED"]) },
  execute: (_, input, run) => run.submitOnly(() => op("contract.cancel", input)),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Cancelled the offer."),
  output: (out) => contractOutput(out),
});

export const rejectContract = task({
  name: "trade.contract.reject",
  operations: ["contract.cancel"],
  title: "Reject the offer",
  summary: "Reject a contract that is offered to you",
  examples: ["BIKE-1 --as cy"],
  input: { contract: contractField(["customer"], ["OFFERED"]) },
  inbox: ["contract.accept"],
  execute: (_, input, run) => run.submitOnly(() => op("contract.cancel", input)),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Rejected the offer."),
  output: (out) => contractOutput(out),
});

function defaultFunds(terms: ContractTerms, account: ContractAccount | undefined): Amount {
  if (account === undefined) return Amount.of(terms.cap * Math.min(PREFUNDED_PERIODS_DEFAULT, terms.periods));
  return fundsNeeded(terms, account, Math.min(PREFUNDED_PERIODS_DEFAULT, account.periods - account.settled));
}

const FUNDS_HINT = "The default covers up to three periods at the cap";

export const acceptContract = task({
  name: "trade.contract.accept",
  operations: ["contract.accept"],
  title: "Accept the contract",
  summary: "Accept a contract, pay its deposit and take custody of the unit",
  examples: ["BIKE-1 --funds 24 --as cy"],
  input: {
    contract: contractField(["customer"], ["OFFERED"]),
    amount: amountField("Funds", `The amount to prefund. ${FUNDS_HINT}`).flag("funds"),
  },
  inbox: ["contract.accept"],
  initial: {
    from: "contract",
    async read(client, id) {
      const { terms } = await requireContractIn(client, id, ["OFFERED"]);
      return { amount: await amountEntry(client, defaultFunds(terms, undefined), terms.currency) };
    },
  },
  execute: (client, { contract, ...input }, run) =>
    run.submitOnly(async () => {
      const { terms } = await requireContractIn(client, contract, ["OFFERED"]);
      const { currency, cap, deposit, arbiterFee } = terms;
      const funds = input.amount ?? defaultFunds(terms, undefined);
      if (funds < cap) {
        throw new InputError(
          "the funds do not cover the first period",
          `Prefund at least the cap of ${await client.money(cap, currency)}.`,
          "CONTRACT_UNDERFUNDED",
        );
      }

      const reading = await requireRecentTotal(client, terms);
      const total = funds + deposit + arbiterFee;
      await requireFunds(client, total, currency);

      const start =
        reading === undefined ? [] : [`Billing starts at ${reading} ${terms.meter}. Check the unit's meter.`];
      await client.confirm({
        terms: termsDigest(contract, reading),
        title: `Use ${await unitSerial(client, terms.unit)} from ${await participantName(client, terms.provider)}`,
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
    }),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("The contract has started."),
  output: (out) => contractOutput(out),
});

export const fundContract = task({
  name: "trade.contract.fund",
  operations: ["contract.fund"],
  title: "Add funds",
  summary: "Add funds, which extends the right of use",
  examples: ["BIKE-1 --amount 36 --as cy"],
  input: {
    contract: contractField(["customer"], RUNNING),
    amount: field.money("Funds", `The amount to add. ${FUNDS_HINT}`).optional(),
  },
  inbox: ["contract.fund"],
  initial: {
    from: "contract",
    async read(client, id) {
      const { terms, account } = await requireContractIn(client, id, RUNNING);
      const funds = defaultFunds(terms, account);
      return funds === 0 ? {} : { amount: await amountEntry(client, funds, terms.currency) };
    },
  },
  execute: (client, { contract, ...input }, run) =>
    run.submitOnly(async () => {
      const { terms, account } = await requireContractIn(client, contract, RUNNING);
      const amount = input.amount ?? defaultFunds(terms, account);
      if (amount === 0) {
        throw new InputError(
          "there is nothing to add",
          "The next periods are covered. To add more, name an amount.",
        );
      }
      await client.confirm({
        title: `Add funds to the contract for ${await unitSerial(client, terms.unit)}`,
        lines: [await moneyLine(client, "You put in escrow", amount, terms.currency)],
        notes: ["Unused funds return to you only when the contract is closed."],
      });
      return op("contract.fund", { contract, amount });
    }),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Added the funds."),
  output: (out) => contractOutput(out),
});

export const reportOutage = task({
  name: "trade.contract.outage",
  operations: ["contract.reportOutage"],
  title: "Report an outage",
  summary: "Report that the unit cannot be used, to earn the availability credit",
  examples: ["BIKE-1 --as cy"],
  input: { contract: contractField(["customer"], ["ACTIVE"], (it) => it.account?.outageSince === undefined) },
  execute: (_, input, run) => run.submitOnly(() => op("contract.reportOutage", input)),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Reported the outage."),
  output: (out) => contractOutput(out),
});

export const endOutage = task({
  name: "trade.contract.restore",
  operations: ["contract.restore"],
  title: "End the outage",
  summary: "Report that an outage is over",
  details: "A provider that has custody of the unit must hand it back first.",
  examples: ["BIKE-1 --as mia"],
  input: {
    contract: contractField(["provider", "customer"], RUNNING, (it) => it.account?.outageSince !== undefined),
  },
  inbox: ["contract.restore"],
  execute: (_, input, run) => run.submitOnly(() => op("contract.restore", input)),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("The outage is over."),
  output: (out) => contractOutput(out),
});

/** SC-8: `isFinal` is false if the other party still has to agree. */
export const terminateContract = task({
  name: "trade.contract.terminate",
  operations: ["contract.terminate"],
  title: "End early",
  summary: "End a contract early, with the current period",
  details:
    "Both parties must ask for this in the same period. The provider can do it alone while the contract is suspended, and the customer once an outage has lasted a whole period.",
  examples: ["BIKE-1 --as cy"],
  input: {
    contract: contractField(
      ["provider", "customer"],
      RUNNING,
      ({ account }, { isMe }) =>
        account !== undefined && account.settled + 1 < account.periods && !isMe(account.terminationBy),
    ),
  },
  inbox: ["contract.terminate"],
  async execute(client, { contract: id }, run) {
    const { events } = await run.submitOnly(async () => {
      const contract = await requireContractIn(client, id, RUNNING);
      const isFinal = terminatesAtOnce(contract, await client.me(), client.now());
      await client.confirm({
        title: `End the contract for ${await unitSerial(client, contract.terms.unit)} with the current period`,
        lines: [],
        notes: [
          isFinal ? "This cannot be undone." : "The other party must agree before the current period ends.",
          "A lock that is offline accepts earlier right-of-use files until they expire.",
        ],
      });
      return op("contract.terminate", { contract: id });
    });
    return { isFinal: events.some((it) => it["endsAt"] !== undefined) };
  },
  fixes: SHOW_CONTRACT,
  report: ({ client, input, result }) =>
    contractReport(
      client,
      input.contract,
      result.isFinal
        ? "The contract ends with the current period."
        : "Asked the other party to end the contract.",
    ),
  output: (out) => contractOutput(out),
});

/** N-330: a file that `verifyRightOfUse` accepts. With the lock's challenge, it is signed by the customer's key. */
export async function exportRightOfUse(
  client: TaskClient,
  { contract: id, challenge }: { readonly contract: Id<"ctrt">; readonly challenge?: string | undefined },
): Promise<{ readonly file: Json; readonly right: VerifiedRight }> {
  const { terms, status } = await client.require(contracts, id);
  const { unit, customer: holder } = terms;
  const fix = status === "SUSPENDED" ? suggest("trade.contract.fund", idToText("ctrt", id)) : undefined;
  requireStatus(`contract ${shortId("ctrt", id)}`, status, ["ACTIVE"], "It grants no right of use.", fix);

  if (challenge !== undefined) await requireActingAs(client, [holder], "answer a lock's challenge");
  const answer = challenge === undefined ? undefined : { challenge, holder, signer: await client.signer() };

  // N-150: the node must not replay an older right.
  const minHeight = (await client.light.readHead()).header.height;
  const file = await fetchRightOfUse(client.api, client.chainId, unit, answer);
  const check = { unit, now: client.now(), challenge, minHeight };
  return { file, right: verifyRightOfUse(client.options.trusted, file, check, client.options.crypto) };
}

export function contractOutput<T extends { readonly report: Awaited<ReturnType<typeof contractReport>> }>(
  out: ResultKinds<T>,
) {
  const money = out.optional.moneyIn((it) => it.report.contract.terms.currency);
  return {
    contract: out.id("Contract", "ctrt", (it) => it.report.id),
    status: out.text("Status", (it) => it.report.contract.status),
    usableUntil: out.optional.time("Usable until", (it) => it.report.usableUntil),
    toProvider: money("To provider", (it) => it.report.contract.outcome?.toProvider),
    refunded: money("Refunded", (it) => it.report.contract.outcome?.refunded),
    currency: out.currency((it) => it.report.contract.terms.currency),
  };
}
