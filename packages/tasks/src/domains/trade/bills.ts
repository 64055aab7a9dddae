/** Bills of materials, an order's sub-orders, and installing its parts. All reads are proven. */

import { listAssemblies } from "@touchmark/api";
import { type FieldsOf, InputError, ignoreDenial, op } from "@touchmark/client";
import { readUnitLinks } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { type Amount, bytesToHex, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  acceptedBy,
  type BillLine,
  type BillLines,
  bills,
  deviations,
  hasDefaulted,
  matchBill,
  minimumOf,
  type Order,
  orderOutcomes,
  orders,
  outputKeyOf,
  type PartCount,
  type PublicUnit,
  type Rfq,
  rfqs,
  type SubOrder,
  subOrders,
  suppliedBy,
  type Unit,
  type UnitDetails,
  units,
  versionsOfLine,
} from "@touchmark/state";
import type { ShownState } from "../../declarations/state-rule.ts";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { despiteWarningsField, marksOfUnit } from "../../fields/warnings.ts";
import { addRevisions, readBillLines } from "../../records/bill-lines.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import type { Found } from "../../records/names.ts";
import { detailedUnits, namedUnits } from "../../records/production-names.ts";
import { findMine } from "../../records/related.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { counted } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { orderField, orderOutput, orderReport, requireOrderFor, suggestShowOrder } from "./order-checks.ts";
import { orderState, rfqState } from "./states.ts";

export interface BillPart {
  readonly version: Id<"vers">;
  readonly title: string;
  /** For one unit of the assembly. */
  readonly quantity: number;
}

function totalsByVersion(counts: readonly PartCount[]): readonly PartCount[] {
  const totals = new Map<string, PartCount>();
  for (const { version, quantity } of counts) {
    totals.set(bytesToHex(version), {
      version,
      quantity: quantity + (totals.get(bytesToHex(version))?.quantity ?? 0),
    });
  }
  return [...totals.values()];
}

function stillNeeded(line: BillLine, filled: bigint): readonly PartCount[] {
  const quantity = Number(minimumOf(line, 1) - filled);
  return line.isInstalled && line.item.kind === "version" && quantity > 0
    ? [{ version: line.item.version, quantity }]
    : [];
}

/** The parts that one unit needs if no substitute is used. */
export function partsToInstall(lines: BillLines): readonly PartCount[] {
  return totalsByVersion(lines.flatMap((it) => stillNeeded(it, 0n)));
}

async function installedLinesOf(client: TaskClient, { hasBill, terms }: Order): Promise<BillLines> {
  return hasBill ? (await readBillLines(client, terms.version)).filter((it) => it.isInstalled) : [];
}

/** Up to `limit` versions that have this one as a part. Each is proven, but a node can omit some. */
export async function findAssemblies(
  client: TaskClient,
  part: Id<"vers">,
  limit: number,
): Promise<readonly Id<"vers">[]> {
  const page = await client.api
    .call(listAssemblies, { id: part, limit, signal: client.signal })
    .catch(ignoreDenial);
  const found: Id<"vers">[] = [];
  for (const { version } of page?.items.slice(0, limit) ?? []) {
    if ((await client.get(bills, version))?.lines.some(suppliedBy([{ version: part }]))) found.push(version);
  }
  return found;
}

export interface AssemblyState extends Found<"unit", UnitDetails> {
  readonly parts: readonly PublicUnit[];
  readonly isComplete: boolean;
}

/** The parts that are installed in each of these units. */
async function readAssemblies(
  client: Pick<TaskClient, "get" | "require">,
  ids: readonly Id<"unit">[],
): Promise<readonly AssemblyState[]> {
  const assemblies: AssemblyState[] = [];
  for (const id of ids) {
    const record = await client.require(detailedUnits, id);
    const links = await readUnitLinks(client, id, record);
    const parts = await Promise.all(links.parts.map((it) => client.require(namedUnits, it.unit)));
    assemblies.push({ id, record, parts, isComplete: record.matchesBill !== false });
  }
  return assemblies;
}

function countOf(version: Id<"vers">, { parts }: AssemblyState): number {
  return parts.filter((it) => equalBytes(it.version, version)).length;
}

