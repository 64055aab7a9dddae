import {
  ADVANCE_ACTIONS,
  ADVANCE_REQUEST,
  type Advance,
  type AdvanceInput,
  advances,
  cancelAdvance,
  consentToChange,
  DEFAULT_LATE_INTEREST,
  equalBytes,
  findOrder,
  fundAdvance,
  idToText,
  parsePercent,
  participantName,
  repayAdvance,
  requestAdvance,
  resolvePreferring,
  shortId,
  type WorkflowClient,
} from "@touchmark/client";
import type { Command } from "commander";
import { requiredOption, subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, type TaskHelp } from "../common/task.ts";
import { ORDER_ARGUMENT } from "./order.ts";
import { moneyOf } from "./pay.ts";

interface RequestFlags {
  readonly from: string;
  readonly amount: string;
  readonly repayment: string;
  readonly lateInterest?: string;
}

function addRequest(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "request", {
    summary: "Ask a financier for money now, against your share of an accepted order",
    details: "Settlement repays the financier first. If the order fails, you still owe the repayment.",
    examples: ['advance request "Wheel hub" --from financier --amount 40.00 --repayment 41.00 --as mia'],
  })
    .argument("<order>", ORDER_ARGUMENT)
    .addOption(requiredOption("--from <participant>", "The financier"))
    .addOption(requiredOption("--amount <amount>", "What the financier pays you"))
    .addOption(requiredOption("--repayment <amount>", "What the financier receives in return"))
    .option("--late-interest <percent>", "The yearly interest if you pay a shortfall late (default: 8%)");
  onWrite(command, sessionOf, async (task, name: string, flags: RequestFlags) => {
    const { client } = task;
    const { id: order, record } = await findOrder(client, name, ADVANCE_REQUEST);
    const { currency } = record.terms;
    const financier = await task.participant(flags.from);
    const rate = flags.lateInterest === undefined ? {} : { bpsPerYear: parsePercent(flags.lateInterest) };
    const { advance } = await requestAdvance(client, {
      order,
      financier,
      amount: (await moneyOf(task, flags.amount, currency)).amount,
      repayment: (await moneyOf(task, flags.repayment, currency)).amount,
      lateInterest: { ...DEFAULT_LATE_INTEREST, ...rate },
    });
    const lender = await participantName(client, financier);
    task.done({
      message: `Asked ${lender} for an advance.`,
      fields: { advance: idToText("advn", advance) },
      next: [`advance fund ${shortId("advn", advance)}  # by ${lender}`],
    });
  });
}

interface SimpleTask extends TaskHelp {
  readonly verb: keyof typeof ADVANCE_ACTIONS;
  readonly run: (client: WorkflowClient, input: AdvanceInput) => Promise<void>;
  readonly message: string;
}

const SIMPLE_TASKS: readonly SimpleTask[] = [
  {
    verb: "fund",
    summary: "Pay a requested advance, as its financier",
    examples: ['advance fund "Wheel hub" --as financier'],
    run: fundAdvance,
    message: "Paid the advance. The order repays you when it settles.",
  },
  {
    verb: "cancel",
    summary: "Withdraw your request for an advance, or decline one",
    examples: ['advance cancel "Wheel hub" --as mia'],
    run: cancelAdvance,
    message: "Cancelled the request.",
  },
  {
    verb: "consent",
    summary: "Allow the pending proposal to change, cancel or settle an order that you financed",
    examples: ['advance consent "Wheel hub" --as financier'],
    run: consentToChange,
    message: "Consented to the proposal. It takes effect when the other party approves it.",
  },
  {
    verb: "repay",
    summary: "Repay an advance before its order ends, as the maker",
    examples: ['advance repay "Wheel hub" --as mia'],
    run: repayAdvance,
    message: "Repaid the advance.",
  },
];

export function addAdvanceTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "advance");
  addRequest(noun, sessionOf);
  for (const { verb, run, message, ...help } of SIMPLE_TASKS) {
    const command = defineTask(noun, verb, help).argument(
      "<advance>",
      "The advance's id or id prefix, or the title of its order's design",
    );
    onWrite(command, sessionOf, async (task, name: string, _: object) => {
      const { client } = task;
      const [me, action] = [await client.me(), ADVANCE_ACTIONS[verb]];
      const isMine = (it: Advance) => action.by.some((party) => equalBytes(it[party], me));
      const fits = (it: Advance) => isMine(it) && it.status === action.in;
      const { id, record } = await resolvePreferring(client, advances, name, fits, isMine);
      await run(client, { advance: id });
      task.done({
        message,
        fields: { advance: idToText("advn", id) },
        next: verb === "cancel" ? [] : [`order show ${shortId("ordr", record.order)}`],
      });
    });
  }
}
