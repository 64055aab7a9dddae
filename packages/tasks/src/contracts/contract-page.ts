/** A service contract, its statements and its next step, from proven records. */

import { type ContractStep, contractDisputeDefault, nextContractStep } from "@touchmark/api/contracts";
import type { Suggestion } from "@touchmark/client";
import { FAULT_TEXT, isUnrepaired, unlessRestricted, verifyAuthenticity } from "@touchmark/client/light";
import { durationInWords, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, type Nanos, ZERO_DIGEST } from "@touchmark/core";
import { fileDigests, publicUnits } from "@touchmark/state";
import {
  type Contract,
  type ContractAccount,
  type ContractOutcome,
  type ContractStatement,
  type ContractTerms,
  contractReadingOf,
  contractStatements,
  contracts,
  periodEnd,
  rightsOfUse,
  spreadUsage,
  unreadReserve,
} from "@touchmark/state/contracts";
import { readerOf } from "../reads/read-fields.ts";
import type { ListedDocument } from "../records/listed-documents.ts";
import { participantName } from "../records/names.ts";
import { namedUnits } from "../records/production-names.ts";
import { readUnitUsage } from "../records/unit-usage.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { suggest } from "../runtime/task.ts";

/** Each statement needs a proof. */
export const STATEMENTS_PAGE = 24;

export const CLOSING_TEXTS: Readonly<Record<ContractOutcome["reason"], string>> = {
  accepted: "The provider accepted the return.",
  unanswered: "The provider did not dispute the return in time.",
  ruled: "The arbiter ruled.",
  undecided: "The arbiter did not rule in time.",
  refunded: "A fault in the ledger blocked the contract, and the validators voted to refund it.",
};

/** One sentence for each term that affects who gets the money. */
export async function describeContractTerms(
  client: TaskClient,
  terms: ContractTerms,
): Promise<readonly string[]> {
  const { meter, usagePrice, periodPrice, minimum, cap, availabilityCredit, deposit, periods } = terms;
  const money = (amount: number) => client.money(amount, terms.currency);
  const fixed = periodPrice === 0 ? "" : `${await money(periodPrice)} plus `;
  const fee = terms.arbiterFee === 0 ? "" : ` The losing party pays ${await money(terms.arbiterFee)}.`;
  const sentences = [
    `The term is ${periods} × ${durationInWords(terms.period)}.`,
    meter === undefined
      ? `Each period costs ${await money(minimum)}.`
      : `Each period costs ${fixed}${await money(usagePrice)} per ${meter.slice(0, -1)}, at least ${await money(minimum)} and at most ${await money(cap)}.`,
    meter !== undefined && "A period without readings costs the minimum until its usage is reported.",
    availabilityCredit > 0 && `Downtime is credited at ${await money(availabilityCredit)} per period.`,
    deposit > 0 && `The deposit of ${await money(deposit)} returns after the unit does.`,
    `Either side can dispute during the term. Disputes go to ${await participantName(client, terms.arbiter)}.${fee}`,
    !equalBytes(terms.termsDigest, ZERO_DIGEST) && "A contract document also applies.",
  ];
  return sentences.filter((it) => it !== false);
}

/** The proven faults and open recalls of a unit and its parts. The ledger allows a contract despite them. */
export async function unitWarnings(client: TaskClient, id: Id<"unit">): Promise<readonly string[]> {
  const unit = await client.require(namedUnits, id);
  const [usage, { recalls, reasons }] = await Promise.all([
    unlessRestricted(unit, readUnitUsage(client, id)),
    verifyAuthenticity(client.light, { unit: id }),
  ]);
  const recalled = recalls.filter(isUnrepaired).map((it) => {
    const subject = it.isInPart ? `A part of ${unit.serial}` : unit.serial;
    return `${subject} is recalled: ${it.record.reason}`;
  });
  return [
    ...(usage
      ? []
      : [`The passport of ${unit.serial} is restricted. Ask its owner whether it is serviceable.`]),
    ...reasons
      .filter((it) => it.result === "blocked material" || it.result === "quality warning")
      .map((it) => it.message),
    ...(usage?.faults ?? []).map(
      (it) => `${unit.serial} is not serviceable: ${FAULT_TEXT[it].toLowerCase()}.`,
    ),
    ...recalled,
    ...(reasons.some((it) => it.code === "NOT_PROVEN")
      ? [`The node did not prove whether ${unit.serial} is recalled. Check it with another node.`]
      : []),
  ];
}

/** The task that the contract waits for, or the command that shows it. */
export function nextContractTask(id: Id<"ctrt">, contract: Contract): Suggestion {
  const action = nextContractStep(contract)?.action ?? "show";
  const name = action === "rule" ? "dispute.rule.contract" : `trade.contract.${action}`;
  return suggest(name, idToText("ctrt", id));
}

