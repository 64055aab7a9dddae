import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { offers, orderOutcomes, orders } from "@touchmark/state";
import { participantName, resolve, type WorkflowClient } from "@touchmark/tasks";
import {
  acceptOrder,
  confirmOrder,
  declineOrder,
  deliverOrder,
  findOrder,
  isPresetName,
  leaveOrder,
  nextOrderStep,
  ORDER_ACTIONS,
  type OrderAction,
  placeOrder,
  receiveOrder,
  shipOrder,
  TERMS_PRESETS,
  termsTemplate,
  withdrawOrder,
} from "@touchmark/tasks/trade";
import type { Command } from "commander";
import { type ChipFlags, chipOption, loadChips } from "../session/chips.ts";
import { type CommandHelp, defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import {
  addTermsFlags,
  CURRENCY_FLAG,
  designAndPrice,
  filesField,
  optionalFile,
  optionalPeriod,
  PARENT_FLAG,
  parentOf,
  parseOrderQuantity,
  type ResourceFlags,
  resourcesOf,
  type TermsFlags,
  termsOf,
} from "../session/trade-flags.ts";
import { usageError } from "../terminal/errors.ts";
import { requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import type { Row } from "../terminal/output.ts";

export const ORDER_ARGUMENT = "The order's id or id prefix, or the title of its design";

/** Prints the order's id and status, and suggests the next step with the participant that takes it. */
export async function orderDone(
  cli: Invocation,
  id: Id<"ordr">,
  message: string,
  fields: Row = {},
): Promise<void> {
  const { client } = cli;
  const order = await client.require(orders, id);
  const step = nextOrderStep(id, order);
  const party = step && order.terms[step.by];
  const next = step && party ? [`${step.command}  # by ${await participantName(client, party)}`] : [];
  const outcome = order.terms.paymentTerms && (await client.get(orderOutcomes, id));
  const invoice = outcome?.kind === "settled" ? outcome.invoice : undefined;
  cli.done({
    message: invoice === undefined ? message : `${message} The maker's share is now owed under an invoice.`,
    fields: {
      order: idToText("ordr", id),
      status: order.status,
      ...(invoice && { invoice: idToText("inv", invoice) }),
      ...fields,
    },
    next: [
      ...next,
      ...(invoice === undefined ? [] : [`finance invoice show ${shortId("inv", invoice)}`]),
      `order show ${shortId("ordr", id)}`,
    ],
  });
}

export function addOrderCommands(program: Command, sessionOf: SessionOf): void {
  const order = group(program, "order");
  addPlace(order, sessionOf);
  addTerms(order, sessionOf);
  addAccept(order, sessionOf);
  addReceive(order, sessionOf);
  for (const { verb, action, run, message, ...help } of SIMPLE_TASKS) {
    const command = defineCommand(order, verb, help).argument("<order>", ORDER_ARGUMENT);
    onWrite(command, sessionOf, async (cli, name: string, _: object) => {
      const { id } = await findOrder(cli.client, name, action);
      await run(cli.client, { order: id });
      await orderDone(cli, id, message);
    });
  }
}

interface SimpleTask extends CommandHelp {
  readonly verb: string;
  readonly action: OrderAction;
  readonly run: (client: WorkflowClient, input: { readonly order: Id<"ordr"> }) => Promise<unknown>;
  readonly message: string;
}

const SIMPLE_TASKS: readonly SimpleTask[] = [
  {
    verb: "ship",
    summary: "Ship a finished order, as its maker",
    details: "The inspections, certificates and seals that the terms require must be in place.",
    examples: ['order ship "Wheel hub" --as mia'],
    action: ORDER_ACTIONS.ship,
    run: shipOrder,
    message: "Shipped the order.",
  },
  {
    verb: "deliver",
    summary: "Hand an order to its buyer, as its carrier",
    details: "This starts the buyer's review window.",
    examples: ['order deliver "Wheel hub" --as carl'],
    action: ORDER_ACTIONS.deliver,
    run: deliverOrder,
    message: "Delivered the order.",
  },
  {
    verb: "confirm",
    summary: "Release the payment for a delivered order without scanning its seals",
    details: "`order receive` usually does this.",
    examples: ['order confirm "Wheel hub" --as cy'],
    action: ORDER_ACTIONS.confirm,
    run: confirmOrder,
    message: "Released the payment.",
  },
  {
    verb: "decline",
    summary: "Turn down an order, as its maker",
    examples: ['order reject "Wheel hub" --as mia'],
    action: ORDER_ACTIONS.decline,
    run: declineOrder,
    message: "Declined the order. The buyer was refunded.",
  },
  {
    verb: "withdraw",
    summary: "Cancel your order before the maker accepts it",
    details: "After that, the maker must agree: use `order propose --cancel`.",
    examples: ['order cancel "Wheel hub" --as cy'],
    action: ORDER_ACTIONS.withdraw,
    run: withdrawOrder,
    message: "Withdrew the order. You were refunded.",
  },
  {
    verb: "leave",
    summary: "Cancel an accepted order whose design file is unusable, as its maker",
    details: "An arbiter must have upheld your `file challenge`. You get your bond back.",
    examples: ['order leave "Wheel hub" --as mia'],
    action: ORDER_ACTIONS.leave,
    run: leaveOrder,
    message: "Left the order. The buyer was refunded, and your bond was returned.",
  },
];

interface PlaceFlags extends TermsFlags, ResourceFlags {
  readonly maker: string;
  readonly qty: string;
  readonly price?: string;
  readonly currency?: string;
  readonly offer?: string;
  readonly due?: string;
  readonly acceptWithin?: string;
  readonly configuration?: string;
  readonly parent?: string;
}

function addPlace(order: Command, sessionOf: SessionOf): void {
  const command = defineCommand(order, "place", {
    summary: "Order units of a design from a maker",
    details:
      "Your payment is held in escrow until you receive the units. Without --price, the price and the terms come from the maker's offer. To compare prices, use `trade rfq create`.",
    examples: [
      'order create "Wheel hub" --maker mia --qty 3 --due 14d --price 12.00 --as cy',
      'order create "Wheel hub" --maker mia --price 12.00 --terms inspected --inspector ivo --as cy',
    ],
  })
    .argument("<design>", "The design's title, or a version id")
    .addOption(
      requiredOption("--maker <participant>", "Who makes the units. See `touchmark search --makers`"),
    )
    .option("--qty <count>", "The number of units", "1")
    .option("--price <amount>", "The price per unit, including royalties (default: from the maker's offer)")
    .option(...CURRENCY_FLAG)
    .option("--offer <offer>", "The id of the maker's offer, if it has several")
    .option("--due <duration>", "The time until delivery (default: the offer's lead time, or 14d)")
    .option("--accept-within <duration>", "How long the maker has to accept (default: up to 3d)")
    .option("--kit <kit>", "The published machine settings to use")
    .option(...PARENT_FLAG)
    .option("--configuration <file>", "A file with options for the units, such as colour or engraving");
  onWrite(addTermsFlags(command), sessionOf, async (cli, design: string, flags: PlaceFlags) => {
    const { client } = cli;
    const { version, amount, currency } = await designAndPrice(
      cli,
      design,
      flags.price ?? "0",
      flags.currency,
    );
    const placed = await placeOrder(client, {
      version,
      maker: await cli.participant(flags.maker),
      qty: parseOrderQuantity(flags.qty),
      currency: currency.code,
      unitPrice: flags.price === undefined ? undefined : amount,
      offer: flags.offer === undefined ? undefined : (await resolve(client, offers, flags.offer)).id,
      dueIn: optionalPeriod("--due", flags.due),
      acceptWithin: optionalPeriod("--accept-within", flags.acceptWithin),
      kit: (await resourcesOf(cli, version, flags)).kit,
      configuration: await optionalFile(flags.configuration),
      parent: await parentOf(cli, flags.parent),
      ...(await termsOf(cli, flags, currency)),
    });
    await orderDone(cli, placed.order, "Placed the order.", filesField(cli, placed.files));
  });
}

function addTerms(order: Command, sessionOf: SessionOf): void {
  const presets = Object.entries(TERMS_PRESETS).map(([name, { summary }]) => `${name}: ${summary}.`);
  defineCommand(order, "terms", {
    summary: "Print a preset as a YAML file that you can edit and pass to --terms",
    details: presets.join("\n"),
    examples: ["order terms inspected > terms.yaml"],
  })
    .argument("[preset]", "The preset to start from", "basic")
    .action((name: string, _: object, self: Command) => {
      if (!isPresetName(name)) throw usageError(`there is no preset named ${name}`, presets.join("\n"));
      sessionOf(self).out.value("yaml", termsTemplate(name).trimEnd());
    });
}

function addAccept(order: Command, sessionOf: SessionOf): void {
  const command = defineCommand(order, "accept", {
    summary: "Accept an order, as its maker",
    details:
      "Your bond is held until the order ends. If the design needs a licence, one of yours is used or a new one is taken. For an order that is already accepted, this only attaches the licence.",
    examples: ['order accept "Wheel hub" --as mia'],
  })
    .argument("<order>", ORDER_ARGUMENT)
    .option("--licence <licence>", "The id of the licence to use");
  onWrite(command, sessionOf, async (cli, name: string, flags: ResourceFlags) => {
    const { id, record } = await findOrder(cli.client, name, ORDER_ACTIONS.accept);
    const chosen = await resourcesOf(cli, record.terms.version, flags);
    const { licence } = await acceptOrder(cli.client, { order: id, licence: chosen.licence });
    const message = record.status === "PLACED" ? "Accepted the order." : "The order is accepted.";
    await orderDone(cli, id, message, { licence: licence && idToText("licn", licence) });
  });
}

function addReceive(order: Command, sessionOf: SessionOf): void {
  const command = defineCommand(order, "receive", {
    summary: "Accept the units of your order and release the payment",
    details: "Every seal is scanned first. A cloned or tampered seal stops the payment.",
    examples: ['order receive "Wheel hub" --as cy', 'order receive "Wheel hub" --custody-only --as cy'],
  })
    .argument("<order>", ORDER_ARGUMENT)
    .option(
      "--custody-only",
      "Accept the units but keep the payment in escrow, so that you can still dispute",
    )
    .addOption(chipOption());
  onWrite(
    command,
    sessionOf,
    async (cli, name: string, flags: ChipFlags & { readonly custodyOnly?: true }) => {
      const { id } = await findOrder(cli.client, name, ORDER_ACTIONS.receive);
      const chips = await loadChips(cli.session, flags);
      const { status } = await receiveOrder(cli.client, {
        order: id,
        chips,
        isCustodyOnly: flags.custodyOnly,
      });
      const result = status === "SETTLED" ? " and released the payment" : ". The payment is still in escrow";
      await orderDone(cli, id, `Received the units${result}.`);
    },
  );
}
