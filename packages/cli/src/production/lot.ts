import { formatMeasurement, parseMeasurement, shortId, timeFromText } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Lot, lots, programmes } from "@touchmark/state";
import { type Found, findMine, resolve, resolveAnyLot } from "@touchmark/tasks";
import { textDocument } from "@touchmark/tasks/files";
import {
  acceptLot,
  blockLot,
  changeLot,
  mergeLots,
  offerLot,
  registerLot,
  splitLot,
  writeOffMaterial,
} from "@touchmark/tasks/production";
import type { Command } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import {
  fileField,
  type OfferFlags,
  optionalFile,
  optionalPeriod,
  parseOffer,
  withOfferFlags,
} from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

async function findOwnLot(cli: Invocation, text: string): Promise<Found<"lot", Lot>> {
  const me = await cli.client.me();
  const where = (it: Lot) => equalBytes(it.owner, me) && (it.status === "OPEN" || it.status === "BLOCKED");
  return await resolve(cli.client, lots, text, { where, that: "in your stock" });
}

async function describe(cli: Invocation, id: Id<"lot">): Promise<string> {
  const { left, unit, class: material } = await cli.client.require(lots, id);
  return `${formatMeasurement(left, unit)} of ${material}`;
}

interface RegisterFlags {
  /** False for --no-programme. */
  readonly programme?: string | false;
  readonly produced?: string;
  readonly shelfLife?: string;
  readonly document?: string;
}

function parseProduced(text: string | undefined) {
  if (text === undefined) return undefined;
  const time = timeFromText(text.includes("T") ? text : `${text}T00:00Z`, Date.now());
  if (time !== undefined) return time;
  throw usageError(
    `invalid --produced ${JSON.stringify(text)}`,
    "Write a date such as 2026-03-31, or 2026-03-31T12:00Z.",
  );
}

function addStockCommands(noun: Command, sessionOf: SessionOf): void {
  const register = defineCommand(noun, "register <material> <quantity>", {
    summary: "Register a lot of material that you produced, as a supplier",
    examples: ["production lot create PLA 25kg --shelf-life 730d --as sue"],
  })
    .option(
      "--programme <id>",
      "The programme that certifies it (default: your only active one for the material)",
    )
    .option("--no-programme", "Register it as uncertified")
    .option("--produced <date>", "When it was produced, such as 2026-03-31 (default: now)")
    .option("--shelf-life <duration>", "How long after production it may be used")
    .option(
      "--document <file>",
      "For example a certificate of analysis. It is stored encrypted: share it with `file grant`",
    );
  onWrite(register, sessionOf, async (cli, material: string, quantity: string, flags: RegisterFlags) => {
    const named =
      typeof flags.programme === "string"
        ? await resolve(cli.client, programmes, flags.programme)
        : undefined;
    const { lot, programme, ...stored } = await registerLot(cli.client, {
      material,
      quantity: parseMeasurement(quantity),
      programme: flags.programme === false ? "none" : named?.id,
      producedAt: parseProduced(flags.produced),
      shelfLife: optionalPeriod("--shelf-life", flags.shelfLife),
      document: await optionalFile(flags.document),
    });
    cli.done({
      message: `Registered ${await describe(cli, lot)}${programme === undefined ? ", without a programme" : ""}.`,
      fields: {
        lot: idToText("lot", lot),
        programme: programme && idToText("prog", programme),
        ...fileField(stored),
      },
      next: [`production lot transfer ${shortId("lot", lot)} --to MAKER`],
    });
  });

  const split = defineCommand(noun, "split <lot> <quantities...>", {
    summary: "Split new lots off a lot",
    examples: ["production lot split PLA 5kg 2.5kg --as mia"],
  });
  onWrite(split, sessionOf, async (cli, name: string, quantities: readonly string[]) => {
    const { id } = await findOwnLot(cli, name);
    const parts = await splitLot(cli.client, { lot: id, quantities: quantities.map(parseMeasurement) });
    const fields = { lots: parts.lots.map((it) => idToText("lot", it)) };
    cli.done({ message: `Split the lot. It has ${await describe(cli, id)} left.`, fields });
  });

  const merge = defineCommand(noun, "merge <lots...>", {
    summary: "Merge lots of one material and programme into a new lot",
    details: "Give the ids of the lots, or a material to merge all your open lots of it.",
    examples: ["production lot merge PLA --as mia"],
  }).option("--document <file>", "A record of the mixing. It is stored encrypted");
  onWrite(merge, sessionOf, async (cli, names: readonly string[], flags: { readonly document?: string }) => {
    const [first = "", second] = names;
    const isOpen = (it: Lot, me: Id<"acct">) =>
      equalBytes(it.owner, me) && it.status === "OPEN" && it.class === first;
    const found =
      second === undefined
        ? await findMine(cli.client, lots, isOpen)
        : await Promise.all(names.map((it) => findOwnLot(cli, it)));
    const result = await mergeLots(cli.client, {
      lots: found.map((it) => it.id),
      document: await optionalFile(flags.document),
    });
    const fields = { lot: idToText("lot", result.lot), ...fileField(result) };
    cli.done({ message: `Merged ${found.length} lots into ${await describe(cli, result.lot)}.`, fields });
  });

  const writeOff = defineCommand(noun, "write-off <lot> <quantity>", {
    summary: "Write off material that was lost, spoiled or destroyed",
    examples: ["production lot write-off PLA 250g --as mia"],
  });
  onWrite(writeOff, sessionOf, async (cli, name: string, quantity: string) => {
    const { id } = await findOwnLot(cli, name);
    await writeOffMaterial(cli.client, { lot: id, quantity: parseMeasurement(quantity) });
    cli.done({
      message: `The lot has ${await describe(cli, id)} left.`,
      fields: { lot: idToText("lot", id) },
    });
  });
}

