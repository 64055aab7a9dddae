import {
  acceptReceivable,
  claimRecourse,
  equalBytes,
  type Found,
  firstClaim,
  type Id,
  idToText,
  isUnencumbered,
  offerReceivable,
  participantName,
  type Receivable,
  type ReceivableInput,
  receivables,
  redeemReceivable,
  rescindReceivable,
  resolvePreferring,
  shortId,
  type WorkflowClient,
  waiveReceivable,
} from "@touchmark/client";
import type { Command } from "commander";
import { requiredOption, subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, type Task, type TaskHelp } from "../common/task.ts";
import { moneyOf } from "./pay.ts";
import { optionalPeriod } from "./trade-flags.ts";

const RECEIVABLE_ARGUMENT = "The receivable's id or id prefix, or the title of its order's design";

type Fits = (receivable: Receivable, isMe: (id: Id<"acct"> | undefined) => boolean) => boolean;

/** A title means the receivable that fits or, so that an interrupted command can resume, one of the caller's. */
async function findReceivable({ client }: Task, name: string, fits: Fits): Promise<Found<"rcv", Receivable>> {
  const me = await client.me();
  const isMe = (id: Id<"acct"> | undefined) => id !== undefined && equalBytes(id, me);
  return await resolvePreferring(
    client,
    receivables,
    name,
    (it) => it.status === "OPEN" && fits(it, isMe),
    (it) => [it.holder, it.pledge?.financier].some(isMe),
  );
}

interface OfferFlags {
  readonly to: string;
  readonly amount?: string;
  readonly price?: string;
  readonly loan?: string;
  readonly repayment?: string;
  readonly recourse?: boolean;
  readonly expires?: string;
}

interface OfferTask extends TaskHelp {
  readonly verb: string;
  readonly required: readonly (readonly [flags: string, help: string])[];
}

const OFFER_TASKS: readonly OfferTask[] = [
  {
    verb: "transfer",
    summary: "Pay a supplier with all or part of your receivable",
    details: "Once it accepts, the supplier is paid by the invoice's debtor, and can pass on parts in turn.",
    examples: ['receivable transfer "Wheel hub" --to sue --amount 20.00 --as mia'],
    required: [],
  },
  {
    verb: "sell",
    summary: "Offer to sell all or part of your receivable",
    details: "The buyer pays the price and becomes the holder in one step.",
    examples: ['receivable sell "Wheel hub" --to financier --price 48.00 --as mia'],
    required: [["--price <amount>", "What the buyer pays you"]],
  },
  {
    verb: "pledge",
    summary: "Offer all or part of your receivable to a financier as security for a loan",
    details: "The financier receives the repayment out of the debtor's payments, and you receive the rest.",
    examples: ['receivable pledge "Wheel hub" --to financier --loan 40.00 --repayment 41.00 --as mia'],
    required: [
      ["--loan <amount>", "What the financier pays you"],
      ["--repayment <amount>", "What the financier receives in return"],
    ],
  },
];

function addOffer(noun: Command, sessionOf: SessionOf, { verb, required, ...help }: OfferTask): void {
  const command = defineTask(noun, verb, help)
    .argument("<receivable>", RECEIVABLE_ARGUMENT)
    .addOption(requiredOption("--to <participant>", "Who may accept"));
  for (const [flags, text] of required) command.addOption(requiredOption(flags, text));
  command
    .option("--amount <amount>", "The face value to offer, which is split off (default: all)")
    .option("--recourse", "Promise to pay what the debtor does not")
    .option("--expires <duration>", "How long the offer stays open (default: 7d)");
  onWrite(command, sessionOf, async (task, name: string, flags: OfferFlags) => {
    const { client } = task;
    const { id, record } = await findReceivable(
      task,
      name,
      (it, isMe) => isMe(it.holder) && isUnencumbered(it, client.now()),
    );
    const money = async (text: string | undefined) =>
      text === undefined ? undefined : (await moneyOf(task, text, record.currency)).amount;
    const to = await task.participant(flags.to);
    const { receivable } = await offerReceivable(client, {
      receivable: id,
      to,
      amount: await money(flags.amount),
      price: await money(flags.price ?? flags.loan),
      repayment: await money(flags.repayment),
      hasRecourse: flags.recourse,
      expiresIn: optionalPeriod("--expires", flags.expires),
    });
    const recipient = await participantName(client, to);
    task.done({
      message: `Offered the receivable to ${recipient}.`,
      fields: { receivable: idToText("rcv", receivable) },
      next: [`receivable accept ${shortId("rcv", receivable)}  # by ${recipient}`],
    });
  });
}

