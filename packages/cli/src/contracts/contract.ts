import { shortId } from "@touchmark/client/text";
import { type Amount, idToText } from "@touchmark/core";
import { CONTRACT_PERIODS_MAX, METERS, type Meter } from "@touchmark/state";
import { formatDeadline } from "@touchmark/tasks";
import {
  acceptContract,
  acceptContractReturn,
  type ContractInput,
  cancelContract,
  disputeContract,
  endOutage,
  fundContract,
  type OfferContractInput,
  offerContract,
  readContractPage,
  reportOutage,
  resolveContract,
  returnContractUnit,
  ruleOnContract,
  terminateContract,
} from "@touchmark/tasks/contracts";
import { type Command, Option } from "commander";
import {
  type CommandHelp,
  defineCommand,
  type Invocation,
  onWrite,
  parsePeriod,
} from "../session/invocation.ts";
import {
  findUnit,
  makerOption,
  optionalFile,
  optionalPeriod,
  type UnitFlags,
} from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { parseInteger, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { CONTRACT_ARGUMENT, nextCommand } from "./contract-show.ts";

export function addContractCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "trade contract");
  for (const add of [addOffer, addStart, addRunning, addReturn, addDisputes]) add(noun, sessionOf);
}

const AMOUNT_FLAGS = [
  ["usagePrice", "--usage-price", "The price of one unit of the meter, such as one hour"],
  ["periodPrice", "--period-price", "The fixed price of a period"],
  ["minimum", "--minimum", "The lowest charge for a period (default: the period price)"],
  ["cap", "--cap", "The highest charge for a period. Required with --meter"],
  ["availabilityCredit", "--availability-credit", "The credit for a whole period of downtime"],
  ["deposit", "--deposit", "Held from the customer until the unit is returned"],
  ["arbiterFee", "--arbiter-fee", "Held from both parties, and paid by the one that loses a dispute"],
] as const;

type AmountName = (typeof AMOUNT_FLAGS)[number][0];

interface OfferFlags extends UnitFlags, Readonly<Partial<Record<AmountName, string>>> {
  readonly to: string;
  readonly period: string;
  readonly periods: string;
  readonly meter?: Meter;
  readonly currency?: string;
  readonly arbiter?: string;
  readonly valid?: string;
  readonly document?: string;
}

/** The first amount that names a currency sets it for the rest. */
async function parseAmounts(cli: Invocation, flags: OfferFlags) {
  const amounts: Partial<Record<AmountName, Amount>> = {};
  const named = AMOUNT_FLAGS.map(([name]) => /[A-Za-z]+$/.exec(flags[name] ?? "")?.[0]).find(Boolean);
  const { code: currency } = await cli.client.currency(flags.currency ?? named);
  for (const [name] of AMOUNT_FLAGS) {
    const text = flags[name];
    if (text !== undefined) amounts[name] = (await cli.money(text, currency)).amount;
  }
  return { ...amounts, currency };
}

function addOffer(noun: Command, sessionOf: SessionOf): void {
  const offer = defineCommand(noun, "offer <unit>", {
    summary: "Offer a customer the use of your unit, by the hour or as a rental",
    details: "You keep ownership, and cannot sell, pledge or scrap the unit until the contract ends.",
    examples: [
      "trade contract create PUMP-1 --to cy --meter hours --usage-price 2 --minimum 10 --cap 40 --period 1d --periods 30 --deposit 200 --as mia",
      "trade contract create BIKE-1 --to cy --period-price 12 --period 1d --periods 7 --deposit 100 --as mia",
    ],
  })
    .addOption(requiredOption("--to <participant>", "The customer"))
    .addOption(requiredOption("--period <duration>", "The length of a billing period, such as 30d"))
    .addOption(requiredOption("--periods <count>", "The number of periods"))
    .addOption(new Option("--meter <meter>", "The meter that measures usage").choices(METERS));
  for (const [, flag, description] of AMOUNT_FLAGS) offer.option(`${flag} <amount>`, description);
  offer
    .option("--currency <code>", "The currency of the amounts, if the network has several")
    .option("--arbiter <participant>", "The arbiter (default: the first independent one)")
    .option("--valid <duration>", "How long the customer has to accept (default: 7d)")
    .option("--document <file>", "The written contract")
    .addOption(makerOption());
  onWrite(offer, sessionOf, async (cli, name: string, flags: OfferFlags) => {
    const input: OfferContractInput = {
      unit: (await findUnit(cli, name, flags)).id,
      customer: await cli.participant(flags.to),
      period: parsePeriod("--period", flags.period),
      periods: parseInteger("--periods", flags.periods, 1, CONTRACT_PERIODS_MAX),
      meter: flags.meter,
      ...(await parseAmounts(cli, flags)),
      arbiter: flags.arbiter === undefined ? undefined : await cli.participant(flags.arbiter),
      validFor: optionalPeriod("--valid", flags.valid),
      document: await optionalFile(flags.document),
    };
    await report(cli, await offerContract(cli.client, input), "Offered the contract.");
  });
}

