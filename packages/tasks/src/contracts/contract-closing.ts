/** Returning the unit of a service contract, and disputes about its deposit. */

import { op } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import { Amount, type Digest, type Id } from "@touchmark/core";
import { awardLimit, type Contract, contracts, periodEnd } from "@touchmark/state/contracts";
import { field } from "../fields/field.ts";
import { storeDocuments, textFile } from "../files/order-documents.ts";
import { task } from "../reads/task.ts";
import { participantName } from "../records/names.ts";
import { unitSerial } from "../records/unit-usage.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { BuildStep, Run } from "../runtime/run.ts";
import { moneyLine } from "../runtime/summary.ts";
import {
  acceptedAccount,
  type ContractParty,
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
      await client.confirm({
        title: `Return ${await unitSerial(client, terms.unit)} to ${await participantName(client, terms.provider)}`,
        lines: [
          ...(total === undefined ? [] : [{ label: "Final reading", value: `${total} ${terms.meter}` }]),
          ...(arrears === 0
            ? []
            : [
                await moneyLine(client, "Your deposit", terms.deposit, terms.currency),
                await moneyLine(client, "Arrears so far", arrears, terms.currency),
              ]),
        ],
        notes: [`${refund} unless the provider opens a dispute within ${term}.`],
      });
      return op("contract.return", { contract: id });
    }),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Declared the return."),
  output: (out) => contractOutput(out),
});

/** SC-11: what closing the contract pays to each party from the customer's escrow. */
async function closingLines(client: TaskClient, contract: Contract, award: number, fee: number) {
  const { currency, deposit, arbiterFee, provider, customer } = contract.terms;
  const { funds, arrears, overpaid } = acceptedAccount(contract);
  const held = funds + deposit + arbiterFee - fee;
  const paid = Math.min(held, Math.max(0, arrears + award - overpaid));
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
    contract: contractField(
      ["provider"],
      ["RETURNED", "DISPUTED"],
      (it) => it.account?.returnedAt !== undefined,
    ),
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

function disputant({ status }: Contract): ContractParty {
  return status === "RETURNED" ? "provider" : "customer";
}

export const disputeContract = task({
  name: "dispute.create.contract",
  localReason: "severalSteps",
  operations: ["contract.dispute"],
  title: "Open a dispute",
  summary: "Ask the arbiter to decide on the deposit",
  details: "The customer can dispute before the return, and the provider after it.",
  examples: ['BIKE-1 --reason "The frame is cracked" --as mia'],
  input: {
    contract: contractField(["provider", "customer"], ["ENDED", "RETURNED"], (it, { isMe }) =>
      isMe(it.terms[disputant(it)]),
    ),
    reason: REASON,
  },
  inbox: ["contract.close"],
  execute: (client, input, run) =>
    submitWithReason(client, run, input, async (digest) => {
      const { contract: id } = input;
      const contract = await client.require(contracts, id);
      const { terms } = contract;
      const term = durationInWords(await client.parameter("rulingTerm"));
      await client.confirm({
        title: `Dispute the contract for ${await unitSerial(client, terms.unit)}`,
        lines: [await moneyLine(client, "The arbiter's fee, if you lose", terms.arbiterFee, terms.currency)],
        notes: [
          `${await participantName(client, terms.arbiter)} has ${term} to rule.`,
          `Without a ruling, the deposit goes to the ${disputant(contract) === "provider" ? "customer" : "provider"}.`,
        ],
      });
      return op("contract.dispute", { contract: id, digest });
    }),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Opened a dispute."),
  output: (out) => contractOutput(out),
});

export const ruleOnContract = task({
  name: "dispute.rule.contract",
  localReason: "severalSteps",
  operations: ["contract.rule"],
  audience: ["arbiter"],
  title: "Rule on the dispute",
  summary: "Rule on a disputed contract and close it",
  examples: ['BIKE-1 --winner provider --award 60 --reason "Cost of repair" --as arbiter'],
  input: {
    contract: contractField(["arbiter"], ["DISPUTED"]),
    winner: field.choice("Winner", "The other party pays your fee", ["provider", "customer"]),
    award: field
      .money(
        "Award to the provider",
        "By default, a provider that wins gets the deposit, and the cap for periods without readings",
        { mayBeZero: true },
      )
      .optional(),
    custody: field
      .choice("Custody", "By default, it passes to the provider if the return was declared", [
        "provider",
        "unchanged",
      ])
      .optional(),
    reason: REASON,
  },
  inbox: ["contract.rule"],
  execute: (client, input, run) =>
    submitWithReason(client, run, input, async (digest) => {
      const { contract: id, winner, custody } = input;
      const contract = await requireContractIn(client, id, ["DISPUTED"]);
      const { terms } = contract;
      const { award = winner === "provider" ? awardLimit(contract) : Amount.of(0) } = input;
      const isReturned =
        custody === undefined ? acceptedAccount(contract).returnedAt !== undefined : custody === "provider";
      const feeFrom = winner === "provider" ? "customer" : "provider";
      await client.confirm({
        title: `Rule for the ${winner} of ${await unitSerial(client, terms.unit)}`,
        lines: [
          ...(await closingLines(client, contract, award, feeFrom === "customer" ? terms.arbiterFee : 0)),
          await moneyLine(client, `Your fee, from the ${feeFrom}`, terms.arbiterFee, terms.currency),
        ],
        notes: [isReturned ? "Custody passes to the provider." : "Custody stays where it is."],
      });
      return op("contract.rule", { contract: id, award, feeFrom, isReturned, digest });
    }),
  fixes: SHOW_CONTRACT,
  report: withContractStatus("Your ruling closed the contract."),
  output: (out) => contractOutput(out),
});
