import { CONTRACT_PERIODS_MAX, contractStatements, contracts } from "@touchmark/state/contracts";
import { entityList } from "../../declarations/entity-list.ts";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { limitField, subjectField } from "../../declarations/read-fields.ts";
import {
  CLOSING_TEXTS,
  type NumberedStatement,
  nextContractTask,
  readContractPage,
  readContractStatements,
  STATEMENTS_PAGE,
} from "./contract-page.ts";
import { resolveContract } from "./contracts.ts";
import { contractState } from "./states.ts";

export const STATEMENT_COLUMNS = tableColumns<NumberedStatement>((out) => {
  const money = out.moneyIn((it) => it.terms.currency);
  return {
    periodNumber: out.integer("Number", (it) => it.number).only("json"),
    record: out.raw(
      contractStatements.value,
      (it) => it,
      (it) => it.terms.currency,
    ),
    period: out.text("Period", (it) => (it.isFinal ? "final" : `${it.number}`)),
    end: out.time("End", (it) => it.to).only("web"),
    usage: out
      .integer("Usage", (it) => it.terms.meter && it.usage)
      .note((it) => (it.after.at > it.before.at || it.usage > 0 ? undefined : "no reading"))
      .optional(),
    charge: money("Charge", (it) => it.charge).wide(),
    lateUsage: out
      .integer("Late usage", (it) => it.terms.meter && it.lateUsage)
      .optional()
      .wide(),
    lateCharge: money("Late charge", (it) => it.terms.meter && it.lateCharge)
      .optional()
      .wide(),
    credits: money("Credits", (it) => it.credit + it.correction).wide(),
    paid: money("Paid", (it) => it.paid),
    held: money("Held in dispute", (it) => it.held || undefined).optional(),
    fundsLeft: money("Funds and reserve", (it) => it.funds).wide(),
    currency: out.currency((it) => it.terms.currency),
  };
});

export const showContract = read({
  name: "trade.contract.show",
  summary: "Show a contract's terms, money, statements and next step",
  examples: ["BIKE-1 --as cy"],
  input: {
    contract: subjectField(contracts, "The contract's id, or its unit's serial number", resolveContract),
    limit: limitField("recent statements", STATEMENTS_PAGE, CONTRACT_PERIODS_MAX + 1).flag("statements"),
  },
  async load(client, { contract: id, limit }) {
    const page = await readContractPage(client, id);
    return {
      ...page.contract,
      ...page,
      statements: await readContractStatements(client, id, page.contract, limit),
    };
  },
  isProven: true,
  title: (it) => `Contract for ${it.serial}`,
  description: ({ terms: { meter } }) => (meter ? `Rental, paid by the ${meter.slice(0, -1)}` : "Rental"),
  output(out) {
    const money = out.moneyIn((it) => it.terms.currency);
    return {
      warnings: out.warnings((it) => it.warnings, "danger"),
      ...out.record(contracts, ({ id, contract }) => ({ id, record: contract })),
      status: out.state(contractState, (it) => it.contract),
      unit: out.reference("Unit", "unit", (it) => it.terms.unit),
      design: out.reference("Design", "vers", (it) => it.version).only("web", "json"),
      provider: out.participant("Provider", (it) => it.terms.provider),
      customer: out.participant("Customer", (it) => it.terms.customer),
      arbiter: out.participant("Arbiter", (it) => it.terms.arbiter),
      startedAt: out.time("Started", (it) => it.account?.start),
      progress: out.text("Periods", ({ account: it }) => it && `${it.settled} of ${it.periods} settled`),
      usableUntil: out.time("Usable until", (it) => it.usableUntil),
      meter: out.text("Meter", (it) => it.reading && `${it.reading.total} ${it.terms.meter}`),
      lastReadingAt: out.time("Last reading", (it) => it.reading?.at),
      outageSince: out.time("Outage since", (it) => it.account?.outageSince),
      next: out.step("Next", (it) => it.next && [nextContractTask(it.id, it.contract), it.terms[it.next.by]]),
      deadline: out
        .time("Deadline", (it) => it.until)
        .note((it) => it.next?.otherwise ?? "The current period settles."),
      rulingBy: out
        .time("Ruling due", (it) => (it.status === "DISPUTED" ? undefined : it.dispute?.until))
        .note((it) => it.disputeDefault),
      money: out
        .group("Money", {
          currency: out.currency((it) => it.terms.currency),
          paid: money("Paid from statements", (it) => it.account?.paid),
          funds: money("Funds", (it) =>
            it.outcome ? undefined : it.account && it.account.funds - it.reserved,
          ),
          reserved: money("Reserved for unreported usage", (it) => it.reserved || undefined),
          held: money("Held until the dispute ends", (it) => it.account?.held || undefined),
          waived: money("Waived by rulings", (it) => it.account?.waived || undefined),
          deposit: money("Deposit", (it) => (it.account && !it.outcome && it.terms.deposit) || undefined),
          overpaid: money("Overpaid", (it) => (!it.outcome && it.account?.overpaid) || undefined),
          arrears: money("Arrears", (it) => it.account?.arrears || undefined),
          paidAtClosing: money("Paid to the provider at closing", (it) => it.outcome?.toProvider),
          refunded: money("Refunded to the customer", (it) => it.outcome?.refunded),
          notes: out.notes("", (it) => it.outcome && [CLOSING_TEXTS[it.outcome.reason]]),
        })
        .at("aside"),
      terms: out.notes("Terms", (it) => it.termNotes),
      statements: out
        .table(
          "Statements",
          (it) => it.statements,
          () => STATEMENT_COLUMNS,
        )
        .at("bottom"),
      documents: out.documents((it) => it.documents),
    };
  },
});

export const contractList = entityList(contracts, {
  title: "Contracts",
  description: "Rentals, and products that are paid for by their use.",
  roles: { any: "All", provider: "As provider", customer: "As customer" },
  columns(out) {
    const money = out.moneyIn((it) => it.record.terms.currency);
    return {
      unit: out.reference("Unit", "unit", (it) => it.record.terms.unit),
      status: out.state(contractState, (it) => it.record),
      provider: out.participant("Provider", (it) => it.record.terms.provider).wide(),
      customer: out.participant("Customer", (it) => it.record.terms.customer).wide(),
      periods: out
        .text(
          "Periods",
          ({ record: it }) => `${it.account?.settled ?? 0} of ${(it.account ?? it.terms).periods}`,
        )
        .wide(),
      paid: money("Paid", ({ record: it }) => (it.account?.paid ?? 0) + (it.outcome?.toProvider ?? 0)),
    };
  },
});
