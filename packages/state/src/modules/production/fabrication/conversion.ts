/** PC-4: a piece of a serialised batch becomes a unit. */
import { must, Quantity } from "@touchmark/core";
import { acct, check, event, includesId, named, operation } from "@touchmark/engine";
import { unitCertificates } from "../../../records/certification.ts";
import { jobs } from "../../../records/fabrication.ts";
import {
  batchDetails,
  batches,
  lotId,
  lots,
  piecePosition,
  pieceSeeds,
  pieceSiblings,
} from "../../../records/materials.ts";
import { returnedPieces } from "../../../records/recalls.ts";
import { serialText, unitId, units } from "../../../records/units.ts";
import { made as unitMade } from "../../../shared/digital-thread/events.ts";
import { warrantyStarted } from "../../../shared/digital-thread/later-life-events.ts";
import { startWarrantyOnConversion } from "../../../shared/digital-thread/warranties.ts";
import { pieceSecret, unitOfPiece, verifyPieces } from "../../../shared/stock/piece-tokens.ts";
import { movePieces } from "../../../shared/stock/pieces.ts";
import { PIECE_CODES, removeFromLot, requireOpenLot } from "../../../shared/stock/stock.ts";
import { markAdded } from "../../../shared/warnings/events.ts";
import { linkGoods } from "../../../shared/warnings/links.ts";
import { createUnit } from "./new-units.ts";

const converted = event(
  "piece.converted",
  3170,
  { lot: lotId, owner: acct, position: piecePosition, into: unitId },
  named("owner"),
);

export const convertPiece = operation({
  name: "piece.convert",
  number: 3170,
  fields: { lot: lotId, position: piecePosition, serial: serialText, siblings: pieceSiblings },
  who: "The owner of the lot",
  rights: {
    staff: ["production", "warehouse", "quality", "integration"],
    session: "daily",
    // A claim for a refund or under a warranty starts with the conversion.
    essential: true,
  },
  staffCost: { none: "The piece stays in the company's stock, as a unit" },
  description:
    "Turn a piece of an OPEN lot into a unit. No job may have reserved any of the lot. `siblings` proves the serial number against the batch's root.",
  codes: [...PIECE_CODES, "LOT_RESERVED"],
  events: [converted, unitMade, markAdded, warrantyStarted],
  objects: (fields) => [fields.lot],
  run(ctx, { lot: id, position, serial, siblings }) {
    const lot = requireOpenLot(ctx, id);
    const { batch, owner, bestBefore } = lot;
    check(batch !== undefined && lot.positions !== undefined, "PIECES_MISMATCH", {
      reason: "the lot has no serial numbers",
    });
    // A reservation names no positions, so it could be for this piece.
    check(lot.reserved === 0, "LOT_RESERVED");
    ctx.reportGoods({ kind: "permit", effect: "consumption", id, quantity: 1 });
    const positions = [{ first: position, last: position }];
    removeFromLot(ctx, id, lot, { quantity: Quantity.of(1), positions }, "consumed");
    movePieces(ctx, batch, positions, id, "UNIT");

    const { hasher } = ctx.chain;
    const { seed, root } = ctx.require(pieceSeeds, batch);
    const secret = pieceSecret(hasher, seed, position);
    const isProven = verifyPieces(hasher, root, { first: position, pieces: [{ secret, serial }], siblings });
    check(isProven, "PIECES_MISMATCH", { reason: "the serial number is not this piece's" });

    const { passport, madeOn, verdict } = ctx.require(batches, batch);
    const job = must(ctx.require(batchDetails, batch).job, "the job of a serialised batch");
    const unit = unitOfPiece(hasher, { batch, position, secret });
    const fields = {
      serial,
      batch,
      passport,
      madeOn,
      bestBefore,
      owner,
      custodian: owner,
      // A failure arrives as a mark, which a vote can withdraw.
      quality: verdict === "PASS" ? verdict : ("NONE" as const),
      isVerdictStated: verdict === "PASS",
      fingerprints: [],
    };
    createUnit(ctx, job, ctx.require(jobs, job), fields, unit);
    // PC-9: a later lot's certificate would show the maker who has handled the piece.
    const kept = lot.certificates.filter((it) => includesId(ctx.require(lots, batch).certificates, it));
    if (kept.length > 0) ctx.put(unitCertificates, unit, kept);
    if (ctx.get(returnedPieces, { kind: "lot", id })) {
      ctx.put(returnedPieces, { kind: "unit", id: unit }, true);
    }
    linkGoods(ctx, [{ kind: "lot", id }], { kind: "unit", id: unit });
    startWarrantyOnConversion(ctx, unit, ctx.require(units, unit));
    ctx.emit(converted, { lot: id, owner, position, into: unit });
  },
});
