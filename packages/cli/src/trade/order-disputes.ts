import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { type Order, publicUnits, type Ruling } from "@touchmark/state";
import {
  approveOrderChange,
  disputeOrder,
  findOrder,
  noteOrder,
  ORDER_ACTIONS,
  type OrderChange,
  parsePercent,
  proposeOrderChange,
  ruleOnOrder,
} from "@touchmark/tasks/trade";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { filesField, hashedFile, optionalPeriod, parseOrderQuantity } from "../session/trade-flags.ts";
import { usageError } from "../terminal/errors.ts";
import { collect, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { ORDER_ARGUMENT, orderDone } from "./order.ts";

const PRIVACY =
  "The text and the files are stored encrypted. The buyer, the maker and the arbiters can read them.";

export function addDisputeCommands(program: Command, sessionOf: SessionOf): void {
  const order = group(program, "order");
  for (const add of [addDispute, addNote, addRule, addPropose, addApprove]) add(order, sessionOf);
}

interface EvidenceFlags {
  readonly reason?: string;
  readonly message?: string;
  readonly evidence?: readonly string[];
}

function evidenceOption(): Option {
  return new Option("--evidence <file>", "A photo, report or other file, repeatable").argParser(collect);
}

async function statementOf(order: Id<"ordr">, { reason, message, evidence = [] }: EvidenceFlags) {
  return { order, text: reason ?? message, documents: await Promise.all(evidence.map(hashedFile)) };
}

function addDispute(order: Command, sessionOf: SessionOf): void {
  const command = defineCommand(order, "dispute", {
    summary: "Ask the arbiter to decide on a delivered order, as its buyer",
    details: `First accept the units with \`order receive --custody-only\`. ${PRIVACY}`,
    examples: ['order dispute "Wheel hub" --reason "Two hubs are cracked" --evidence photo.png --as cy'],
  })
    .argument("<order>", ORDER_ARGUMENT)
    .addOption(requiredOption("--reason <text>", "What is wrong"))
    .addOption(evidenceOption());
  onWrite(command, sessionOf, async (cli, name: string, flags: EvidenceFlags) => {
    const { id } = await findOrder(cli.client, name, ORDER_ACTIONS.dispute);
    const { files } = await disputeOrder(cli.client, await statementOf(id, flags));
    await orderDone(cli, id, "Opened a dispute.", filesField(cli, files));
  });
}

function addNote(order: Command, sessionOf: SessionOf): void {
  const command = defineCommand(order, "note", {
    summary: "Add a message or evidence to an order",
    details: PRIVACY,
    examples: [
      'order note "Wheel hub" --message "They were intact when packed" --evidence packing.png --as mia',
    ],
  })
    .argument("<order>", ORDER_ARGUMENT)
    .option("--message <text>", "The text of the note")
    .addOption(evidenceOption());
  onWrite(command, sessionOf, async (cli, name: string, flags: EvidenceFlags) => {
    if (flags.message === undefined && flags.evidence === undefined)
      throw usageError("the note is empty", "Pass --message, --evidence or both.");
    const { id } = await findOrder(cli.client, name, ORDER_ACTIONS.note);
    const { files } = await noteOrder(cli.client, await statementOf(id, flags));
    await orderDone(cli, id, "Added the note.", filesField(cli, files));
  });
}

interface OutcomeFlags {
  readonly void?: readonly string[];
  readonly refund?: string;
  readonly forfeit?: string;
  readonly feeOnBuyer?: string;
}

function addOutcomeFlags(command: Command): Command {
  return command
    .option(
      "--void <unit>",
      "The serial number of a unit that the buyer does not pay for, repeatable",
      collect,
    )
    .option("--refund <percent>", "The part of the maker's earnings that goes to the buyer")
    .option("--forfeit <percent>", "The part of the maker's bond that goes to the buyer")
    .option("--fee-on-buyer <percent>", "The part of the arbiter's fee that the buyer pays");
}

async function outcomeOf(cli: Invocation, order: Order, flags: OutcomeFlags): Promise<Partial<Ruling>> {
  const { void: voided, refund, forfeit, feeOnBuyer } = flags;
  return {
    ...(voided && { voidUnits: await unitsOf(cli, order, voided) }),
    ...(refund !== undefined && { buyerBps: parsePercent(refund) }),
    ...(forfeit !== undefined && { bondBps: parsePercent(forfeit) }),
    ...(feeOnBuyer !== undefined && { feeOnBuyerBps: parsePercent(feeOnBuyer) }),
  };
}

/** Matches serial numbers and id prefixes among the order's own units, so it needs no index. */
async function unitsOf(
  { client }: Invocation,
  order: Order,
  names: readonly string[],
): Promise<readonly Id<"unit">[]> {
  const known: { readonly id: Id<"unit">; readonly serial: string | undefined }[] = [];
  for (const id of order.units) known.push({ id, serial: (await client.get(publicUnits, id))?.serial });
  const ids = names.map((name) => {
    const isPrefix = name.startsWith("unit1");
    const [only, other] = known.filter(
      ({ id, serial }) => serial === name || (isPrefix && idToText("unit", id).startsWith(name)),
    );
    if (only !== undefined && other === undefined) return only.id;
    throw usageError(
      `${name} is not one unit of this order`,
      `Its units are: ${known.map((it) => it.serial).join(", ")}.`,
    );
  });
  return [...new Set(ids)];
}

interface RuleFlags extends EvidenceFlags, OutcomeFlags {
  readonly winner?: "buyer" | "maker";
}

function addRule(order: Command, sessionOf: SessionOf): void {
  const winner = "The loser pays your fee. If the buyer wins, it pays for no unit, unless --void lists some";
  const command = defineCommand(order, "rule", {
    summary: "Decide a dispute, as its arbiter",
    details: `\`order show\` lists the evidence. Without --winner, both sides share your fee. ${PRIVACY}`,
    examples: [
      'order rule "Wheel hub" --winner buyer --void WHEEL-HUB-1 --reason "One hub is cracked" --as arbiter',
      'order rule "Wheel hub" --refund 25% --reason "The finish is poor" --as arbiter',
    ],
  })
    .argument("<order>", ORDER_ARGUMENT)
    .addOption(requiredOption("--reason <text>", "The grounds for the ruling"))
    .addOption(new Option("--winner <side>", winner).choices(["buyer", "maker"]))
    .addOption(evidenceOption());
  onWrite(addOutcomeFlags(command), sessionOf, async (cli, name: string, flags: RuleFlags) => {
    const { id, record } = await findOrder(cli.client, name, ORDER_ACTIONS.rule);
    const ruling = await outcomeOf(cli, record, flags);
    if (flags.winner === undefined && Object.keys(ruling).length === 0)
      throw usageError(
        "the ruling has no outcome",
        "Pass --winner buyer, --winner maker, --void or --refund.",
      );
    const { files } = await ruleOnOrder(cli.client, {
      ...(await statementOf(id, flags)),
      winner: flags.winner,
      ruling,
    });
    await orderDone(cli, id, "Recorded the ruling.", filesField(cli, files));
  });
}

interface ProposeFlags extends OutcomeFlags {
  readonly cancel?: true;
  readonly settle?: true;
  readonly qty?: string;
  readonly price?: string;
  readonly due?: string;
  readonly gracePeriod?: string;
  readonly inspectionFee?: string;
}

async function changeOf(cli: Invocation, order: Order, flags: ProposeFlags): Promise<OrderChange> {
  const money = async (text: string | undefined) =>
    text === undefined ? undefined : (await cli.money(text, order.terms.currency)).amount;
  const ruling = await outcomeOf(cli, order, flags);
  const amendment = {
    qty: flags.qty === undefined ? undefined : parseOrderQuantity(flags.qty),
    unitPrice: await money(flags.price),
    dueIn: optionalPeriod("--due", flags.due),
    lateMax: optionalPeriod("--grace-period", flags.gracePeriod),
    inspectionFee: await money(flags.inspectionFee),
  };
  const changes: OrderChange[] = [];
  if (flags.cancel) changes.push({ kind: "cancel" });
  if (flags.settle || Object.keys(ruling).length > 0) changes.push({ kind: "settle", ruling });
  if (Object.values(amendment).some((it) => it !== undefined)) changes.push({ kind: "amend", ...amendment });
  const [only] = changes;
  if (only !== undefined && changes.length === 1) return only;
  throw usageError(
    only === undefined
      ? "the proposal is empty"
      : `one proposal cannot ${changes.map((it) => it.kind).join(" and ")} an order`,
    "Choose one: --cancel, new terms such as --qty or --due, or a settlement such as --refund 20%.",
  );
}

function addPropose(order: Command, sessionOf: SessionOf): void {
  const command = defineCommand(order, "propose", {
    summary: "Propose to amend, cancel or settle an order",
    details:
      "It takes effect when the other side runs `order approve`. An order can be amended until its units are made, cancelled until it ships, and settled once its units are made.",
    examples: [
      'order propose "Wheel hub" --qty 5 --due 21d --as cy',
      'order propose "Wheel hub" --refund 20% --as mia',
      'order propose "Wheel hub" --cancel --as mia',
    ],
  })
    .argument("<order>", ORDER_ARGUMENT)
    .option("--cancel", "Cancel the order and return all money")
    .option("--qty <count>", "The new number of units")
    .option("--price <amount>", "The new price per unit")
    .option("--due <duration>", "The new time until delivery, from now")
    .option("--grace-period <duration>", "How long after the due date the maker may still ship")
    .option("--inspection-fee <amount>", "The inspector's new fee")
    .option("--settle", "End the order with full payment, less what the following flags give the buyer");
  onWrite(addOutcomeFlags(command), sessionOf, async (cli, name: string, flags: ProposeFlags) => {
    const { id, record } = await findOrder(cli.client, name, ORDER_ACTIONS.propose);
    const change = await changeOf(cli, record, flags);
    await proposeOrderChange(cli.client, { order: id, change });
    cli.done({
      message: `Proposed to ${change.kind} the order.`,
      fields: { order: idToText("ordr", id) },
      next: [`order approve ${shortId("ordr", id)}  # by the other side`],
    });
  });
}

function addApprove(order: Command, sessionOf: SessionOf): void {
  const command = defineCommand(order, "approve", {
    summary: "Agree to the other side's proposal, or apply the arbiter's ruling now",
    examples: ['order approve "Wheel hub" --as mia'],
  })
    .argument("<order>", ORDER_ARGUMENT)
    .addOption(new Option("--ruling", "If there are both, approve the ruling").conflicts("proposal"))
    .option("--proposal", "If there are both, approve the proposal");
  onWrite(
    command,
    sessionOf,
    async (cli, name: string, flags: { readonly ruling?: true; readonly proposal?: true }) => {
      const { id } = await findOrder(cli.client, name, ORDER_ACTIONS.approve);
      await approveOrderChange(cli.client, {
        order: id,
        what: flags.ruling ? "ruling" : flags.proposal && "proposal",
      });
      await orderDone(cli, id, "Approved. The change has taken effect.");
    },
  );
}
