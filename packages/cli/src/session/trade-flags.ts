/** The flags that orders, offers and RFQs share. */

import { existsSync } from "node:fs";
import type { CurrencyFormat } from "@touchmark/client/text";
import { type Duration, equalBytes, type Id, idToText } from "@touchmark/core";
import { designVersions, kits, licences, machines, ORDER_UNITS_MAX } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { type HashedFile, hashFile } from "@touchmark/tasks/files";
import {
  findOrder,
  IN_PRODUCTION,
  isPresetName,
  type OrderTerms,
  parseTermsFile,
  presetTerms,
  readTerms,
  TERMS,
  TERMS_PRESETS,
  type TermKey,
  termKeys,
  type WrittenTerms,
  writtenTerms,
} from "@touchmark/tasks/trade";
import { type Command, Option } from "commander";
import { usageError } from "../terminal/errors.ts";
import { fileInput, readText } from "../terminal/files.ts";
import { parseInteger } from "../terminal/flags.ts";
import { type Invocation, parsePeriod } from "./invocation.ts";

export interface TermsFlags {
  readonly terms?: string;
  readonly contract?: string;
  readonly [attribute: string]: unknown;
}

/** Add these after the command's own flags. */
export function addTermsFlags(command: Command): Command {
  const presets = Object.keys(TERMS_PRESETS).join(", ");
  const options = [
    new Option(
      "--terms <preset|file>",
      `A preset (${presets}) or a YAML file. See \`touchmark order terms --help\``,
    ),
    new Option("--contract <file>", "A contract document that is part of the terms"),
    ...termKeys().map((key) => new Option(`--${key} <${TERMS[key].argument}>`, TERMS[key].help)),
  ];
  for (const option of options) command.addOption(option.helpGroup("Terms (a flag overrides --terms):"));
  return command;
}

async function namedTerms(cli: Invocation, name: string | undefined): Promise<WrittenTerms> {
  if (name === undefined) return {};
  if (isPresetName(name)) return presetTerms(name);
  if (name === "-" || existsSync(name)) return parseTermsFile(name, await readText(cli.session.io, name));
  throw usageError(
    `--terms ${name} is neither a preset nor a file`,
    `The presets are ${Object.keys(TERMS_PRESETS).join(", ")}. \`touchmark order terms PRESET\` prints one as a file.`,
  );
}

export async function termsOf(
  cli: Invocation,
  flags: TermsFlags,
  currency: CurrencyFormat,
): Promise<{ readonly terms: OrderTerms; readonly contract: HashedFile | undefined }> {
  const values: Partial<Record<TermKey, string>> = {};
  for (const key of termKeys()) {
    const value = flags[new Option(`--${key}`).attributeName()];
    if (typeof value === "string") values[key] = value;
  }
  const written = { ...(await namedTerms(cli, flags.terms)), ...writtenTerms(values, (key) => `--${key}`) };
  return {
    terms: await readTerms(cli.client, written, currency),
    contract: await optionalFile(flags.contract),
  };
}

export async function hashedFile(path: string): Promise<HashedFile> {
  return await hashFile(await fileInput(path));
}

export async function optionalFile(path: string | undefined): Promise<HashedFile | undefined> {
  return path === undefined ? undefined : await hashedFile(path);
}

export function optionalPeriod(flag: string, text: string | undefined): Duration | undefined {
  return text === undefined ? undefined : parsePeriod(flag, text);
}

export function parseOrderQuantity(text: string): number {
  return parseInteger("--qty", text, 1, ORDER_UNITS_MAX);
}

export const CURRENCY_FLAG = [
  "--currency <code>",
  "The currency of all amounts (default: the design's)",
] as const;

export const PARENT_FLAG = ["--parent <order>", "Your own order, for which these units are parts"] as const;

export async function parentOf(
  { client }: Invocation,
  name: string | undefined,
): Promise<Id<"ordr"> | undefined> {
  return name === undefined
    ? undefined
    : (await findOrder(client, name, { by: ["maker"], in: IN_PRODUCTION })).id;
}

/** Finds the design, and parses a price in --currency, the currency written with it, or the design's. */
export async function designAndPrice(
  cli: Invocation,
  design: string,
  price: string,
  currency: string | undefined,
) {
  const { id: version, record } = await resolve(cli.client, designVersions, design);
  const hasOwnCurrency = /[A-Za-z]$/.test(price);
  return {
    version,
    ...(await cli.money(price, currency ?? (hasOwnCurrency ? undefined : record.currency))),
  };
}

export interface ResourceFlags {
  readonly kit?: string;
  readonly licence?: string;
  readonly machine?: string;
}

/** Resolves --kit, --licence and --machine. A name is looked up among the records that fit the version. */
export async function resourcesOf(
  { client }: Invocation,
  version: Id<"vers">,
  { kit, licence, machine }: ResourceFlags,
) {
  const isMe = async (id: Id<"acct">) => equalBytes(id, await client.me());
  const find = async <T>(text: string | undefined, lookUp: (text: string) => Promise<{ readonly id: T }>) =>
    text === undefined ? undefined : (await lookUp(text)).id;
  return {
    kit: await find(kit, (text) =>
      resolve(client, kits, text, { where: (it) => it.status === "LIVE" && equalBytes(it.version, version) }),
    ),
    licence: await find(licence, (text) =>
      resolve(client, licences, text, {
        where: (it) => it.status === "ACTIVE" && equalBytes(it.version, version) && isMe(it.grantee),
      }),
    ),
    machine: await find(machine, (text) =>
      resolve(client, machines, text, { where: (it) => isMe(it.owner) }),
    ),
  };
}

/** The ids of stored documents as an output field. JSON has a list, and text has one line. */
export function filesField({ session }: Invocation, files: readonly Id<"file">[]) {
  const ids = files.map((it) => idToText("file", it));
  if (session.isJson) return { files: ids };
  return ids.length === 0 ? {} : { files: ids.join(" ") };
}
