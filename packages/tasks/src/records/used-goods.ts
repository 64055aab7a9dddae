/**
 * Makes a user acknowledge the warnings on goods before a step sends or consumes them. `task()` installs this check for
 * every step of every task. It works from the step's operations, so a task cannot forget it. However, a new operation
 * that sends or consumes goods is checked only once `usedGoods` lists it.
 *
 * Used goods are the lots and units that an operation sends or consumes, also inside a request for approval. Returns to
 * a supplier and write-offs do not count, because they are how a company gets rid of bad goods. Nor does a unit that a
 * carrier or a workshop offers for its owner. `job.produce` is skipped, because its lots were checked when the job was
 * opened. A warning is either a past best-before date or a mark, which is the ledger's note of a recall, a failed
 * inspection or a similar problem.
 *
 * A warning is acknowledged in one of two ways. The caller sets the task's field `acknowledgeWarnings`, or the client
 * has the option `asksForAcknowledgement`, and so asks the user separately. Otherwise the step fails before it is
 * signed. A failure that has been resolved is shown, but needs no acknowledgement. This check is the client's own:
 * acknowledging a warning does not make the ledger accept goods that it refuses, such as blocked ones.
 *
 * A node must not be able to make marked or expired goods look clean. Dates and the existence of a mark are therefore
 * read with proofs, and only the reasons for a mark come from the node's index. If the node denies a read, that is
 * itself a warning that needs an acknowledgement.
 */