export interface SubOrderDetails {
  readonly quantity: number;
  readonly status: Order["status"] | Rfq["status"];
  readonly state: ShownState;
  /** Whether it can still supply parts. */
  readonly isOpen: boolean;
  /** Undefined until an RFQ is awarded. The price is then the RFQ's maximum. */
  readonly maker: Id<"acct"> | undefined;
  readonly unitPrice: Amount;
  readonly currency: string;
  /** The units that a settled order paid for. An order also settles after a default. */
  readonly paidUnits: number;
}

async function detailsOf(client: TaskClient, entry: SubOrder): Promise<SubOrderDetails | undefined> {
  if (entry.order !== undefined) {
    const order = await getIfReadable(client, orders, entry.order);
    if (order === undefined) return undefined;
    const { quantity, maker, unitPrice, currency } = order.terms;
    const { status, until } = order;
    const outcome = status === "SETTLED" ? await client.get(orderOutcomes, entry.order) : undefined;
    const paidUnits = outcome?.kind === "settled" ? outcome.units : 0;
    const isOpen = until !== undefined && !hasDefaulted(order);
    return { quantity, maker, unitPrice, currency, status, state: orderState.of(order), isOpen, paidUnits };
  }

  const rfq = entry.rfq && (await getIfReadable(client, rfqs, entry.rfq));
  if (rfq === undefined) return undefined;
  const { agreement, status, maxUnitPrice: unitPrice } = rfq;
  // The RFQ can have been awarded since the entry was read.
  const isOpen = status !== "CANCELLED" && status !== "FAILED";
  return {
    quantity: agreement.quantity,
    maker: undefined,
    unitPrice,
    currency: agreement.currency,
    status,
    state: rfqState.of(rfq),
    isOpen,
    paidUnits: 0,
  };
}

export interface OrderPart extends BillPart {
  /** For all units of the order. */
  readonly needed: number;
  readonly installed: number;
  /** `details` is undefined unless the caller is a party to the sub-order. */
  readonly subOrders: readonly (SubOrder & { readonly details: SubOrderDetails | undefined })[];
}

/** One entry for each part that the order requires. Empty if its design has no bill that the caller may read. */
export async function readOrderParts(
  client: TaskClient,
  { id, record: order }: Found<"ordr", Order>,
): Promise<readonly OrderPart[]> {
  const lines = partsToInstall(await installedLinesOf(client, order));
  if (lines.length === 0) return [];
  const [entries = [], assemblies] = await Promise.all([
    client.get(subOrders, id),
    readAssemblies(client, order.units),
  ]);
  return await Promise.all(
    lines.map(async ({ version, quantity }) => ({
      version,
      quantity,
      title: await versionTitle(client, version),
      needed: quantity * order.terms.quantity,
      installed: assemblies.reduce((sum, it) => sum + (it.isComplete ? quantity : countOf(version, it)), 0),
      subOrders: await Promise.all(
        entries
          .filter((it) => equalBytes(it.version, version))
          .map(async (it) => ({ ...it, details: await detailsOf(client, it) })),
      ),
    })),
  );
}

/** The number of parts that no open or settled sub-order covers, and that are not installed. */
export function unorderedParts({ needed, installed, subOrders: entries }: OrderPart): number {
  const total = (count: (details: SubOrderDetails) => number) =>
    entries.reduce((sum, { details }) => sum + (details === undefined ? 0 : count(details)), 0);
  const inHand = Math.max(
    installed,
    total((it) => it.paidUnits),
  );
  return Math.max(0, needed - inHand - total((it) => (it.isOpen ? it.quantity : 0)));
}

