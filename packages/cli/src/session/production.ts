/** Flags and lookups that the commands for machines, material, jobs, units and seals share. */

import { InputError } from "@touchmark/client";
import { type FileInput } from "@touchmark/client/files";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Machine, machines, type Order, orders, type PublicUnit } from "@touchmark/state";
import { type Found, resolve, resolveStandard, resolveUnit } from "@touchmark/tasks";
import { type DocumentResult } from "@touchmark/tasks/files";
import { type TransferOffer } from "@touchmark/tasks/payments";
import { type Command, Option } from "commander";
import { usageError } from "../terminal/errors.ts";
import { fileInput } from "../terminal/files.ts";
import { requiredOption } from "../terminal/flags.ts";
import { type Invocation, parsePeriod } from "./invocation.ts";

export function optionalFile(path: string | undefined): Promise<FileInput | undefined> {
  return path === undefined ? Promise.resolve(undefined) : fileInput(path);
}

export function optionalPeriod(flag: string, text: string | undefined) {
  return text === undefined ? undefined : parsePeriod(flag, text);
}

/** The output field for a stored document. */
export function fileField({ file }: DocumentResult): { readonly file: string | undefined } {
  return { file: file && idToText("file", file) };
}

export function verdictOption(): Option {
  return requiredOption("--verdict <verdict>", "The result").choices(["pass", "fail"]);
}

export function parseVerdict(text: string): "PASS" | "FAIL" {
  return text === "pass" ? "PASS" : "FAIL";
}

export interface OfferFlags {
  readonly to: string;
  readonly price?: string;
  readonly currency?: string;
  readonly expires: string;
}

export function withOfferFlags(command: Command): Command {
  return command
    .addOption(requiredOption("--to <participant>", "The recipient"))
    .option("--price <amount>", "What the recipient pays on accepting, such as 12.50 (default: nothing)")
    .option("--currency <code>", "Currency of the price (default: the network's only one)")
    .option("--expires <duration>", "How long the recipient has to accept", "7d");
}

/** Undefined if the amount is absent or zero. */
export async function optionalPrice(
  cli: Invocation,
  text: string | undefined,
  currency?: string,
): Promise<TransferOffer["price"]> {
  const money = text === undefined ? undefined : await cli.money(text, currency);
  return money && money.amount > 0 ? { amount: money.amount, currency: money.currency.code } : undefined;
}

export async function parseOffer(cli: Invocation, flags: OfferFlags): Promise<TransferOffer> {
  return {
    to: await cli.participant(flags.to),
    price: await optionalPrice(cli, flags.price, flags.currency),
    expiresIn: parsePeriod("--expires", flags.expires),
  };
}

/** Uses the fallback if the first lookup finds nothing, so that the workflow can say why that record does not fit. */
export async function orElse<T>(first: Promise<T>, fallback: () => Promise<T>): Promise<T> {
  try {
    return await first;
  } catch (error) {
    if (error instanceof InputError && error.code === "NOT_FOUND") return await fallback();
    throw error;
  }
}

export async function optionalStandard(
  cli: Invocation,
  text: string | undefined,
): Promise<Id<"stnd"> | undefined> {
  return text === undefined ? undefined : (await resolveStandard(cli.client, text)).id;
}

/** Among machines with one serial number, prefers those that the caller owns or is offered. */
export async function findMachine({ client }: Invocation, text: string): Promise<Found<"mach", Machine>> {
  const me = await client.me();
  const where = (it: Machine) =>
    it.status !== "RETIRED" && (equalBytes(it.owner, me) || equalBytes(it.offer ?? it.owner, me));
  return await orElse(resolve(client, machines, text, { where }), () => resolve(client, machines, text));
}

export interface UnitFlags {
  readonly maker?: string;
}

export function makerOption(): Option {
  return new Option(
    "--maker <participant>",
    "The unit's maker. Different makers can use the same serial number",
  );
}

export async function findUnit(
  cli: Invocation,
  text: string,
  flags: UnitFlags = {},
): Promise<Found<"unit", PublicUnit>> {
  const maker = flags.maker === undefined ? undefined : await cli.participant(flags.maker);
  return await resolveUnit(cli.client, text, { maker });
}

export interface UnitsFlags extends UnitFlags {
  readonly order?: string;
}

export function withUnitsFlags(command: Command): Command {
  return command
    .option("--order <order>", "Use all units of this order, by its design's title or id")
    .addOption(makerOption());
}

/** The units that are named one by one, or those of an order that has not ended. */
export async function findUnits(
  cli: Invocation,
  texts: readonly string[],
  flags: UnitsFlags,
): Promise<readonly Id<"unit">[]> {
  if ((flags.order === undefined) === (texts.length === 0))
    throw usageError("name the units or their order", "Give serial numbers, or --order, but not both.");
  if (flags.order === undefined) {
    const found = new Map<string, Id<"unit">>();
    for (const text of texts) {
      const { id } = await findUnit(cli, text, flags);
      found.set(idToText("unit", id), id);
    }
    return [...found.values()];
  }
  const me = await cli.client.me();
  const isParty = ({ terms }: Order) =>
    [terms.maker, terms.inspector, terms.buyer].some((it) => it && equalBytes(it, me));
  const isWithMaker = (it: Order) => it.status === "MAKING" || it.status === "READY";
  const isShipped = (it: Order) => it.status === "SHIPPED" || it.status === "DELIVERED";
  const text = flags.order;
  const { record } = await orElse(
    resolve(cli.client, orders, text, { where: (it) => isWithMaker(it) && isParty(it) }),
    () =>
      resolve(cli.client, orders, text, {
        where: (it) => isWithMaker(it) || isShipped(it),
        that: "in production or delivery",
      }),
  );
  if (record.units.length > 0) return record.units;
  throw new InputError(
    "the order has no units yet",
    "Its maker records them with `touchmark job finish`.",
    "WRONG_STATUS",
  );
}