import { InputError, ignoreDenial } from "@touchmark/client";
import { formatDate, printable, shortId } from "@touchmark/client/text";
import { decode, equalBytes, type Id, idToText, isRejection, must } from "@touchmark/core";
import {
  acknowledgementOfUnit,
  batches,
  lots,
  type Op,
  orders,
  publicLots,
  publicUnits,
  recallCounts,
  refusalOfMarks,
  registry,
  requestedOperations,
  type ShipmentItem,
  units,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import type { Run } from "../runtime/run.ts";
import type { Summary } from "../runtime/summary.ts";
import { versionTitle } from "./design-metadata.ts";
import { namedUnits } from "./production-names.ts";
import { describeWarning, readWarnings, warningsOf } from "./warnings.ts";

/** `name` is for goods whose record the caller may not read, such as those that it receives. */
export type UsedGoods = ShipmentItem["goods"] & { readonly name?: string };

export const UNCHECKED =
  "The node did not show the records of the goods, so their warnings could not be checked.";

/** Decodes the operations of a request. Undefined if the requester has stored anything but a list of operations. */
export function operationsOf({ operations }: { readonly operations: Uint8Array }): readonly Op[] | undefined {
  const decoded = decode(requestedOperations(registry), operations);
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: the registry's schema decodes only its own operations
  return isRejection(decoded) || decoded.length === 0 ? undefined : (decoded as readonly Op[]);
}

/** A request for approval is followed by the operations that it asks for. */
export function withRequested(ops: readonly Op[]): readonly Op[] {
  return ops.flatMap((it) => [it, ...((it.kind === "approval.request" && operationsOf(it)) || [])]);
}

export function usedLots(portions: readonly { readonly lot: Id<"lot"> }[]): readonly UsedGoods[] {
  return portions.map((it) => ({ kind: "lot", id: it.lot }));
}

function usedUnits(ids: readonly Id<"unit">[]): readonly UsedGoods[] {
  return ids.map((id) => ({ kind: "unit", id }));
}

/** A return to the maker must stay easy. A carrier or a workshop only passes on what the owner has sent. */
async function isOwnersDespatch(client: TaskClient, id: Id<"unit">, to: Id<"acct">): Promise<boolean> {
  const { owner, maker } = await client.require(units, id);
  return !equalBytes(to, maker) && owner !== undefined && equalBytes(owner, await client.me());
}

/** A return to a supplier and a write-off have none. */
export async function usedGoods(client: TaskClient, op: Op): Promise<readonly UsedGoods[]> {
  switch (op.kind) {
    case "job.open":
      return usedLots(op.lots);
    case "job.produce":
    case "job.declare":
      return usedLots(op.consumed);
    case "job.amend":
      return usedLots(op.added);
    case "delivery.send":
      return usedLots(op.items);
    case "shipment.despatch":
      return op.items.flatMap((it) => (it.kind === "lot" ? usedLots([it]) : usedUnits([it.unit])));
    case "order.ship":
      return usedUnits((await client.require(orders, op.order)).units);
    case "unit.offer":
      return (await isOwnersDespatch(client, op.unit, op.to)) ? usedUnits([op.unit]) : [];
    case "unit.install":
      return usedUnits([op.unit]);
    case "service.record":
      return usedUnits(op.installed.map((it) => it.unit));
    default:
      return [];
  }
}

async function nameOf(client: TaskClient, goods: UsedGoods): Promise<string> {
  if (goods.name !== undefined) return goods.name;
  if (goods.kind === "unit") return (await client.require(namedUnits, goods.id)).serial;
  const lot = await getIfReadable(client, lots, goods.id);
  const batch = await client.get(batches, lot?.batch ?? goods.id);
  if (batch?.number) return `${await versionTitle(client, batch.version)}, batch ${batch.number}`;
  const name = batch ? await versionTitle(client, batch.version) : (lot?.class ?? "Lot");
  return `${name} (${shortId("lot", goods.id)})`;
}

function idsOf(used: readonly UsedGoods[]) {
  return {
    lot: used.flatMap((it) => (it.kind === "lot" ? [it.id] : [])),
    unit: used.flatMap((it) => (it.kind === "unit" ? [it.id] : [])),
  };
}

/** The dates are in the public records, so a node can hide one only by denying the read, which is a warning too. */
export async function expiryLines(
  client: TaskClient,
  used: readonly UsedGoods[],
): Promise<readonly string[]> {
  const ids = idsOf(used);
  const records = {
    lot: (await client.getMany(publicLots, ids.lot)).values(),
    unit: (await client.getMany(publicUnits, ids.unit)).values(),
  };
  const lines: string[] = [];
  for (const goods of used) {
    const bestBefore = records[goods.kind].next().value?.bestBefore;
    if (bestBefore !== undefined && bestBefore <= client.now()) {
      lines.push(printable(`Expired on ${formatDate(bestBefore)}: ${await nameOf(client, goods)}.`));
    }
  }
  return lines;
}

/** The ids, as text, of the goods whose warning a proof shows. */
async function provenWarned(client: TaskClient, used: readonly UsedGoods[]): Promise<ReadonlySet<string>> {
  const ids = idsOf(used);
  const counts = await client.getMany(
    recallCounts,
    ids.lot.map((id) => ({ kind: "lot", id }) as const),
  );
  const marked = ids.lot.filter((_, at) => refusalOfMarks(counts[at], undefined) !== undefined);
  const warned = new Set(marked.map((it) => idToText("lot", it)));

  const entries = new Map<string, Uint8Array | undefined>();
  for (const [at, unit] of (await client.getMany(publicUnits, ids.unit)).entries()) {
    const id = must(ids.unit[at], "a unit");
    // MT-8: the ledger refuses to install an unserviceable unit, and its refusal says why.
    if (unit === undefined || unit.isUnserviceable) continue;
    const marks = await withProvenState(client, (it) => acknowledgementOfUnit(it, id, unit), { entries });
    if (marks !== undefined) warned.add(idToText("unit", id));
  }
  return warned;
}

interface MarkLine {
  readonly text: string;
  readonly isResolved: boolean;
}

/**
 * Describes each recall, failed inspection or other mark on the goods. The node supplies the reasons, which have no
 * proof. It cannot hide a mark: goods with a proven mark get a line even if the node reports no open reason.
 */
async function describeMarks(client: TaskClient, used: readonly UsedGoods[]): Promise<readonly MarkLine[]> {
  const textOf = (it: UsedGoods) => idToText<string>(it.kind, it.id);
  const proven = await provenWarned(client, used);
  const reported = await readWarnings(client.api, used.map(textOf));

  const lines: MarkLine[] = [];
  for (const goods of used) {
    const id = textOf(goods);
    const reasons: MarkLine[] = warningsOf(reported, [id]).map((warning) => ({
      text: describeWarning(warning),
      isResolved: warning.kind === "failureResolved",
    }));
    if (proven.has(id) && reasons.every((it) => it.isResolved)) {
      reasons.push({ text: "The ledger has a warning, but the node reports no reason.", isResolved: false });
    }
    if (reasons.length === 0) continue;

    const name = await nameOf(client, goods);
    for (const { text, isResolved } of reasons) lines.push({ text: `${name}. ${text}`, isResolved });
  }
  return lines;
}

export interface GoodsWarnings {
  /** Each names its goods. */
  readonly warnings: readonly string[];
  /** False if there are only resolved failures, about which a person has decided already (QU-4). */
  readonly needsAcknowledgement: boolean;
}

export async function readGoodsWarnings(
  client: TaskClient,
  used: readonly UsedGoods[],
): Promise<GoodsWarnings> {
  const marks = await describeMarks(client, used);
  const expired = await expiryLines(client, used);
  return {
    warnings: [...new Set([...marks.map((it) => printable(it.text)), ...expired])],
    needsAcknowledgement: expired.length > 0 || marks.some((it) => !it.isResolved),
  };
}

/** Throws unless the caller has acknowledged the warnings, or its confirmation will ask for that. */
export function requireAcknowledged(client: TaskClient, found: GoodsWarnings, isAcknowledged: boolean): void {
  if (!found.needsAcknowledgement || isAcknowledged || client.options.asksForAcknowledgement) return;
  const fix = "To use these goods anyway, repeat the request and acknowledge the warnings.";
  const advice = [...found.warnings.map((it) => `Warning: ${it}`), fix].join("\n");
  const error = new InputError("the goods have a warning", advice, "WARNING_UNACKNOWLEDGED");
  error.field = "acknowledgeWarnings";
  throw error;
}

async function warningsOfStep(client: TaskClient, ops: readonly Op[]): Promise<GoodsWarnings> {
  const used: UsedGoods[] = [];
  // RC-14: the output of a job uses the lots that were checked when it was opened, and the ledger checks them again.
  for (const op of withRequested(ops)) {
    if (op.kind !== "job.produce") used.push(...(await usedGoods(client, op)));
  }
  return await readGoodsWarnings(client, used);
}

/** Checks the goods of each of the run's steps, and adds their warnings to the step's last summary. */
export function guardGoods(client: TaskClient, run: Run, isAcknowledged: boolean): void {
  run.checkGoods = async (summaries, ops): Promise<readonly Summary[]> => {
    const unchecked = { warnings: [UNCHECKED], needsAcknowledgement: true };
    const found = (await warningsOfStep(client, ops).catch(ignoreDenial)) ?? unchecked;
    if (found.warnings.length === 0) return summaries;
    requireAcknowledged(client, found, isAcknowledged);
    const last = summaries.at(-1) ?? { title: "These goods have a warning", lines: [] };
    const warnings = [...new Set([...found.warnings, ...(last.warnings ?? [])])];
    return [...summaries.slice(0, -1), { ...last, ...found, warnings }];
  };
}