function addTransferCommands(noun: Command, sessionOf: SessionOf): void {
  const transfer = defineCommand(noun, "transfer <lot>", {
    summary: "Offer a lot, or a part of it, to another participant",
    examples: ["production lot transfer PLA --quantity 5kg --to max --price 90 --as mia"],
  }).option("--quantity <quantity>", "Split off and offer only this much, such as 5kg");
  onWrite(
    withOfferFlags(transfer),
    sessionOf,
    async (cli, name: string, flags: OfferFlags & { readonly quantity?: string }) => {
      const { id } = await findOwnLot(cli, name);
      const quantity = flags.quantity === undefined ? undefined : parseMeasurement(flags.quantity);
      const { lot } = await offerLot(cli.client, { lot: id, quantity, ...(await parseOffer(cli, flags)) });
      cli.done({
        message: `Offered ${await describe(cli, lot)} to ${flags.to}.`,
        fields: { lot: idToText("lot", lot) },
        next: [`production lot accept ${shortId("lot", lot)} --as RECIPIENT`],
      });
    },
  );

  const accept = defineCommand(noun, "accept <lot>", {
    summary: "Accept a lot that is offered to you, and pay its price",
    examples: ["production lot accept PLA --as max"],
  });
  onWrite(accept, sessionOf, async (cli, name: string) => {
    const me = await cli.client.me();
    const where = ({ offer }: Lot) => offer !== undefined && equalBytes(offer.to, me);
    const { id } = await resolve(cli.client, lots, name, { where, that: "that is offered to you" });
    await acceptLot(cli.client, { lot: id });
    cli.done({ message: `You now own ${await describe(cli, id)}.`, fields: { lot: idToText("lot", id) } });
  });

  const rescind = defineCommand(noun, "rescind <lot>", {
    summary: "Cancel or decline the offer of a lot",
    examples: ["production lot cancel-transfer PLA --as mia"],
  });
  onWrite(rescind, sessionOf, async (cli, name: string) => {
    const me = await cli.client.me();
    const where = ({ offer, owner }: Lot) =>
      offer !== undefined && (equalBytes(offer.to, me) || equalBytes(owner, me));
    const { id } = await resolve(cli.client, lots, name, { where, that: "that is offered by or to you" });
    await changeLot(cli.client, { lot: id, action: "rescind" });
    cli.done({ message: "Cancelled the offer.", fields: { lot: idToText("lot", id) } });
  });
}

export function addLotCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "production lot");
  addStockCommands(noun, sessionOf);
  addTransferCommands(noun, sessionOf);
  const withdraw = defineCommand(noun, "withdraw <lot>", {
    summary: "Withdraw an unused lot that you registered by mistake",
    examples: ["production lot withdraw PLA --as sue"],
  });
  onWrite(withdraw, sessionOf, async (cli, name: string) => {
    const { id } = await findOwnLot(cli, name);
    await changeLot(cli.client, { lot: id, action: "withdraw" });
    cli.done({ message: "Withdrew the lot.", fields: { lot: idToText("lot", id) } });
  });

  const block = defineCommand(noun, "block <lot>", {
    summary: "Block a lot, as the certifier of its programme",
    details:
      "The lot cannot be used or transferred, and units made from it are no longer reported as genuine.",
    examples: ['production lot block lot1k3v9x2mq --reason "Contaminated" --as certifier'],
  }).addOption(requiredOption("--reason <text>", "Why. It is public"));
  onWrite(block, sessionOf, async (cli, name: string, flags: { readonly reason: string }) => {
    const { id } = await resolveAnyLot(cli.client, name);
    const result = await blockLot(cli.client, { lot: id, document: textDocument(flags.reason) });
    const next = [`production lot trace ${shortId("lot", id)}`];
    cli.done({
      message: "Blocked the lot.",
      fields: { lot: idToText("lot", id), ...fileField(result) },
      next,
    });
  });

  const unblock = defineCommand(noun, "unblock <lot>", {
    summary: "Unblock a lot, as its certifier or the standards body",
    examples: ["production lot unblock PLA --as certifier"],
  });
  onWrite(unblock, sessionOf, async (cli, name: string) => {
    const { id } = await resolveAnyLot(cli.client, name, {
      where: (it) => it.isBlocked,
      that: "that is blocked",
    });
    await changeLot(cli.client, { lot: id, action: "unblock" });
    cli.done({ message: "Unblocked the lot.", fields: { lot: idToText("lot", id) } });
  });
}
