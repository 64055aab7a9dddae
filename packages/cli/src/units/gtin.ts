import { InputError } from "@touchmark/client";
import { findCompanyPrefix } from "@touchmark/client/light";
import { parseGtin } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { companyPrefixes, isCompanyPrefix, normalizeGtin } from "@touchmark/state";
import { participantName, suggest } from "@touchmark/tasks";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";

/** 8 and 12 digits can be a prefix or a GTIN, so both are tried. */
async function findPrefix({ client }: Invocation, text: string) {
  if (!isCompanyPrefix(text)) return await findCompanyPrefix(client, parseGtin(text));
  const [record, gtin] = [await client.get(companyPrefixes, text), normalizeGtin(text)];
  if (record !== undefined) return { prefix: text, ...record };
  return gtin === undefined ? undefined : await findCompanyPrefix(client, gtin);
}

async function showPrefix(cli: Invocation, text: string): Promise<void> {
  const found = await findPrefix(cli, text);
  if (found === undefined)
    throw new InputError(
      `no confirmed company prefix matches ${text}`,
      "A registrar can confirm one.",
      "NOT_FOUND",
      { fix: suggest("unit.gtin.confirm-prefix") },
    );
  const { isJson } = cli.session;
  const nameOf = async (id: Id<"acct">) =>
    isJson ? idToText("acct", id) : await participantName(cli.client, id);
  const predecessors = await Promise.all(found.predecessors.map(nameOf));
  cli.out.record({
    prefix: found.prefix,
    holder: await nameOf(found.holder),
    predecessors: isJson || predecessors.length > 0 ? predecessors : undefined,
    registrar: await nameOf(found.registrar),
  });
}

export const addGtinCommands = command("unit gtin show <gtin>", {
  summary: "Show the participant that a GTIN or a company prefix belongs to",
  details:
    "To show an item, run `touchmark unit show GTIN/SERIAL` or `touchmark production lot show GTIN/BATCH`.",
  examples: ["unit gtin show 9521234000013", "unit gtin show 9521234"],
}).onRead(showPrefix);
