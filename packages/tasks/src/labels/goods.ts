/** Reads what the labels of lots, units and shipments show. */

import { listStock } from "@touchmark/api";
import { InputError, ignoreDenial } from "@touchmark/client";
import { lotGtin, unitGtin } from "@touchmark/client/light";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText, must } from "@touchmark/core";
import { labelUrl } from "@touchmark/standards/digital-link";
import { batches, isGs1Text, lots, type Shipment, tokenToText } from "@touchmark/state";
import { piecesOfLot } from "../domains/production/pieces.ts";
import { describeContent } from "../domains/purchasing/packing.ts";
import { readPacking } from "../domains/purchasing/shipment-page.ts";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName, resolve } from "../records/names.ts";
import { collectPages } from "../records/pages.ts";
import { resolveUnit } from "../records/production-names.ts";
import { findPiece } from "../records/serial-lookup.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Content } from "../shared/purchasing/packing-list.ts";
import type { Item, LogisticUnit } from "./layout.ts";

/** The lot with this id, or all of the caller's lots with this batch number or material. */
export async function findLots(client: TaskClient, text: string): Promise<readonly Id<"lot">[]> {
  if (/^lot1[a-z0-9]{4}/.test(text)) return [(await resolve(client, lots, text)).id];
  if (/^(?:unit|ship)1/.test(text)) return [];
  const query = { owner: await client.me(), batchNumber: text, signal: client.signal };
  const { items: found } = await collectPages((page) => client.api.call(listStock, { ...query, ...page }));
  if (new Set(found.map(({ record }) => record.version && idToText("vers", record.version))).size > 1) {
    throw new InputError(
      `several parts have a batch ${JSON.stringify(text)}`,
      "Name the lots by their ids.",
      "AMBIGUOUS",
    );
  }
  return found
    .toSorted((a, b) => (a.record.positions?.[0]?.first ?? 0) - (b.record.positions?.[0]?.first ?? 0))
    .map((it) => it.id);
}

/** One item for each piece of a serialised lot, and one for any other lot. */
export async function lotItems(client: TaskClient, id: Id<"lot">, base: string): Promise<readonly Item[]> {
  const lot = await client.require(lots, id);
  const token = idToText("lot", lot.batch ?? id);
  const gtin = await lotGtin(client, lot.batch ?? id).catch(ignoreDenial);
  // Raw material has no passport, so its code is only its id.
  if (lot.batch === undefined) {
    return [{ title: lot.class, maker: "", batch: shortId("lot", id), gtin, token, url: token }];
  }

  const { version, maker, number } = must(await client.get(batches, lot.batch), "the lot's batch");
  const texts = {
    title: await versionTitle(client, version),
    maker: await participantName(client, maker),
    batch: number,
  };
  if (lot.positions === undefined) return [{ ...texts, gtin, token, url: labelUrl(base, token, gtin) }];
  return (await piecesOfLot(client, id)).map((piece) => {
    const { serial } = piece;
    const link = gtin && isGs1Text(serial) ? { ...gtin, serial } : undefined;
    return { ...texts, serial, gtin: link, token: piece.token, url: labelUrl(base, piece.token, link) };
  });
}

export async function pieceItem(client: TaskClient, text: string, base: string): Promise<Item> {
  const piece = await findPiece(client, text);
  if (piece?.status !== "IN_STOCK") throw new InputError(`${text} is not in your stock`, "", "NOT_FOUND");
  const { serial } = piece;
  const { batch } = piece.token;
  const token = tokenToText(piece.token);
  const { version, maker, number } = must(await client.get(batches, batch), "the piece's batch");
  const ofBatch = await lotGtin(client, batch).catch(ignoreDenial);
  const gtin = ofBatch && isGs1Text(serial) ? { ...ofBatch, serial } : undefined;
  const names = { title: await versionTitle(client, version), maker: await participantName(client, maker) };
  return { ...names, batch: number, serial, gtin, token, url: labelUrl(base, token, gtin) };
}

export async function unitItem(client: TaskClient, text: string, base: string): Promise<Item> {
  const { id, record } = await resolveUnit(client, text);
  const token = idToText("unit", id);
  const gtin = await unitGtin(client, id);
  const title = await versionTitle(client, record.version);
  const maker = await participantName(client, record.maker);
  return { title, maker, serial: record.serial, gtin, token, url: labelUrl(base, token, gtin) };
}

/** Each pallet is followed by its cases. */
export async function logisticUnits(
  client: TaskClient,
  shipment: Shipment,
): Promise<readonly LogisticUnit[]> {
  const { reference } = shipment;
  const { goods, pallets, problem } = await readPacking(client, shipment);
  if (pallets.length === 0) {
    throw new InputError(
      `the shipment ${reference} lists no pallets`,
      problem ?? "A shipment gets SSCCs if it is despatched with a quantity per pallet or case.",
    );
  }

  const sender = await participantName(client, shipment.sender);
  const receiver = await participantName(client, shipment.receiver);
  const unitOf = (title: string, sscc: string, contents: readonly Content[]) => ({
    title,
    sscc,
    sender,
    receiver,
    reference,
    contents: contents.map((it) => describeContent(goods, it)),
  });

  return pallets.flatMap(({ sscc, contents, cases }, at) => [
    unitOf(`Pallet ${at + 1} of ${pallets.length}`, sscc, contents),
    ...cases.map((it, index) => unitOf(`Case ${index + 1} on pallet ${at + 1}`, it.sscc, it.contents)),
  ]);
}