export interface ContractPage {
  readonly id: Id<"ctrt">;
  readonly contract: Contract;
  readonly serial: string;
  readonly version: Id<"vers"> | undefined;
  readonly termNotes: readonly string[];
  /** The unit's faults and recalls, while the contract is open. */
  readonly warnings: readonly string[];
  /** The end of the right of use. Undefined unless the contract is ACTIVE. */
  readonly usableUntil: Nanos | undefined;
  /** The meter's latest total, while the contract is open. */
  readonly reading: { readonly at: Nanos; readonly total: number } | undefined;
  /** SC-6: the part of the funds that is set aside for usage that has not been reported. */
  readonly reserved: number;
  readonly documents: readonly ListedDocument[];
  readonly next: ContractStep | undefined;
  /** What happens at the deadline of an open dispute. */
  readonly disputeDefault: string | undefined;
}

async function documentsOf(client: TaskClient, { terms, dispute }: Contract) {
  const me = await readerOf(client);
  const canOpen = [terms.provider, terms.customer, terms.arbiter].some((it) => me && equalBytes(it, me));
  const documents: ListedDocument[] = [];
  for (const [purpose, by, digest] of [
    ["contract", terms.provider, terms.termsDigest],
    ...(dispute?.filings ?? []).map((it) => ["dispute", it.by, it.digest] as const),
    ["ruling", terms.arbiter, dispute?.ruling],
  ] as const) {
    if (digest !== undefined && !equalBytes(digest, ZERO_DIGEST)) {
      documents.push({
        purpose,
        by,
        canOpen,
        file: await getIfReadable(client, fileDigests, { registrant: by, digest }),
      });
    }
  }
  return documents;
}

export async function readContractPage(client: TaskClient, id: Id<"ctrt">): Promise<ContractPage> {
  const contract = await client.require(contracts, id);
  const { terms, status, account, until } = contract;
  const [unit, termNotes, right, reading, documents, warnings] = await Promise.all([
    client.get(publicUnits, terms.unit),
    describeContractTerms(client, terms),
    status === "ACTIVE" ? getIfReadable(client, rightsOfUse, terms.unit) : undefined,
    until === undefined ? undefined : withProvenState(client, (state) => contractReadingOf(state, terms)),
    documentsOf(client, contract),
    until === undefined ? [] : unitWarnings(client, terms.unit),
  ]);
  const reserved = account && until ? Math.min(account.funds, unreadReserve(terms, account)) : 0;
  const names = { serial: unit?.serial ?? shortId("unit", terms.unit), version: unit?.version };
  const next = nextContractStep(contract);
  return {
    id,
    contract,
    ...names,
    termNotes,
    warnings,
    usableUntil: right?.until,
    reading,
    reserved,
    documents,
    next,
    disputeDefault: contractDisputeDefault(contract),
  };
}

export interface NumberedStatement extends ContractStatement {
  readonly terms: ContractTerms;
  readonly number: number;
  /** True for the statement after the last period. */
  readonly isFinal: boolean;
}

/** The newest `count` statements, oldest first. The contract proves how many there are, so none can be hidden. */
export async function readContractStatements(
  client: TaskClient,
  id: Id<"ctrt">,
  { account, terms }: Contract,
  count = STATEMENTS_PAGE,
): Promise<readonly NumberedStatement[]> {
  const { statements: last = 0, periods = 0 } = account ?? {};
  const statements: NumberedStatement[] = [];
  for (let number = Math.max(1, last - count + 1); number <= last; number++) {
    const statement = await client.get(contractStatements, { contract: id, number });
    if (statement === undefined) {
      throw client.light.unproven(`statement ${number} of the contract is missing`);
    }
    statements.push({ ...statement, terms, number, isFinal: number > periods });
  }
  return statements;
}

export interface PeriodUsage {
  readonly number: number;
  readonly end: Nanos;
  /** Undefined if no reading covers any of the period yet. */
  readonly usage: number | undefined;
}

/** SC-4: the usage of each period of these statements, including what later ones added to it or took back. */
export function usageByPeriod(
  terms: ContractTerms,
  account: ContractAccount,
  statements: readonly NumberedStatement[],
): readonly PeriodUsage[] {
  const usage = new Map<number, number>();
  const add = (number: number, amount: number) => usage.set(number, (usage.get(number) ?? 0) + amount);
  for (const { before, after } of statements) {
    const drop = Math.max(0, before.total - after.total);
    const runs = spreadUsage(terms, account, { at: before.at, total: before.total - drop }, after);
    for (const [index, { first, count, usage: each }] of runs.entries()) {
      if (index === 0) add(first, -Math.min(drop, before.inPeriod));
      for (let at = 0; at < count; at++) add(first + at, each);
    }
  }
  return statements
    .filter((it) => !it.isFinal)
    .map(({ number, from }) => ({
      number,
      end: periodEnd(terms, account, number),
      usage: account.billed.at > from ? (usage.get(number) ?? 0) : undefined,
    }));
}
