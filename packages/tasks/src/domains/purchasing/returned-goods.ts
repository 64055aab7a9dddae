/** Finds the caller's lots and units that came from one delivery. */
import { InputError } from "@touchmark/client";
import { formatQuantity, shortId } from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id, idFromText, isRejection, must, Quantity } from "@touchmark/core";
import {
  type AdjustedGoods,
  countPositions,
  lots,
  type Positions,
  type Shipment,
  subtractPositions,
} from "@touchmark/state";
import type { Found } from "../../records/names.ts";
import { findMine } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { quantityAtHand } from "../production/lists.ts";
import { requireAtHand } from "../production/unaccounted.ts";
import { type HeldLot, withUnaccounted } from "../production/whole-batch.ts";
import { differencesOf } from "./differences.ts";
import { readPacking } from "./shipment-page.ts";

type Stock = Found<"lot", HeldLot>;

const CONVERTED_PIECE =
  "A piece that was converted to a unit cannot be returned with its shipment. Ask the supplier for a credit note, and send the unit in a new shipment.";

/** The goods that these texts name. A quantity names no pieces, because the lowest ones may have been used. */
export async function namedGoods(client: TaskClient, shipment: Shipment, texts: readonly string[]) {
  const unitId = texts.find((it) => !isRejection(idFromText("unit", it)));
  if (unitId !== undefined) {
    throw new InputError(`${unitId} is a unit's id`, `Use the serial number. ${CONVERTED_PIECE}`);
  }
  const packing = await readPacking(client, shipment);
  const isQuantity = (text: string) => /^(?!https?:).*=/s.test(text);
  const parse = (rejected: readonly string[]) => differencesOf(packing, { rejected });
  const byPiece = parse(texts.filter((it) => !isQuantity(it)));
  const byQuantity = parse(texts.filter(isQuantity)).map((it) => ({ ...it, positions: undefined }));
  return [...byPiece, ...byQuantity].map(({ item, rejected: quantity, positions }) => {
    const { description, unit } = must(packing.goods[item], "the item");
    return { item, quantity, positions, description, unit };
  });
}

/** Blocked and quarantined lots come first, because they are the likely subject of a return. */
function stockFrom(own: readonly Stock[], delivered: Id<"lot">): readonly Stock[] {
  const known = new Set([bytesToKey(delivered)]);
  for (let size = 0; size < known.size;) {
    size = known.size;
    for (const { id, record } of own) {
      if (record.parents.length > 0 && record.parents.every((it) => known.has(bytesToKey(it)))) {
        known.add(bytesToKey(id));
      }
    }
  }
  return ["BLOCKED", "QUARANTINED", "OPEN"].flatMap((status) =>
    own.filter((it) => known.has(bytesToKey(it.id)) && it.record.status === status),
  );
}

function commonPositions(named: Positions, held: Positions = []): Positions {
  return subtractPositions(named, subtractPositions(named, held));
}

/** Only the sender's correction can be about goods that a receipt reported missing. */
async function sourcesOf(client: TaskClient, stock: readonly Stock[], isSender: boolean) {
  return isSender ? stock : await withUnaccounted(client, stock);
}

export async function pickAdjustedGoods(
  client: TaskClient,
  shipment: Shipment,
  input: { readonly goods: readonly string[]; readonly lot?: Id<"lot"> | undefined },
) {
  const isSender = equalBytes(shipment.sender, await client.me());
  const chosen = input.lot && [{ id: input.lot, record: await client.require(lots, input.lot) }];
  const own = chosen ?? (await findMine(client, lots, (it, me) => equalBytes(it.owner, me)));

  const items: AdjustedGoods[] = [];
  const lines: SummaryLine[] = [];
  const named = await namedGoods(client, shipment, input.goods);
  for (const { item, description: label, unit, ...wanted } of named) {
    const { goods, receipt } = must(shipment.items[item], "the item");
    if (goods.kind === "unit") {
      items.push({ item, lot: undefined, quantity: wanted.quantity });
      lines.push({ label, value: shortId("unit", goods.id) });
      continue;
    }

    const delivered = isSender ? goods.id : receipt?.lot;
    let missing: number = wanted.quantity;
    const candidates = chosen ?? (delivered ? stockFrom(own, delivered) : []);
    const sources = await sourcesOf(client, candidates, isSender);
    for (const { id: lot, record } of sources) {
      const positions = wanted.positions && commonPositions(wanted.positions, record.positions);
      const taken = items.reduce((sum, it) => sum + (it.lot && equalBytes(it.lot, lot) ? it.quantity : 0), 0);
      const quantity = positions
        ? countPositions(positions)
        : Math.min(missing, quantityAtHand(record) - record.reserved - taken);
      if (quantity <= 0) continue;
      requireAtHand({ id: lot, record }, taken + quantity);

      missing -= quantity;
      items.push({ item, lot, quantity: Quantity.of(quantity), positions });
      lines.push({ label, value: `${formatQuantity(quantity, unit)} from ${shortId("lot", lot)}` });
    }

    if (missing > 0 && wanted.positions) {
      throw new InputError(
        `your lots of ${label} from ${shipment.reference} no longer hold ${missing} of the named pieces`,
        `They were used, passed on or converted. ${CONVERTED_PIECE}`,
        "QUANTITY_EXCEEDED",
      );
    }
    if (missing > 0) {
      throw new InputError(
        `your unreserved stock of ${label} from ${shipment.reference} is short by ${formatQuantity(missing, unit)}`,
        "Name less, or name the lot. The supplier can credit goods that you no longer have.",
        "QUANTITY_EXCEEDED",
      );
    }
  }

  return { items, lines };
}
