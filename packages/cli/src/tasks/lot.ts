import {
  acceptLot,
  blockLot,
  changeLot,
  equalBytes,
  type Found,
  findMine,
  formatMeasurement,
  type Id,
  idToText,
  type Lot,
  lots,
  mergeLots,
  offerLot,
  parseMeasurement,
  programmes,
  registerLot,
  resolve,
  resolveAnyLot,
  shortId,
  splitLot,
  textDocument,
  timeFromText,
  writeOffMaterial,
} from "@touchmark/client";
import type { Command } from "commander";
import { usageError } from "../common/errors.ts";
import { requiredOption, subcommand } from "../common/flags.ts";
import {
  fileField,
  type OfferFlags,
  optionalFile,
  optionalPeriod,
  parseOffer,
  withOfferFlags,
} from "../common/production.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onWrite, type Task } from "../common/task.ts";

async function findOwnLot(task: Task, text: string): Promise<Found<"lot", Lot>> {
  const me = await task.client.me();
  const where = (it: Lot) => equalBytes(it.owner, me) && (it.status === "OPEN" || it.status === "BLOCKED");
  return await resolve(task.client, lots, text, { where, that: "in your stock" });
}

async function describe(task: Task, id: Id<"lot">): Promise<string> {
  const { left, unit, class: material } = await task.client.require(lots, id);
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

function addStockTasks(noun: Command, sessionOf: SessionOf): void {
  const register = defineTask(noun, "register <material> <quantity>", {
    summary: "Register a lot of material that you produced, as a supplier",
    examples: ["lot register PLA 25kg --shelf-life 730d --as sue"],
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
  onWrite(register, sessionOf, async (task, material: string, quantity: string, flags: RegisterFlags) => {
    const named =
      typeof flags.programme === "string"
        ? await resolve(task.client, programmes, flags.programme)
        : undefined;
    const { lot, programme, ...stored } = await registerLot(task.client, {
      material,
      quantity: parseMeasurement(quantity),
      programme: flags.programme === false ? "none" : named?.id,
      producedAt: parseProduced(flags.produced),
      shelfLife: optionalPeriod("--shelf-life", flags.shelfLife),
      document: await optionalFile(flags.document),
    });
    task.done({
      message: `Registered ${await describe(task, lot)}${programme === undefined ? ", without a programme" : ""}.`,
      fields: {
        lot: idToText("lot", lot),
        programme: programme && idToText("prog", programme),
        ...fileField(stored),
      },
      next: [`lot transfer ${shortId("lot", lot)} --to MAKER`],
    });
  });

  const split = defineTask(noun, "split <lot> <quantities...>", {
    summary: "Split new lots off a lot",
    examples: ["lot split PLA 5kg 2.5kg --as mia"],
  });
  onWrite(split, sessionOf, async (task, name: string, quantities: readonly string[]) => {
    const { id } = await findOwnLot(task, name);
    const parts = await splitLot(task.client, { lot: id, quantities: quantities.map(parseMeasurement) });
    const fields = { lots: parts.lots.map((it) => idToText("lot", it)) };
    task.done({ message: `Split the lot. It has ${await describe(task, id)} left.`, fields });
  });

  const merge = defineTask(noun, "merge <lots...>", {
    summary: "Merge lots of one material and programme into a new lot",
    details: "Give the ids of the lots, or a material to merge all your open lots of it.",
    examples: ["lot merge PLA --as mia"],
  }).option("--document <file>", "A record of the mixing. It is stored encrypted");
  onWrite(merge, sessionOf, async (task, names: readonly string[], flags: { readonly document?: string }) => {
    const [first = "", second] = names;
    const isOpen = (it: Lot, me: Id<"acct">) =>
      equalBytes(it.owner, me) && it.status === "OPEN" && it.class === first;
    const found =
      second === undefined
        ? await findMine(task.client, lots, isOpen)
        : await Promise.all(names.map((it) => findOwnLot(task, it)));
    const result = await mergeLots(task.client, {
      lots: found.map((it) => it.id),
      document: await optionalFile(flags.document),
    });
    const fields = { lot: idToText("lot", result.lot), ...fileField(result) };
    task.done({ message: `Merged ${found.length} lots into ${await describe(task, result.lot)}.`, fields });
  });

  const writeOff = defineTask(noun, "write-off <lot> <quantity>", {
    summary: "Write off material that was lost, spoiled or destroyed",
    examples: ["lot write-off PLA 250g --as mia"],
  });
  onWrite(writeOff, sessionOf, async (task, name: string, quantity: string) => {
    const { id } = await findOwnLot(task, name);
    await writeOffMaterial(task.client, { lot: id, quantity: parseMeasurement(quantity) });
    task.done({
      message: `The lot has ${await describe(task, id)} left.`,
      fields: { lot: idToText("lot", id) },
    });
  });
}

function addTransferTasks(noun: Command, sessionOf: SessionOf): void {
  const transfer = defineTask(noun, "transfer <lot>", {
    summary: "Offer a lot, or a part of it, to another participant",
    examples: ["lot transfer PLA --quantity 5kg --to max --price 90 --as mia"],
  }).option("--quantity <quantity>", "Split off and offer only this much, such as 5kg");
  onWrite(
    withOfferFlags(transfer),
    sessionOf,
    async (task, name: string, flags: OfferFlags & { readonly quantity?: string }) => {
      const { id } = await findOwnLot(task, name);
      const quantity = flags.quantity === undefined ? undefined : parseMeasurement(flags.quantity);
      const { lot } = await offerLot(task.client, { lot: id, quantity, ...(await parseOffer(task, flags)) });
      task.done({
        message: `Offered ${await describe(task, lot)} to ${flags.to}.`,
        fields: { lot: idToText("lot", lot) },
        next: [`lot accept ${shortId("lot", lot)} --as RECIPIENT`],
      });
    },
  );

  const accept = defineTask(noun, "accept <lot>", {
    summary: "Accept a lot that is offered to you, and pay its price",
    examples: ["lot accept PLA --as max"],
  });
  onWrite(accept, sessionOf, async (task, name: string) => {
    const me = await task.client.me();
    const where = ({ offer }: Lot) => offer !== undefined && equalBytes(offer.to, me);
    const { id } = await resolve(task.client, lots, name, { where, that: "that is offered to you" });
    await acceptLot(task.client, { lot: id });
    task.done({ message: `You now own ${await describe(task, id)}.`, fields: { lot: idToText("lot", id) } });
  });

  const rescind = defineTask(noun, "rescind <lot>", {
    summary: "Cancel or decline the offer of a lot",
    examples: ["lot rescind PLA --as mia"],
  });
  onWrite(rescind, sessionOf, async (task, name: string) => {
    const me = await task.client.me();
    const where = ({ offer, owner }: Lot) =>
      offer !== undefined && (equalBytes(offer.to, me) || equalBytes(owner, me));
    const { id } = await resolve(task.client, lots, name, { where, that: "that is offered by or to you" });
    await changeLot(task.client, { lot: id, action: "rescind" });
    task.done({ message: "Cancelled the offer.", fields: { lot: idToText("lot", id) } });
  });
}

export function addLotTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "lot");
  addStockTasks(noun, sessionOf);
  addTransferTasks(noun, sessionOf);
  const withdraw = defineTask(noun, "withdraw <lot>", {
    summary: "Withdraw an unused lot that you registered by mistake",
    examples: ["lot withdraw PLA --as sue"],
  });
  onWrite(withdraw, sessionOf, async (task, name: string) => {
    const { id } = await findOwnLot(task, name);
    await changeLot(task.client, { lot: id, action: "withdraw" });
    task.done({ message: "Withdrew the lot.", fields: { lot: idToText("lot", id) } });
  });

  const block = defineTask(noun, "block <lot>", {
    summary: "Block a lot, as the certifier of its programme",
    details:
      "The lot cannot be used or transferred, and units made from it are no longer reported as genuine.",
    examples: ['lot block lot1k3v9x2mq --reason "Contaminated" --as certifier'],
  }).addOption(requiredOption("--reason <text>", "Why. It is public"));
  onWrite(block, sessionOf, async (task, name: string, flags: { readonly reason: string }) => {
    const { id } = await resolveAnyLot(task.client, name);
    const result = await blockLot(task.client, { lot: id, document: textDocument(flags.reason) });
    const next = [`lot trace ${shortId("lot", id)}`];
    task.done({
      message: "Blocked the lot.",
      fields: { lot: idToText("lot", id), ...fileField(result) },
      next,
    });
  });

  const unblock = defineTask(noun, "unblock <lot>", {
    summary: "Unblock a lot, as its certifier or the standards body",
    examples: ["lot unblock PLA --as certifier"],
  });
  onWrite(unblock, sessionOf, async (task, name: string) => {
    const { id } = await resolveAnyLot(task.client, name, {
      where: (it) => it.isBlocked,
      that: "that is blocked",
    });
    await changeLot(task.client, { lot: id, action: "unblock" });
    task.done({ message: "Unblocked the lot.", fields: { lot: idToText("lot", id) } });
  });
}