async function report(cli: Invocation, { contract: id }: ContractInput, message: string): Promise<void> {
  const { contract, usableUntil, next } = await readContractPage(cli.client, id);
  const { status, outcome, terms } = contract;
  const money = (amount: number | undefined) =>
    amount === undefined || cli.session.isJson ? amount : cli.client.money(amount, terms.currency);
  cli.done({
    message,
    fields: {
      contract: idToText("ctrt", id),
      status,
      usableUntil: usableUntil && formatDeadline(usableUntil),
      toProvider: await money(outcome?.toProvider),
      refunded: await money(outcome?.refunded),
    },
    next: [nextCommand(id, next) ?? `trade contract show ${shortId("ctrt", id)}`],
  });
}

interface Target extends ContractInput {
  /** Parses an amount in the contract's currency. */
  amount(text: string | undefined): Promise<Amount | undefined>;
}

/** Adds a command on an existing contract. `act` returns the message. */
function addAction<Flags extends object>(
  noun: Command,
  sessionOf: SessionOf,
  [verb, help, ...options]: readonly [string, CommandHelp, ...Option[]],
  act: (cli: Invocation, target: Target, flags: Flags) => Promise<string>,
): void {
  const command = defineCommand(noun, verb, help).argument("<contract>", CONTRACT_ARGUMENT);
  for (const option of options) command.addOption(option);
  onWrite(command, sessionOf, async (cli, name: string, flags: Flags) => {
    const { id: contract, record } = await resolveContract(cli.client, name);
    const amount = async (text: string | undefined) =>
      text === undefined ? undefined : (await cli.money(text, record.terms.currency)).amount;
    await report(cli, { contract }, await act(cli, { contract, amount }, flags));
  });
}

const THREE_PERIODS = "(default: enough for three periods at the cap)";

function addStart(noun: Command, sessionOf: SessionOf): void {
  const accept = {
    summary: "Accept a contract, pay its deposit and take custody of the unit",
    examples: ["trade contract accept PUMP-1 --funds 120 --as cy"],
  } as const;
  addAction(
    noun,
    sessionOf,
    ["accept", accept, new Option("--funds <amount>", `The amount to prefund ${THREE_PERIODS}`)],
    async ({ client }, { contract, amount }, flags: { readonly funds?: string }) => {
      await acceptContract(client, { contract, amount: await amount(flags.funds) });
      return "The contract has started.";
    },
  );
  const cancel = {
    summary: "Withdraw or decline an offered contract",
    examples: ["trade contract cancel PUMP-1 --as mia"],
  } as const;
  addAction(noun, sessionOf, ["cancel", cancel], async ({ client }, target) => {
    await cancelContract(client, target);
    return "Cancelled the offer.";
  });
}

