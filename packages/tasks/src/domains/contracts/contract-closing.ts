/** Returning the unit of a service contract, and disputes. */

import { contractOutcomeWithoutRuling } from "@touchmark/api/contracts";
import { InputError, op } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import { Amount, type Digest, equalBytes, type Id } from "@touchmark/core";
import {
  awardLimit,
  type Contract,
  canAcceptReturn,
  contracts,
  disputants,
  divideCharges,
  hasOpenDispute,
  isContractRunning,
  periodEnd,
  unreadReserve,
} from "@touchmark/state/contracts";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import { unitSerial } from "../../records/unit-usage.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { BuildStep, Run } from "../../runtime/run.ts";
import { moneyLine } from "../../runtime/summary.ts";
import { storeDocuments, textFile } from "../../shared/files/order-documents.ts";
import {
  acceptedAccount,
  contractField,
  contractOutput,
  requireContractIn,
  requireRecentTotal,
  SHOW_CONTRACT,
  withContractStatus,
} from "./contracts.ts";

export const returnContractUnit = task({
  name: "trade.contract.return",
  operations: ["contract.return"],
  title: "Return the unit",
  summary: "Declare that you have returned the unit after the term",
  details: "A metered contract needs a final reading from after the term first.",
  examples: ["BIKE-1 --as cy"],
  input: { contract: contractField(["customer"], ["ENDED"]) },
  inbox: ["contract.return"],
  execute: (client, { contract: id }, run) =>
    run.submitOnly(async () => {
      const contract = await requireContractIn(client, id, ["ENDED"]);
      const { terms } = contract;
      const account = acceptedAccount(contract);
      const total = await requireRecentTotal(client, terms, periodEnd(terms, account, account.periods));

      const term = durationInWords(await client.parameter("contractReturnTerm"));
      const arrears = Math.max(0, account.arrears - account.overpaid);
      const refund =
        arrears === 0
          ? "Your deposit and unused funds return"
          : "The arrears are taken from your funds and deposit. Anything that is left returns";

      const unit = await unitSerial(client, terms.unit);
      const provider = await participantName(client, terms.provider);
      const lines = total === undefined ? [] : [{ label: "Final reading", value: `${total} ${terms.meter}` }];
      if (arrears !== 0) {
        lines.push(await moneyLine(client, "Your deposit", terms.deposit, terms.currency));
        lines.push(await moneyLine(client, "Arrears so far", arrears, terms.currency));
      }
      await client.confirm({
        title: `Return ${unit} to ${provider}`,
        lines,
        notes: [
          `${refund} unless the provider opens a dispute within ${term}.`,
          "You cannot dispute the charges after the return.",
        ],
      });

      return op("contract.return", { contract: id, reading: total });
    }),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Declared the return."),
  output: (out) => contractOutput(out),
});

/** SC-11: what closing the contract pays to each party from the customer's escrow. */
async function closingLines(client: TaskClient, contract: Contract, award: number, waiver: number) {
  const { currency, deposit, provider, customer } = contract.terms;
  const account = acceptedAccount(contract);
  const { funds, arrears, overpaid } = account;
  const { cancelledArrears, toProvider } = divideCharges(account, waiver);
  const owed = Math.max(0, arrears - cancelledArrears + award - overpaid);
  const held = funds + deposit + account.held;
  const paid = toProvider + Math.min(funds + deposit, owed);
  return [
    await moneyLine(client, `To ${await participantName(client, provider)}`, paid, currency),
    await moneyLine(client, `Back to ${await participantName(client, customer)}`, held - paid, currency),
  ];
}

export const closeContract = task({
  name: "trade.contract.close",
  operations: ["contract.acceptReturn"],
  title: "Accept the return",
  summary: "Accept the returned unit and release the deposit",
  examples: ["BIKE-1 --as mia"],
  input: {
    contract: contractField(["provider"], ["RETURNED", "DISPUTED"], canAcceptReturn),
  },
  inbox: ["contract.close"],
  execute: (client, { contract: id }, run) =>
    run.submitOnly(async () => {
      const contract = await client.require(contracts, id);
      await client.confirm({
        title: `Accept the return of ${await unitSerial(client, contract.terms.unit)}`,
        lines: await closingLines(client, contract, 0, 0),
        notes: ["Check the unit and its meter first. You cannot claim the deposit afterwards."],
      });
      return op("contract.acceptReturn", { contract: id });
    }),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Closed the contract."),
  output: (out) => contractOutput(out),
});

