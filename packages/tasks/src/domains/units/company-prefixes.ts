/** GS1 Company Prefixes, which registrars confirm. */

import { op } from "@touchmark/client";
import { requirePrefixFormat } from "@touchmark/client/text";
import { equalBytes, type Id } from "@touchmark/core";
import { companyPrefixes } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";

const PREFIX_FIELD = field.text("Company prefix", "The digits of the GS1 Company Prefix").positional();

/** Asks before a change makes printed labels stop resolving. */
async function confirmInvalidation(
  client: TaskClient,
  title: string,
  prefix: string,
  kept: readonly Id<"acct">[],
): Promise<void> {
  const current = await client.get(companyPrefixes, prefix);
  const brands = current === undefined ? [] : [current.holder, ...current.predecessors];
  const dropped = brands.filter((brand) => !kept.some((it) => equalBytes(it, brand)));
  if (dropped.length === 0) return;
  const names = await Promise.all(dropped.map((it) => participantName(client, it)));
  await client.confirm({
    title,
    lines: [{ label: "Invalidates the GTINs of", value: names.join(", ") }],
    notes: ["Labels with those GTINs will stop resolving."],
  });
}

export const confirmCompanyPrefix = task({
  name: "unit.gtin.confirm-prefix",
  operations: ["gtin.confirmPrefix"],
  audience: ["registrar"],
  title: "Confirm a company prefix",
  summary: "Confirm a participant's GS1 Company Prefix, as a registrar",
  details:
    "Check the participant's GS1 licence first. Confirming a prefix again replaces its holder, and invalidates the GTINs of every earlier holder that is not named as a predecessor.",
  examples: ["9529999 max --as registrar"],
  input: {
    prefix: PREFIX_FIELD,
    holder: field
      .participant("Holder", "The participant that holds the prefix")
      .flag("participant")
      .positional(),
    predecessors: field
      .participant("Predecessors", "An earlier holder whose GTINs stay valid")
      .list()
      .optional()
      .flag("predecessor"),
  },
  execute: (client, { prefix, holder, predecessors = [] }, run) =>
    run.submitOnly(async () => {
      requirePrefixFormat(prefix);
      await confirmInvalidation(client, `Confirm the company prefix ${prefix}`, prefix, [
        holder,
        ...predecessors,
      ]);
      return op("gtin.confirmPrefix", { prefix, holder, predecessors });
    }),
  report: ({ shown: { holder } }) => `Confirmed the company prefix of ${holder}.`,
  output: (out) => ({ prefix: out.text("Prefix", (it) => it.input.prefix) }),
});

export const revokeCompanyPrefix = task({
  name: "unit.gtin.revoke-prefix",
  operations: ["gtin.revokePrefix"],
  audience: ["registrar"],
  title: "Revoke a company prefix",
  summary: "Revoke a company prefix that you confirmed in error",
  details: "Every GTIN under the prefix stops resolving. Confirming the same holder again restores them.",
  examples: ["9529999 --as registrar"],
  input: { prefix: PREFIX_FIELD },
  execute: (client, { prefix }, run) =>
    run.submitOnly(async () => {
      requirePrefixFormat(prefix);
      await confirmInvalidation(client, `Revoke the company prefix ${prefix}`, prefix, []);
      return op("gtin.revokePrefix", { prefix });
    }),
  report: "Revoked the company prefix.",
  output: (out) => ({ prefix: out.text("Prefix", (it) => it.input.prefix) }),
});