function addRunning(noun: Command, sessionOf: SessionOf): void {
  const fund = {
    summary: "Add funds, which extends the right of use",
    examples: ["trade contract fund PUMP-1 --amount 80 --as cy"],
  } as const;
  addAction(
    noun,
    sessionOf,
    ["fund", fund, new Option("--amount <amount>", `The amount to add ${THREE_PERIODS}`)],
    async ({ client }, { contract, amount }, flags: { readonly amount?: string }) => {
      await fundContract(client, { contract, amount: await amount(flags.amount) });
      return "Added the funds.";
    },
  );
  const outage = {
    summary: "Report that the unit cannot be used, to earn the availability credit",
    examples: ["trade contract outage PUMP-1 --as cy"],
  } as const;
  addAction(noun, sessionOf, ["outage", outage], async ({ client }, target) => {
    await reportOutage(client, target);
    return "Reported the outage.";
  });
  const restore = {
    summary: "Report that an outage is over",
    details: "A provider that has custody of the unit must hand it back first.",
    examples: ["trade contract restore PUMP-1 --as mia"],
  } as const;
  addAction(noun, sessionOf, ["restore", restore], async ({ client }, target) => {
    await endOutage(client, target);
    return "The outage is over.";
  });
  const terminate = {
    summary: "End a contract early, with the current period",
    details:
      "Both parties must run this in the same period. The provider can do it alone while the contract is suspended, and the customer once an outage has lasted a whole period.",
    examples: ["trade contract terminate PUMP-1 --as cy"],
  } as const;
  addAction(noun, sessionOf, ["terminate", terminate], async ({ client }, target) =>
    (await terminateContract(client, target)).isFinal
      ? "The contract ends with the current period."
      : "Asked the other party to end the contract.",
  );
}

function addReturn(noun: Command, sessionOf: SessionOf): void {
  const giveBack = {
    summary: "Declare that you have returned the unit after the term",
    details: "A metered contract needs a final reading from after the term first.",
    examples: ["trade contract return PUMP-1 --as cy"],
  } as const;
  addAction(noun, sessionOf, ["return", giveBack], async ({ client }, target) => {
    await returnContractUnit(client, target);
    return "Declared the return.";
  });
  const close = {
    summary: "Accept the returned unit and release the deposit",
    examples: ["trade contract close PUMP-1 --as mia"],
  } as const;
  addAction(noun, sessionOf, ["close", close], async ({ client }, target) => {
    await acceptContractReturn(client, target);
    return "Closed the contract.";
  });
}

interface RuleFlags {
  readonly winner: "provider" | "customer";
  readonly reason: string;
  readonly award?: string;
  readonly custody?: "provider" | "unchanged";
}

function addDisputes(noun: Command, sessionOf: SessionOf): void {
  const reason = () => requiredOption("--reason <text>", "Stored for the parties and the arbiter");
  const dispute = {
    summary: "Ask the arbiter to decide on the deposit",
    details: "The customer can dispute before the return, and the provider after it.",
    examples: ['trade contract dispute PUMP-1 --reason "The housing is cracked" --as mia'],
  } as const;
  addAction(
    noun,
    sessionOf,
    ["dispute", dispute, reason()],
    async ({ client }, { contract }, flags: { readonly reason: string }) => {
      await disputeContract(client, { contract, reason: flags.reason });
      return "Opened a dispute.";
    },
  );
  const rule = {
    summary: "Rule on a disputed contract and close it",
    examples: [
      'trade contract rule PUMP-1 --winner provider --award 60 --reason "Cost of repair" --as arbiter',
    ],
  } as const;
  const options = [
    requiredOption("--winner <party>", "The other party pays your fee").choices(["provider", "customer"]),
    new Option("--award <amount>", "For the provider (default: the limit if it wins, otherwise nothing)"),
    new Option("--custody <to>", "Default: provider if the return was declared").choices([
      "provider",
      "unchanged",
    ]),
    reason(),
  ];
  addAction(noun, sessionOf, ["rule", rule, ...options], async ({ client }, target, flags: RuleFlags) => {
    await ruleOnContract(client, {
      contract: target.contract,
      winner: flags.winner,
      reason: flags.reason,
      award: await target.amount(flags.award),
      isReturned: flags.custody && flags.custody === "provider",
    });
    return "Your ruling closed the contract.";
  });
}
