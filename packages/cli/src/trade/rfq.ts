import { type CurrencyFormat, parseMoney, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Eligibility, type Rfq, standards } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import {
  type BiddingInput,
  cancelRfq,
  chooseBid,
  findRfq,
  machineTagsFor,
  ownBid,
  parsePercent,
  placeBid,
  publishRfq,
  revealBid,
} from "@touchmark/tasks/trade";
import { type Command, Option } from "commander";
import { defineCommand, type Invocation, onWrite, parsePeriod } from "../session/invocation.ts";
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
import { collect, parseInteger, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { orderDone } from "./order.ts";

export const RFQ_ARGUMENT = "The RFQ's id or id prefix, or the title of its design";

export function addRfqCommands(program: Command, sessionOf: SessionOf): void {
  const rfq = group(program, "trade rfq");
  for (const add of [addPublish, addBid, addReveal, addChoose, addCancel]) add(rfq, sessionOf);
}

interface PublishFlags extends TermsFlags {
  readonly maxPrice: string;
  readonly currency?: string;
  readonly qty: string;
  readonly due: string;
  readonly closes?: string;
  readonly sealed?: true;
  readonly revealWithin?: string;
  readonly tick?: string;
  readonly chooseWithin?: string;
  readonly bonus?: string;
  readonly configuration?: string;
  readonly parent?: string;
  readonly invite?: readonly string[];
  readonly process?: string;
  readonly material?: string;
  readonly model?: string;
  readonly region?: readonly string[];
  readonly certified?: readonly string[];
  readonly minCompleted?: string;
  readonly maxDisputed?: string;
}

function biddingOf({ sealed, revealWithin, tick }: PublishFlags, currency: CurrencyFormat): BiddingInput {
  if (sealed) return { kind: "sealed", revealWithin: optionalPeriod("--reveal-within", revealWithin) };
  if (revealWithin !== undefined)
    throw usageError("open bids are not revealed", "Add --sealed, or leave out --reveal-within.");
  return { kind: "open", tick: tick === undefined ? undefined : parseMoney(tick, currency) };
}

async function eligibilityOf(cli: Invocation, flags: PublishFlags): Promise<Partial<Eligibility>> {
  const {
    invite = [],
    certified = [],
    region = [],
    process,
    material,
    model,
    minCompleted,
    maxDisputed,
  } = flags;
  return {
    invited: await Promise.all(invite.map((it) => cli.participant(it))),
    standards: await Promise.all(certified.map(async (it) => (await resolve(cli.client, standards, it)).id)),
    tags: machineTagsFor(process, material),
    regions: region,
    model,
    ...(minCompleted && {
      minCompleted: parseInteger("--min-completed", minCompleted, 0, Number.MAX_SAFE_INTEGER),
    }),
    ...(maxDisputed && { maxDisputedBps: parsePercent(maxDisputed) }),
  };
}

function addEligibilityFlags(command: Command): Command {
  const options = [
    new Option("--invite <participant>", "Only this maker may bid, repeatable").argParser(collect),
    new Option("--process <name>", "The process of the maker's machine, such as fdm"),
    new Option("--material <name>", "A material that the machine handles, such as PLA"),
    new Option("--model <name>", "The model of the machine"),
    new Option("--region <code>", "The machine's region, exactly as registered, repeatable").argParser(
      collect,
    ),
    new Option(
      "--certified <standard>",
      "A standard that the maker or its machine meets, repeatable",
    ).argParser(collect),
    new Option("--min-completed <count>", "The fewest buyers for which the maker has completed orders"),
    new Option("--max-disputed <percent>", "The maker's highest dispute rate"),
  ];
  for (const option of options) command.addOption(option.helpGroup("Who may bid (default: every maker):"));
  return command;
}

function addPublish(rfq: Command, sessionOf: SessionOf): void {
  const command = defineCommand(rfq, "publish", {
    summary: "Ask makers to bid for an order",
    details:
      "The winning bid becomes an accepted order. Until then, your money for the highest price is held, with a deposit that you lose if you back out.",
    examples: ['trade rfq create "Wheel hub" --qty 3 --max-price 15.00 --sealed --closes 5m --as cy'],
  })
    .argument("<design>", "The design's title, or a version id")
    .addOption(requiredOption("--max-price <amount>", "The most that you pay per unit, including royalties"))
    .option(...CURRENCY_FLAG)
    .option("--qty <count>", "The number of units", "1")
    .option("--due <duration>", "The longest time until delivery", "14d")
    .option("--closes <duration>", "How long makers can bid (default: up to 3d)")
    .option("--sealed", "Keep the prices secret until bidding closes")
    .option(
      "--reveal-within <duration>",
      "How long makers then have to reveal sealed bids (default: up to 1d)",
    )
    .addOption(
      new Option("--tick <amount>", "The smallest step by which a maker lowers an open bid").conflicts(
        "sealed",
      ),
    )
    .option(
      "--choose-within <duration>",
      "Pick the winner yourself in this time (default: the lowest price wins)",
    )
    .option("--bonus <amount>", "A bonus for the winner, which falls to zero the later its last bid was")
    .option(...PARENT_FLAG)
    .option("--configuration <file>", "A file with options for the units, such as colour or engraving");
  onWrite(
    addTermsFlags(addEligibilityFlags(command)),
    sessionOf,
    async (cli, design: string, flags: PublishFlags) => {
      const { version, amount, currency } = await designAndPrice(cli, design, flags.maxPrice, flags.currency);
      const { rfq: id, files } = await publishRfq(cli.client, {
        version,
        qty: parseOrderQuantity(flags.qty),
        currency: currency.code,
        maxUnitPrice: amount,
        dueIn: parsePeriod("--due", flags.due),
        closesIn: optionalPeriod("--closes", flags.closes),
        bidding: biddingOf(flags, currency),
        chooseWithin: optionalPeriod("--choose-within", flags.chooseWithin),
        bonus: flags.bonus === undefined ? undefined : parseMoney(flags.bonus, currency),
        eligibility: await eligibilityOf(cli, flags),
        configuration: await optionalFile(flags.configuration),
        parent: await parentOf(cli, flags.parent),
        ...(await termsOf(cli, flags, currency)),
      });
      const short = shortId("rfq", id);
      cli.done({
        message: "Published the RFQ.",
        fields: { rfq: idToText("rfq", id), ...filesField(cli, files) },
        next: [`trade bid create ${short} --price AMOUNT  # by a maker`, `trade rfq show ${short}`],
      });
    },
  );
}

interface BidFlags extends ResourceFlags {
  readonly price: string;
  readonly due?: string;
  readonly wait?: true;
}

function addBid(rfq: Command, sessionOf: SessionOf): void {
  const command = defineCommand(rfq, "bid", {
    summary: "Bid on an RFQ, or lower your open bid",
    details:
      "A sealed bid must be revealed after bidding closes, with `trade bid reveal` or --wait. Its secret is saved in your home directory.",
    examples: [
      'trade bid create "Wheel hub" --price 11.50 --as mia',
      'trade bid create "Wheel hub" --price 11.50 --wait --as max',
    ],
  })
    .argument("<rfq>", RFQ_ARGUMENT)
    .addOption(requiredOption("--price <amount>", "Your price per unit, including royalties"))
    .option("--due <duration>", "The time until you deliver (default: the RFQ's due date)")
    .option("--wait", "For a sealed bid, keep running until bidding closes, and then reveal it")
    .option("--machine <machine>", "The serial number of your machine (default: one that meets the criteria)")
    .option("--kit <kit>", "The published machine settings that you use")
    .option("--licence <licence>", "The licence on which the order reserves its units");
  onWrite(command, sessionOf, async (cli, name: string, flags: BidFlags) => {
    const { id, record } = await findRfq(cli.client, name, (it) => it.status === "OPEN");
    const { currency, version } = record.agreement;
    const { bid, isSealed } = await placeBid(cli.client, {
      rfq: id,
      unitPrice: (await cli.money(flags.price, currency)).amount,
      dueIn: optionalPeriod("--due", flags.due),
      ...(await resourcesOf(cli, version, flags)),
    });
    const short = shortId("rfq", id);
    const isWaiting = isSealed && flags.wait === true;
    cli.done({
      message: isSealed
        ? "Placed the sealed bid. It must be revealed after bidding closes."
        : "Placed the bid.",
      fields: { bid: idToText("bid", bid), rfq: idToText("rfq", id) },
      next: isWaiting ? [] : [isSealed ? `trade bid reveal ${short} --wait` : `trade rfq show ${short}`],
    });
    if (isWaiting) await reveal(cli, id, true);
  });
}

async function reveal(cli: Invocation, rfq: Id<"rfq">, shouldWait: boolean): Promise<void> {
  const { bid, status, order } = await revealBid(cli.client, { rfq, shouldWait });
  const results: Partial<Record<typeof status, string>> = {
    AWARDED: " It won.",
    RETURNED: " It did not win.",
  };
  cli.done({
    message: `Revealed the bid.${results[status] ?? ""}`,
    fields: { bid: idToText("bid", bid), status, order: order && idToText("ordr", order) },
    next: [
      order === undefined
        ? `trade rfq show ${shortId("rfq", rfq)}`
        : `production job start ${shortId("ordr", order)}`,
    ],
  });
}

function addReveal(rfq: Command, sessionOf: SessionOf): void {
  const command = defineCommand(rfq, "reveal", {
    summary: "Reveal your sealed bid after bidding closes",
    details:
      "Use the same home directory as for the bid. A bid that is not revealed in time loses its deposit.",
    examples: ['trade bid reveal "Wheel hub" --wait --as mia'],
  })
    .argument("<rfq>", RFQ_ARGUMENT)
    .option("--wait", "If bidding is still open, wait until it closes");
  onWrite(command, sessionOf, async (cli, name: string, flags: { readonly wait?: true }) => {
    const hasSealedBid = async (it: Rfq) =>
      it.until !== undefined && (await ownBid(cli.client, it))?.record.status === "SEALED";
    await reveal(cli, (await findRfq(cli.client, name, hasSealedBid)).id, flags.wait === true);
  });
}

async function findOwnRfq({ client }: Invocation, name: string, status: Rfq["status"]): Promise<Id<"rfq">> {
  const me = await client.me();
  return (await findRfq(client, name, (it) => it.status === status && equalBytes(it.buyer, me))).id;
}

function addChoose(rfq: Command, sessionOf: SessionOf): void {
  const command = defineCommand(rfq, "choose", {
    summary: "Pick the winner of an RFQ that you published with --choose-within",
    examples: ['trade rfq choose "Wheel hub" --maker mia --as cy'],
  })
    .argument("<rfq>", RFQ_ARGUMENT)
    .option("--maker <participant>", "Whose bid wins (default: the lowest price)");
  onWrite(command, sessionOf, async (cli, name: string, flags: { readonly maker?: string }) => {
    const maker = flags.maker === undefined ? undefined : await cli.participant(flags.maker);
    const { order } = await chooseBid(cli.client, { rfq: await findOwnRfq(cli, name, "CHOOSING"), maker });
    await orderDone(cli, order, "Chose the bid, which is now an order.");
  });
}

function addCancel(rfq: Command, sessionOf: SessionOf): void {
  const command = defineCommand(rfq, "cancel", {
    summary: "Cancel your RFQ before bidding closes",
    details: "If there are bids, the bidders share your deposit.",
    examples: ['trade rfq cancel "Wheel hub" --as cy'],
  }).argument("<rfq>", RFQ_ARGUMENT);
  onWrite(command, sessionOf, async (cli, name: string, _: object) => {
    const id = await findOwnRfq(cli, name, "OPEN");
    await cancelRfq(cli.client, { rfq: id });
    cli.done({ message: "Cancelled the RFQ.", fields: { rfq: idToText("rfq", id) } });
  });
}
