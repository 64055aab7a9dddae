/** Returning the unit of a service contract, and disputes about its deposit. */

import { InputError, op } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import { Amount, type Digest } from "@touchmark/core";
import { awardLimit, type Contract, contracts, periodEnd } from "@touchmark/state";
import { storeDocuments, textFile } from "../files/order-documents.ts";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import type { BuildStep } from "../runtime/run.ts";
import { moneyLine } from "../runtime/summary.ts";
import {
  acceptedAccount,
  type ContractInput,
  requireContractFor,
  requireRecentTotal,
  serialOf,
} from "./contracts.ts";

export async function returnContractUnit(
  client: WorkflowClient,
  { contract: id }: ContractInput,
): Promise<void> {
  await client.submit("contract.return", { contract: id }, async () => {
    const contract = await requireContractFor(client, id, "return the unit", ["customer"], ["ENDED"]);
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
      title: `Return ${await serialOf(client, terms.unit)} to ${await participantName(client, terms.provider)}`,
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
  });
}

/** SC-11: what closing the contract pays to each party from the customer's escrow. */
async function closingLines(client: WorkflowClient, contract: Contract, award: number, fee: number) {
  const { currency, deposit, arbiterFee, provider, customer } = contract.terms;
  const { funds, arrears, overpaid } = acceptedAccount(contract);
  const held = funds + deposit + arbiterFee - fee;
  const paid = Math.min(held, Math.max(0, arrears + award - overpaid));
  return [
    await moneyLine(client, `To ${await participantName(client, provider)}`, paid, currency),
    await moneyLine(client, `Back to ${await participantName(client, customer)}`, held - paid, currency),
  ];
}

export async function acceptContractReturn(
  client: WorkflowClient,
  { contract: id }: ContractInput,
): Promise<void> {
  await client.submit("contract.acceptReturn", { contract: id }, async () => {
    const contract = await requireContractFor(
      client,
      id,
      "accept the return",
      ["provider"],
      ["RETURNED", "DISPUTED"],
    );
    if (acceptedAccount(contract).returnedAt === undefined)
      throw new InputError(
        "the customer has not returned the unit with a final reading",
        "The arbiter decides on the deposit.",
        "WRONG_STATUS",
      );
    await client.confirm({
      title: `Accept the return of ${await serialOf(client, contract.terms.unit)}`,
      lines: await closingLines(client, contract, 0, 0),
      notes: ["Check the unit and its meter first. You cannot claim the deposit afterwards."],
    });
    return op("contract.acceptReturn", { contract: id });
  });
}

interface ReasonInput extends ContractInput {
  /** Stored encrypted, for the provider, the customer and the arbiter. */
  readonly reason: string;
}

/** Records the digest before the upload, so that a slow upload cannot miss the deadline. */
function submitWithReason(
  client: WorkflowClient,
  name: string,
  input: ReasonInput,
  build: (digest: Digest) => ReturnType<BuildStep>,
): Promise<void> {
  return client.run(name, input, async (run) => {
    const file = await textFile(run, input.reason);
    await run.submit(name, () => build(file.digest));
    const { provider, customer, arbiter } = (await client.require(contracts, input.contract)).terms;
    await storeDocuments(client, run, [file], [provider, customer, arbiter]);
  });
}

export function disputeContract(client: WorkflowClient, input: ReasonInput): Promise<void> {
  const { contract: id } = input;
  return submitWithReason(client, "contract.dispute", input, async (digest) => {
    const isReturned = (await client.require(contracts, id)).status === "RETURNED";
    const by = isReturned ? "provider" : "customer";
    const { terms } = await requireContractFor(client, id, "open a dispute now", [by], ["ENDED", "RETURNED"]);
    const term = durationInWords(await client.parameter("rulingTerm"));
    await client.confirm({
      title: `Dispute the contract for ${await serialOf(client, terms.unit)}`,
      lines: [await moneyLine(client, "The arbiter's fee, if you lose", terms.arbiterFee, terms.currency)],
      notes: [
        `${await participantName(client, terms.arbiter)} has ${term} to rule.`,
        `Without a ruling, the deposit goes to the ${isReturned ? "customer" : "provider"}.`,
      ],
    });
    return op("contract.dispute", { contract: id, digest });
  });
}

export interface ContractRulingInput extends ReasonInput {
  /** The other party pays the arbiter's fee. */
  readonly winner: "provider" | "customer";
  /** What the provider receives besides arrears. The default is the limit if it wins, and otherwise nothing. */
  readonly award?: Amount | undefined;
  /** Whether the provider has the unit back. The default is whether the customer has declared the return. */
  readonly isReturned?: boolean | undefined;
}

export function ruleOnContract(client: WorkflowClient, input: ContractRulingInput): Promise<void> {
  const { contract: id, winner } = input;
  return submitWithReason(client, "contract.rule", input, async (digest) => {
    const contract = await requireContractFor(client, id, "rule on this contract", ["arbiter"], ["DISPUTED"]);
    const { terms } = contract;
    const limit = awardLimit(contract);
    const { award = winner === "provider" ? limit : Amount.of(0) } = input;
    const { isReturned = acceptedAccount(contract).returnedAt !== undefined } = input;
    if (award > limit)
      throw new InputError(
        `the award is above the limit of ${await client.money(limit, terms.currency)}`,
        "The limit is the deposit, plus the cap for periods without readings.",
        "AWARD_TOO_HIGH",
      );
    const feeFrom = winner === "provider" ? "customer" : "provider";
    await client.confirm({
      title: `Rule for the ${winner} of ${await serialOf(client, terms.unit)}`,
      lines: [
        ...(await closingLines(client, contract, award, feeFrom === "customer" ? terms.arbiterFee : 0)),
        await moneyLine(client, `Your fee, from the ${feeFrom}`, terms.arbiterFee, terms.currency),
      ],
      notes: [isReturned ? "Custody passes to the provider." : "Custody stays where it is."],
    });
    return op("contract.rule", { contract: id, award, feeFrom, isReturned, digest });
  });
}