const REASON = field.text("Reason", "Stored encrypted, for the provider, the customer and the arbiter", {
  isLong: true,
});

/** Records the digest before the upload, so that a slow upload cannot miss the deadline. */
async function submitWithReason(
  client: TaskClient,
  run: Run,
  input: { readonly contract: Id<"ctrt">; readonly reason: string },
  build: (digest: Digest) => ReturnType<BuildStep>,
): Promise<void> {
  const file = await textFile(run, input.reason);
  await run.submit("with reason", () => build(file.digest));
  const { provider, customer, arbiter } = (await client.require(contracts, input.contract)).terms;
  await storeDocuments(client, run, [file], [provider, customer, arbiter]);
}

const OTHER_SIDE = { provider: "customer", customer: "provider" } as const;
const DISPUTABLE = ["ACTIVE", "SUSPENDED", "ENDED", "RETURNED"] as const;

function disputeNotes(contract: Contract): readonly string[] {
  const isFinal = !isContractRunning(contract);
  const withoutRuling = `Without a ruling, ${contractOutcomeWithoutRuling(contract, isFinal)}.`;
  if (isFinal) return [withoutRuling];

  return [
    "The contract continues, and needs funds as before. Its charges stay in escrow until the dispute ends.",
    "The arbiter can refund those charges, cancel arrears and end the term. Earlier payments are final.",
    withoutRuling,
  ];
}

export const disputeContract = task({
  name: "dispute.create.contract",
  localReason: "severalSteps",
  operations: ["contract.dispute"],
  title: "Open a dispute",
  summary: "Ask the arbiter to decide on the charges, the term or the deposit",
  details:
    "Either side can dispute during the term. Afterwards, the customer can dispute before the return, and the provider after it.",
  examples: ['BIKE-1 --reason "The frame is cracked" --as mia'],
  input: {
    contract: contractField(["provider", "customer"], DISPUTABLE, (it, { isMe }) =>
      disputants(it).some((side) => isMe(it.terms[side])),
    ),
    reason: REASON,
  },
  inbox: ["contract.close"],
  execute: (client, input, run) =>
    submitWithReason(client, run, input, async (digest) => {
      const { contract: id } = input;
      const contract = await client.require(contracts, id);
      const { terms, fees } = contract;

      const term = durationInWords(await client.parameter("rulingTerm"));
      const side = equalBytes(await client.me(), terms.provider) ? "provider" : "customer";
      const label = `The arbiter's fee, ${fees[side] === undefined ? "which you prepay now" : "already prepaid"}`;
      await client.confirm({
        title: `Dispute the contract for ${await unitSerial(client, terms.unit)}`,
        lines: [await moneyLine(client, label, terms.arbiterFee, terms.currency)],
        notes: [
          `${await participantName(client, terms.arbiter)} has ${term} to rule, and then a backup arbiter has as long.`,
          "You pay the fee for a ruling only if you lose.",
          ...disputeNotes(contract),
        ],
      });
      return op("contract.dispute", { contract: id, digest });
    }),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Opened a dispute."),
  output: (out) => contractOutput(out),
});

/** SC-13: the most that a ruling can waive. Ending the term bills the current period and any late usage. */
function chargesInDispute(contract: Contract, endsTerm: boolean): number {
  const account = acceptedAccount(contract);
  const unbilled = endsTerm ? contract.terms.cap + unreadReserve(contract.terms, account) : 0;
  return account.held + account.arrears + unbilled;
}