/** The ledger checks the same (BM-4), but names neither the parts nor the fix. */
export async function checkSubOrder(
  client: TaskClient,
  {
    parent,
    version,
    quantity,
  }: Pick<BillPart, "version" | "quantity"> & { readonly parent?: Id<"ordr"> | undefined },
): Promise<void> {
  if (parent === undefined) return;

  const record = await requireOrderFor(client, parent, "make", "ship");
  const installed = await installedLinesOf(client, record);
  const accepted = await addRevisions(client, installed, () => [{ version }], record.placedAt);
  const lines = accepted.filter(suppliedBy([{ version }]));
  // The messages below do not describe lines that leave the maker a choice.
  if (lines.some((it) => versionsOfLine(it).length > 1 || minimumOf(it, 1) < it.max)) return;

  const parts = await readOrderParts(client, { id: parent, record });
  const part = parts.find((it) => equalBytes(it.version, version));
  const name = shortId("ordr", parent);
  if (part === undefined) {
    throw new InputError(
      `${await versionTitle(client, version)} is not in the bill of materials of order ${name}`,
      parts.length === 0
        ? "That order's design has no parts. Leave out the parent order."
        : `The bill lists: ${parts.map((it) => `${it.title} (${shortId("vers", it.version)})`).join(", ")}.`,
      "NOT_IN_BILL",
    );
  }

  const open = part.subOrders.reduce((sum, { details }) => sum + (details?.isOpen ? details.quantity : 0), 0);
  if (open + quantity > part.needed) {
    throw new InputError(
      `order ${name} needs ${part.needed} × ${part.title}, and open sub-orders cover ${open}`,
      `Order at most ${Math.max(0, part.needed - open)}.`,
      "PARTS_ALREADY_ORDERED",
      { fix: suggestShowOrder(parent) },
    );
  }
}

/** Whether `owner` can install the unit, and it would count towards a bill. */
export function isUsablePart(unit: Unit, owner: Id<"acct">): boolean {
  const isHeld = [unit.owner, unit.custodian].every((it) => it !== undefined && equalBytes(it, owner));
  const isFree = unit.offer === undefined && unit.lien === undefined && unit.flag === "none";
  return unit.status === "LIVE" && unit.quality !== "FAIL" && isHeld && isFree;
}

async function availableParts(
  client: TaskClient,
  order: Id<"ordr">,
  parts: readonly Id<"unit">[] | undefined,
  lines: BillLines,
) {
  const me = await client.me();
  const isInBill = acceptedBy(lines);
  const fits = (it: Unit) => isUsablePart(it, me) && isInBill(it);

  if (parts !== undefined) {
    const given: Found<"unit", Unit>[] = [];
    for (const id of parts) given.push({ id, record: await client.require(units, id) });
    return given.filter((it) => fits(it.record));
  }

  const bought = ((await client.get(subOrders, order)) ?? []).flatMap((it) => it.order ?? []);
  const isBought = ({ record }: Found<"unit", Unit>) =>
    bought.some((it) => record.order !== undefined && equalBytes(it, record.order));

  const usable: Found<"unit", Unit>[] = [];
  for (const unit of await findMine(client, units, fits)) {
    const { maker, job, batch } = unit.record;
    // DV-3: the order cannot use its maker's own goods that have a deviation.
    const deviation =
      equalBytes(maker, me) && (await getIfReadable(client, deviations, outputKeyOf(job, batch)));
    if (!deviation) usable.push(unit);
  }

  return usable.toSorted((a, b) => Number(isBought(b)) - Number(isBought(a)));
}

/** For example `2.1` for the first part of the bill's second line. */
function takeSlot(used: Set<string>, line: number): string {
  let number = 1;
  while (used.has(`${line + 1}.${number}`)) number++;
  const slot = `${line + 1}.${number}`;
  used.add(slot);
  return slot;
}

/** Completes the assemblies in turn. Their installed parts count first. */
function planInstalls(
  lines: BillLines,
  assemblies: readonly AssemblyState[],
  available: readonly Found<"unit", Unit>[],
) {
  const supplyOf = (version: Id<"vers">, id?: Id<"unit">) => ({ id, version, quantity: 1 });
  const stock = new Set(available.map((it) => supplyOf(it.record.version, it.id)));

  const installs: FieldsOf<"unit.install">[] = [];
  const lacking: PartCount[] = [];

  for (const { id: into, record, parts } of assemblies) {
    const match = matchBill(
      lines,
      [...parts.map((it) => supplyOf(it.version)), ...stock],
      [(it) => minimumOf(it, 1)],
    );

    const slots = new Set(record.parts.map((it) => it.slot));
    for (const { supply, taken } of match.supplies) {
      if (supply.id === undefined || taken === 0) continue;
      stock.delete(supply);
      const slot = takeSlot(slots, lines.findIndex(suppliedBy([supply])));
      installs.push({ unit: supply.id, into, slot });
    }

    lacking.push(...match.lines.flatMap((it) => stillNeeded(it.line, it.filled)));
  }
  return { installs, lacking: totalsByVersion(lacking) };
}

