/** Reporting, suspending and retiring seals. */

import { op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { arbiterRoster, orders, type Seal, SINGLETON_KEY, units } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { isAtRest, topUnitOf } from "../../fields/units.ts";
import { requireOwnRole, requireStatus, viewerHasRole } from "../../records/checks.ts";
import { namedSeals } from "../../records/production-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitWithDocument, textDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import { sealFields } from "./seal-fields.ts";

async function requireSeal(client: TaskClient, id: Id<"seal">, status: Seal["status"]) {
  const seal = await client.require(namedSeals, id);
  requireStatus(`seal ${shortId("seal", id)}`, seal.status, [status], "Check the seal's state.");
  return seal;
}

const SHOW_SEAL = { WRONG_STATUS: "unit.seal.show" };

const ISSUER_NOTE = "The unit gets a warning, which only a vote of the validators can withdraw.";

async function holdsOrBuys(client: TaskClient, id: Id<"unit">): Promise<boolean> {
  const me = await client.me();
  const unit = await topUnitOf(client, await getIfReadable(client, units, id));
  const order = unit?.order && (await getIfReadable(client, orders, unit.order));
  const buyer = order?.shippedAt !== undefined && order.until !== undefined ? order.terms.buyer : undefined;
  return [unit?.owner, unit?.custodian, buyer].some((it) => it && equalBytes(it, me));
}

export const reportSeal = task({
  name: "dispute.create.seal",
  operations: ["seal.report"],
  title: "Report the seal",
  summary: "Report a unit's seal as suspect, against a bond",
  examples: ['WHEEL-HUB-1 --reason "The chip was glued on" --as cy'],
  input: {
    ...sealFields(async ({ status, issuer, unit: id }, { client, isMe }) => {
      if (status !== "ACTIVE" || id === undefined) return false;
      return isMe(issuer) || (await holdsOrBuys(client, id));
    }),
    reason: field.text("Reason", "The arbiters and the seal's issuer can read it", { isLong: true }),
    currency: field.currency("The currency of the bond, if the network has several"),
  },
  execute: (client, { seal, currency, reason }, run) =>
    submitWithDocument(client, run, textDocument(reason), async (digest) => {
      const { issuer, unit } = await requireSeal(client, seal, "ACTIVE");
      const isBonded = unit !== undefined && (await holdsOrBuys(client, unit));
      const title = `Report seal ${shortId("seal", seal)} as suspect`;
      if (!isBonded) {
        await client.confirm({ title, lines: [], notes: [ISSUER_NOTE] });
      } else {
        await client.confirm({
          title,
          lines: [
            { label: "Your bond", value: await client.money(await client.parameter("reportBond"), currency) },
          ],
          notes: ["You lose the bond only if an arbiter finds that the seal is genuine."],
        });
      }
      const arbiters = (await client.get(arbiterRoster, SINGLETON_KEY)) ?? [];
      return { readers: [issuer, ...arbiters], ops: op("seal.report", { seal, currency, digest }) };
    }),
  fixes: SHOW_SEAL,
  report: ({ input }) => ({
    message: "Reported the seal. If you deposited a bond, an arbiter must now decide.",
    next: [{ ...suggest("dispute.rule.seal", idToText("seal", input.seal)), by: "an arbiter" }],
  }),
  output: (out) => fileOutput(out),
});

export const ruleOnSeal = task({
  name: "dispute.rule.seal",
  operations: ["seal.clear"],
  audience: ["arbiter"],
  title: "Rule on the seal",
  summary: "Decide whether a suspect seal is genuine, as an arbiter",
  examples: ["WHEEL-HUB-1 --finding genuine --as arbiter"],
  input: {
    ...sealFields((it, viewer) => it.status === "SUSPECT" && viewerHasRole(viewer, "arbiter")),
    finding: field.choice("Finding", "Your decision", ["genuine", "counterfeit"]),
    reason: field
      .text("Reason", "The reasons for your decision. They are public", { isLong: true })
      .optional(),
  },
  inbox: ["seal.rule"],
  execute: (client, { seal, finding, reason }, run) =>
    submitWithDocument(
      client,
      run,
      reason === undefined ? undefined : textDocument(reason),
      async (digest) => {
        const isGenuine = finding === "genuine";
        await requireOwnRole(client, "arbiter");
        await requireSeal(client, seal, "SUSPECT");
        const effect = isGenuine
          ? "The seal becomes active if it was activated before, and a reporter loses its bond."
          : "The seal is retired, its unit is marked permanently, and a reporter's bond is returned.";
        const title = `Rule that seal ${shortId("seal", seal)} is ${finding}`;
        await client.confirm({ title, lines: [], notes: [effect] });
        return { readers: "public", ops: op("seal.clear", { seal, isGenuine, digest }) };
      },
    ),
  fixes: SHOW_SEAL,
  report: ({ shown }) => `Ruled that the seal is ${shown.finding}.`,
  output: (out) => fileOutput(out),
});

/** A seal in one of these states, for the owner of its unit. */
function ownSealFields(...statuses: readonly Seal["status"][]) {
  return sealFields(async ({ status, unit: id }, { client, isMe }) => {
    if (!statuses.includes(status)) return false;
    const unit = id && (await getIfReadable(client, units, id));
    return unit !== undefined && isMe(unit.owner) && (await isAtRest(client, unit));
  });
}

export const suspendSeal = task({
  name: "unit.seal.suspend",
  operations: ["seal.suspend"],
  title: "Suspend the seal",
  summary: "Suspend a seal, as its unit's owner",
  examples: ["WHEEL-HUB-1 --as cy"],
  input: ownSealFields("ACTIVE"),
  execute: (client, { seal }, run) =>
    run.submitOnly(async () => {
      await requireSeal(client, seal, "ACTIVE");
      return op("seal.suspend", { seal });
    }),
  fixes: SHOW_SEAL,
  report: "Suspended the seal.",
});

export const resumeSeal = task({
  name: "unit.seal.resume",
  operations: ["seal.resume"],
  title: "Resume the seal",
  summary: "Reactivate a suspended seal",
  examples: ["WHEEL-HUB-1 --as cy"],
  input: ownSealFields("SUSPENDED"),
  execute: (client, { seal }, run) =>
    run.submitOnly(async () => {
      await requireSeal(client, seal, "SUSPENDED");
      return op("seal.resume", { seal });
    }),
  fixes: SHOW_SEAL,
  report: "Resumed the seal.",
});

export const retireSeal = task({
  name: "unit.seal.retire",
  operations: ["seal.retire"],
  title: "Retire the seal",
  summary: "Retire a seal permanently, which frees its slot",
  examples: ["WHEEL-HUB-1 --as cy"],
  input: ownSealFields("BOUND", "ACTIVE", "SUSPENDED", "TAMPERED"),
  execute: (client, { seal }, run) =>
    run.submitOnly(async () => {
      const notes = [
        "Its unit is not genuine until a new seal is activated. This cannot be undone.",
        "If this seal was activated, a certifier must activate the new one, unless you made the unit from your own design.",
      ];
      await client.confirm({ title: `Retire seal ${shortId("seal", seal)}`, lines: [], notes });
      return op("seal.retire", { seal });
    }),
  report: "Retired the seal.",
});
