import { shortId } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { offers } from "@touchmark/state";
import { participantName, resolve } from "@touchmark/tasks";
import { publishOffer, withdrawOffer } from "@touchmark/tasks/trade";
import type { Command } from "commander";
import { defineCommand, onWrite, parsePeriod } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import {
  addTermsFlags,
  CURRENCY_FLAG,
  designAndPrice,
  filesField,
  type ResourceFlags,
  resourcesOf,
  type TermsFlags,
  termsOf,
} from "../session/trade-flags.ts";
import { parseInteger, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

const QTY_MAX = 1_000_000;

interface PublishFlags extends TermsFlags, ResourceFlags {
  readonly price: string;
  readonly currency?: string;
  readonly qty: string;
  readonly leadTime: string;
  readonly expires: string;
  readonly firm?: true;
}

export function addOfferCommands(program: Command, sessionOf: SessionOf): void {
  const offer = group(program, "trade offer");
  const publish = defineCommand(offer, "publish", {
    summary: "Publish your price for making a design",
    details:
      "A buyer's `order create` then uses this price and these terms. The offer ends if the design's royalty changes. A percentage in the terms refers to the price of one unit.",
    examples: ['trade offer create "Wheel hub" --price 12.00 --lead-time 7d --terms sealed --as mia'],
  })
    .argument("<design>", "The design's title, or a version id")
    .addOption(requiredOption("--price <amount>", "The price per unit, including royalties"))
    .option(...CURRENCY_FLAG)
    .option("--qty <count>", "The most units that you offer", "100")
    .option("--lead-time <duration>", "The time from an order to its delivery", "14d")
    .option("--expires <duration>", "How long the offer stays open", "30d")
    .option("--firm", "Accept every order automatically. Each one holds your bond")
    .option("--machine <machine>", "The serial number of the machine to advertise, if you have several kinds")
    .option("--kit <kit>", "The published machine settings that you use")
    .option("--licence <licence>", "The licence on which a firm offer's orders reserve their units");
  onWrite(addTermsFlags(publish), sessionOf, async (cli, design: string, flags: PublishFlags) => {
    const { client } = cli;
    const { version, amount, currency } = await designAndPrice(cli, design, flags.price, flags.currency);
    const { offer: id, files } = await publishOffer(client, {
      version,
      currency: currency.code,
      unitPrice: amount,
      qty: parseInteger("--qty", flags.qty, 1, QTY_MAX),
      leadTime: parsePeriod("--lead-time", flags.leadTime),
      expiresIn: parsePeriod("--expires", flags.expires),
      isFirm: flags.firm,
      ...(await resourcesOf(cli, version, flags)),
      ...(await termsOf(cli, flags, currency)),
    });
    const maker = shellQuote(await participantName(client, await client.me()));
    cli.done({
      message: "Published the offer.",
      fields: { offer: idToText("offr", id), ...filesField(cli, files) },
      next: [
        `order create ${shellQuote(design)} --maker ${maker}  # by a buyer`,
        `trade offer show ${shortId("offr", id)}`,
      ],
    });
  });

  const withdraw = defineCommand(offer, "withdraw", {
    summary: "Close your offer",
    details: "Existing orders are not affected.",
    examples: ['trade offer cancel "Wheel hub" --as mia'],
  }).argument("<offer>", "The offer's id or id prefix, or the title of its design");
  onWrite(withdraw, sessionOf, async (cli, name: string, _: object) => {
    const me = await cli.client.me();
    const { id } = await resolve(cli.client, offers, name, {
      where: (it) => it.status === "OPEN" && equalBytes(it.maker, me),
      that: "of yours that is open",
    });
    await withdrawOffer(cli.client, { offer: id });
    cli.done({ message: "Withdrew the offer.", fields: { offer: idToText("offr", id) } });
  });
}