export const assembleOrder = task({
  name: "order.assemble",
  operations: ["unit.install"],
  audience: ["maker"],
  title: "Install the parts",
  summary: "Install the parts that an order's units need, as its maker",
  details: "Repeat this when more parts arrive.",
  examples: ['"Wheel module" --as mia'],
  inbox: ["order.assemble"],
  input: {
    order: orderField(["make", "ship"], {
      where: (it) => it.hasBill === true && it.status !== "ACCEPTED",
    }).positional(),
    parts: field
      .record(units, {
        label: "Parts",
        hint: "A unit to install. Default: those from the order's sub-orders, and then your stock",
      })
      .list()
      .flag("part")
      .optional(),
    acknowledgeWarnings: despiteWarningsField,
  },
  async execute(client, input, run) {
    if (await run.hasEffects()) client.reportResumed();

    const order = await requireOrderFor(client, input.order, "make", "ship");
    const listed = await installedLinesOf(client, order);
    if (listed.length === 0) {
      throw new InputError(
        "the order's design has no bill of materials",
        "You can still install a single part.",
        "NOT_FOUND",
        { fix: suggest("unit.install") },
      );
    }

    const assemblies = await readAssemblies(client, order.units);
    const allParts = async () => [
      ...assemblies.flatMap((it) => it.parts),
      ...(await findMine(client, units, isUsablePart)).map((it) => it.record),
    ];
    const lines = await addRevisions(client, listed, allParts, order.placedAt);

    const available = await availableParts(client, input.order, input.parts, lines);
    const { installs, lacking } = planInstalls(lines, assemblies, available);
    const missing: BillPart[] = [];
    for (const it of lacking) missing.push({ ...it, title: await versionTitle(client, it.version) });

    // A step is named after its parts, because a resumed run has other parts left.
    for (const batch of batchesOf(installs)) {
      const step = `install ${batch.map((it) => bytesToHex(it.unit))}`;
      await run.submit(step, () => Promise.all(batch.map((it) => installOperation(client, it))));
    }
    return { installed: installs.length, missing };
  },
  async report({ client, input, result: { installed, missing } }) {
    const message = `Installed ${counted(installed, "part")}.`;
    const report = await orderReport(client, input.order, message);
    if (missing.length === 0) return report;
    const parent = shortId("ordr", input.order);
    return {
      ...report,
      message: `${message} Order or make the missing parts.`,
      next: missing.map((it) =>
        suggest("trade.rfq.create", idToText("vers", it.version), { quantity: `${it.quantity}`, parent }),
      ),
    };
  },
  output: (out) => ({
    ...orderOutput(out),
    installed: out.integer("Installed", (it) => it.result.installed),
    missing: out.texts("Missing", (it) =>
      it.result.missing.map((line) => `${line.quantity} × ${line.title}`),
    ),
  }),
});

async function installOperation(client: TaskClient, install: FieldsOf<"unit.install">) {
  return op("unit.install", { ...install, acknowledged: await marksOfUnit(client, install.unit) });
}

/** BM-2: throws unless every unit of the order has the parts of its bill. */
export async function requireAssembled(client: TaskClient, id: Id<"ordr">, order: Order): Promise<void> {
  const incomplete =
    order.hasBill && (await readAssemblies(client, order.units)).find((it) => !it.isComplete);
  if (!incomplete) return;
  const counts = await Promise.all(
    partsToInstall(await installedLinesOf(client, order)).map(
      async ({ version, quantity }) =>
        `${countOf(version, incomplete)} of ${quantity} × ${await versionTitle(client, version)}`,
    ),
  );
  throw new InputError(
    `the parts of ${incomplete.record.serial} do not match the bill of materials: it has ${counts.join(", ")}`,
    "Remove extra or failed parts, and install the missing ones.",
    "NOT_READY_TO_SHIP",
    { fix: suggest("order.assemble", idToText("ordr", id)) },
  );
}
