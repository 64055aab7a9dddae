/** Chooses the lots for a job, and finds what is missing. */

import { formatMeasurement } from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id, type Nanos, Quantity } from "@touchmark/core";
import {
  certificateStatus,
  certificates,
  type Lot,
  type LotQuantities,
  lots,
  orders,
} from "@touchmark/state";
import { type Found, type TaskClient, withProvenState } from "@touchmark/tasks/internal";
import { byExpiryThenAge, findOpenLots, isLotMarked } from "@touchmark/tasks/internal/production";
import type { AgentContext } from "./context.ts";
import type { AgentPolicy, MaterialSource } from "./policy.ts";
import type { Need } from "./recipe.ts";

/** The order for which stock is chosen. An RFQ has no id yet. */
interface StockUse {
  readonly order?: Id<"ordr"> | undefined;
  readonly dueAt: Nanos;
}

export interface Allocation {
  readonly lots: LotQuantities;
  /** Each has the missing quantity, and the lots that cover the rest. */
  readonly shortages: readonly (Need & { readonly lots: readonly Id<"lot">[] })[];
}

/** For example "44g of black PLA". */
export function describeNeed({ quantity, unit, colour, class: name }: Need): string {
  return `${formatMeasurement(quantity, unit)} of ${colour === undefined ? "" : `${colour} `}${name}`;
}

function isSameMaterial(a: Pick<Need, "class" | "unit">, b: Pick<Need, "class" | "unit">): boolean {
  return a.class === b.class && a.unit === b.unit;
}

/** In order of preference. */
export function sourcesOf({ purchasing }: AgentPolicy, need: Need): readonly MaterialSource[] {
  const sources = purchasing?.sources ?? [];
  return sources.filter((it) => isSameMaterial(it, need) && it.colour === (need.colour ?? it.colour));
}

/** Whether the certificates include a valid one for each standard. */
export function meetsStandards(
  client: TaskClient,
  issued: readonly Id<"cert">[],
  standards: Need["standards"],
): Promise<boolean> {
  return withProvenState(client, (state) =>
    standards.every((standard) =>
      issued.some((id) => {
        const record = state.get(certificates, id);
        const isAbout = record !== undefined && equalBytes(record.standard, standard);
        return isAbout && certificateStatus(state, id, client.now()) === "VALID";
      }),
    ),
  );
}

/** The lots without a warning that no other order is counting on. The order's own lots come first. */
async function readStock(
  { client, commitments }: AgentContext,
  needs: readonly Need[],
  { order, dueAt }: StockUse,
) {
  const fits = (it: Lot) =>
    it.status === "OPEN" &&
    (it.bestBefore ?? dueAt) >= dueAt &&
    needs.some((need) => isSameMaterial(it, need));

  const own: Found<"lot", Lot>[] = [];
  // They are read by id, because a node that omits them from a list would make the agent buy them again.
  for (const id of (await commitments.find({ order }))?.lots ?? []) {
    own.push({ id, record: await client.require(lots, id) });
  }

  const assigned = new Set((await commitments.open()).flatMap((it) => it.lots.map(bytesToKey)));
  const free = (await findOpenLots(client, fits))
    .filter((it) => !assigned.has(bytesToKey(it.id)))
    .toSorted((a, b) => byExpiryThenAge(a.record, b.record));

  const stock: Found<"lot", Lot>[] = [];
  for (const lot of [...own, ...free]) {
    if (fits(lot.record) && !(await isLotMarked(client, lot.id))) stock.push(lot);
  }
  return stock;
}

/** The stock that accepted orders will use. The ledger reserves it only when their jobs open. */
export async function promisedStock({ client, commitments }: AgentContext): Promise<LotQuantities> {
  const promised: LotQuantities[] = [];
  for (const { order, stock } of await commitments.open()) {
    if (order !== undefined && (await client.require(orders, order)).status === "ACCEPTED") {
      promised.push(stock);
    }
  }
  return promised.flat();
}

/** Needs for the same material are served in their order, so put the one with a colour or standards first. */
export async function allocateStock(
  ctx: AgentContext,
  needs: readonly Need[],
  use: StockUse,
  promised: LotQuantities = [],
): Promise<Allocation> {
  const stock = (await readStock(ctx, needs, use)).map((it) => ({
    ...it,
    taken: 0,
    free: promised.reduce(
      (left, { lot, quantity }) => left - (equalBytes(lot, it.id) ? quantity : 0),
      it.record.left - it.record.reserved,
    ),
  }));
  const shortages: Allocation["shortages"][number][] = [];
  for (const need of needs) {
    const hasColour = ({ version }: Lot) =>
      need.colour === undefined ||
      sourcesOf(ctx.policy, need).some((it) => version && equalBytes(it.version, version));
    const candidates = stock.filter((it) => isSameMaterial(it.record, need));
    let missing = need.quantity;
    for (const lot of candidates.filter((it) => hasColour(it.record))) {
      const quantity = Math.min(missing, lot.free - lot.taken);
      if (quantity <= 0 || !(await meetsStandards(ctx.client, lot.record.certificates, need.standards))) {
        continue;
      }
      lot.taken += quantity;
      missing -= quantity;
    }
    if (missing === 0) continue;
    const used = candidates.filter((it) => it.taken > 0).map((it) => it.id);
    const earlier = shortages.find((it) => isSameMaterial(it, need));
    if (earlier === undefined) {
      shortages.push({ ...need, quantity: missing, lots: used });
    } else {
      shortages[shortages.indexOf(earlier)] = {
        ...earlier,
        quantity: earlier.quantity + missing,
        lots: used,
      };
    }
  }
  const taken = stock.filter((it) => it.taken > 0);
  return { shortages, lots: taken.map((it) => ({ lot: it.id, quantity: Quantity.of(it.taken) })) };
}