function addAccept(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "accept", {
    summary: "Accept a receivable that is offered to you, and pay its price",
    details: "The summary shows the terms and the debtor's record of defaults, both verified.",
    examples: ['receivable accept "Wheel hub" --max-price 48.00 --as financier'],
  })
    .argument("<receivable>", RECEIVABLE_ARGUMENT)
    .option("--max-price <amount>", "Fail if the price is higher. Use it with --yes");
  onWrite(command, sessionOf, async (task, name: string, flags: { readonly maxPrice?: string }) => {
    const { id, record } = await findReceivable(task, name, (it, isMe) => isMe(it.offer?.to));
    const maxPrice =
      flags.maxPrice === undefined ? undefined : (await task.money(flags.maxPrice, record.currency)).amount;
    await acceptReceivable(task.client, { receivable: id, maxPrice });
    done(task, "Accepted the offer.", id, record.invoice);
  });
}

function done(task: Task, message: string, receivable: Id<"rcv">, invoice: Id<"inv">): void {
  task.done({
    message,
    fields: { receivable: idToText("rcv", receivable), invoice: idToText("inv", invoice) },
    next: [`invoice show ${shortId("inv", invoice)}`],
  });
}

interface SimpleTask extends TaskHelp {
  readonly verb: string;
  readonly fits: Fits;
  readonly run: (client: WorkflowClient, input: ReceivableInput) => Promise<void>;
  readonly message: string;
}

const SIMPLE_TASKS: readonly SimpleTask[] = [
  {
    verb: "rescind",
    summary: "Withdraw your offer of a receivable, or decline one",
    examples: ['receivable rescind "Wheel hub" --as mia'],
    fits: (it, isMe) => it.offer !== undefined && (isMe(it.holder) || isMe(it.offer.to)),
    run: rescindReceivable,
    message: "Rescinded the offer.",
  },
  {
    verb: "redeem",
    summary: "Repay the loan on a pledged receivable early",
    examples: ['receivable redeem "Wheel hub" --as mia'],
    fits: (it, isMe) => it.pledge !== undefined && isMe(it.holder),
    run: redeemReceivable,
    message: "Repaid the loan. The receivable is no longer pledged.",
  },
  {
    verb: "waive",
    summary: "Give up your claim on an invoice in default",
    details: "Use it to write the debt off, or after the debtor has paid you in another way.",
    examples: ['receivable waive "Wheel hub" --as financier'],
    fits: (it, isMe) => isMe(firstClaim(it).claimant),
    run: waiveReceivable,
    message: "Waived the claim.",
  },
];

function addClaim(noun: Command, sessionOf: SessionOf): void {
  const command = defineTask(noun, "claim", {
    summary: "After a default, claim recourse from the participant that sold or pledged you a receivable",
    details: "The receivable returns to that participant, and you get an invoice against it.",
    examples: ['receivable claim "Wheel hub" --as financier'],
  }).argument("<receivable>", RECEIVABLE_ARGUMENT);
  onWrite(command, sessionOf, async (task, name: string, _: object) => {
    const fits: Fits = (it, isMe) => isMe(firstClaim(it).claimant) && firstClaim(it).seller !== undefined;
    const { id } = await findReceivable(task, name, fits);
    const { invoice } = await claimRecourse(task.client, { receivable: id });
    done(task, "Claimed recourse. The seller now owes you a new invoice.", id, invoice);
  });
}

export function addReceivableTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "receivable");
  for (const it of OFFER_TASKS) addOffer(noun, sessionOf, it);
  addAccept(noun, sessionOf);
  addClaim(noun, sessionOf);
  for (const { verb, fits, run, message, ...help } of SIMPLE_TASKS) {
    const command = defineTask(noun, verb, help).argument("<receivable>", RECEIVABLE_ARGUMENT);
    onWrite(command, sessionOf, async (task, name: string, _: object) => {
      const { id, record } = await findReceivable(task, name, fits);
      await run(task.client, { receivable: id });
      done(task, message, id, record.invoice);
    });
  }
}