/** What a ruling does if it does not close the contract. */
async function chargeLines(client: TaskClient, contract: Contract, waiver: number, endsTerm: boolean) {
  const line = (label: string, amount: number) => moneyLine(client, label, amount, contract.terms.currency);
  if (endsTerm) {
    return [
      await line("Charges in dispute with the current period, at most", chargesInDispute(contract, true)),
      await line("The customer does not pay, at most", waiver),
    ];
  }
  const { cancelledArrears, refunded, toProvider } = divideCharges(acceptedAccount(contract), waiver);
  return [
    await line("Arrears cancelled", cancelledArrears),
    await line("Held charges back to the customer", refunded),
    await line("Held charges to the provider", toProvider),
  ];
}

export const ruleOnContract = task({
  name: "dispute.rule.contract",
  localReason: "severalSteps",
  operations: ["contract.rule"],
  audience: ["arbiter"],
  title: "Rule on the dispute",
  summary: "Rule on the charges, the term or the deposit of a contract",
  details:
    "A ruling on the deposit closes the contract. Any other ruling lets it continue, or ends its term.",
  examples: [
    'BIKE-1 --winner provider --award 60 --reason "Cost of repair" --as arbiter',
    'BIKE-1 --winner customer --waive 24 --end-term --reason "The bike never worked" --as arbiter',
  ],
  input: {
    contract: contractField(["arbiter"], [...DISPUTABLE, "DISPUTED"], hasOpenDispute),
    winner: field.choice("Winner", "The other party pays your fee", ["provider", "customer"]),
    waive: field
      .money("Charges to waive", "Cancels arrears first, and then refunds held charges", { mayBeZero: true })
      .optional(),
    endTerm: field.flag("End the term now", "The current period is billed at once, and you can waive it too"),
    award: field
      .money(
        "Award to the provider",
        "Only after the term. By default, a provider that wins gets the deposit, and the cap for periods without readings",
        { mayBeZero: true },
      )
      .optional(),
    custody: field
      .choice(
        "Custody",
        "Only after the term. By default, it passes to the provider if the return was declared",
        ["provider", "unchanged"],
      )
      .optional(),
    reason: REASON,
  },
  inbox: ["contract.rule"],
  execute: (client, input, run) =>
    submitWithReason(client, run, input, async (digest) => {
      const { contract: id, winner, custody } = input;
      const contract = await client.require(contracts, id);
      const { terms } = contract;

      const endsTerm = input.endTerm && isContractRunning(contract);
      const charges = chargesInDispute(contract, endsTerm);
      if (winner === "customer" && charges > 0 && input.waive === undefined) {
        throw new InputError(
          `up to ${await client.money(charges, terms.currency)} of charges are in dispute`,
          "Give the amount to waive, which may be zero.",
        );
      }

      const { waive: waiver = Amount.of(0) } = input;
      const isClosing = contract.status === "DISPUTED";
      const defaultAward = winner === "provider" ? awardLimit(contract) : Amount.of(0);
      const award = input.award ?? (isClosing ? defaultAward : undefined);
      const isReturned =
        custody === undefined ? acceptedAccount(contract).returnedAt !== undefined : custody === "provider";
      const feeFrom = OTHER_SIDE[winner];

      const title = `Rule for the ${winner} of ${await unitSerial(client, terms.unit)}`;
      const outcomeLines = isClosing
        ? await closingLines(client, contract, award ?? 0, waiver)
        : await chargeLines(client, contract, waiver, endsTerm);
      const fee = contract.fees[feeFrom] ? terms.arbiterFee : 0;
      const feeLine = await moneyLine(client, `Your fee, from the ${feeFrom}`, fee, terms.currency);
      const closingNote = isReturned ? "Custody passes to the provider." : "Custody stays where it is.";
      const termNote = endsTerm
        ? "The term ends now, and the customer must return the unit."
        : "The contract continues.";
      await client.confirm({
        title,
        lines: [...outcomeLines, feeLine],
        notes: [isClosing ? closingNote : termNote],
      });

      return op("contract.rule", { contract: id, waiver, endsTerm, award, isReturned, feeFrom, digest });
    }),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Your ruling ended the dispute."),
  output: (out) => contractOutput(out),
});
