/** PC-6: proves what the label of a piece or of a batch refers to. */
import type { PieceProof } from "@touchmark/api";
import { equalBytes, type Id, idFromText, isRejection, toId } from "@touchmark/core";
import {
  type Batch,
  batches,
  lotHandle,
  PAGE_PIECES,
  type PiecePlace,
  type PieceToken,
  type PublicUnit,
  parseToken,
  piecePages,
  publicLots,
  publicUnits,
  unitOfPiece,
  verifyPieces,
} from "@touchmark/state";
import { ClientError } from "../errors.ts";
import type { LightClient } from "./light-client.ts";

export type BatchSubject = { readonly piece: PieceToken } | { readonly batch: Id<"lot"> };

export interface PieceSource extends Pick<LightClient, "read" | "chain"> {
  /** The node's unverified answer. */
  piece(token: PieceToken): Promise<PieceProof>;
}

/** A batch, or a piece that is not a unit. */
export interface BatchItem {
  readonly subject: BatchSubject;
  readonly batch: Batch;
  /** The piece's current lot, or the batch's first lot. */
  readonly lot: Id<"lot">;
  readonly status: PiecePlace["status"];
  /** The item in the form of a unit, so that one passport shows both. The ledger has no unit with this id. */
  readonly id: Id<"unit">;
  readonly unit: PublicUnit;
}

/** The piece or batch that a token, an id or a passport's address names. */
export function batchSubjectIn(text: string): BatchSubject | undefined {
  const id = tokenInGs1Data(text) ?? text.split(/[/#=]/).at(-1) ?? "";
  const [piece, batch] = [parseToken(id), idFromText("lot", id)];
  if (piece !== undefined) return { piece };
  return isRejection(batch) ? undefined : { batch };
}

/** The token in the scan of a GS1 DataMatrix, with or without the symbology identifier, separators and brackets. */
export function tokenInGs1Data(scan: string): string | undefined {
  return /^(?:\]d2)?\(?01\)?\d{14}.{0,60}91\)?(piece1\w{67}|(?:lot|unit)1\w{38})$/.exec(scan.trim())?.[1];
}

export function batchOf(subject: BatchSubject): Id<"lot"> {
  return "piece" in subject ? subject.piece.batch : subject.batch;
}

/** The lot that holds the piece, or held it last. */
export async function provePiecePlace(source: PieceSource, token: PieceToken, { root }: Batch) {
  const { hasher } = source.chain;
  const { position, secret } = token;
  const { serial, siblings, page: key, lot } = await source.piece(token);
  if (
    root === undefined ||
    !verifyPieces(hasher, root, { first: position, pieces: [{ secret, serial }], siblings })
  )
    throw new ClientError("UNPROVEN", batches.name, "the piece does not belong to the batch");
  // The node chose the key, so the page itself must show that it is this piece's.
  const { value: page } = await source.read(piecePages, key);
  const place = page?.places.findLast((it) => it.first <= position);
  const pageStart = position - (position % PAGE_PIECES);
  if (
    page === undefined ||
    place === undefined ||
    place.first < pageStart ||
    !equalBytes(page.batch, token.batch)
  )
    throw new ClientError("UNPROVEN", piecePages.name, "the page does not have the piece");
  if (!equalBytes(place.lot, lotHandle(hasher, lot)))
    throw new ClientError("STALE", piecePages.name, "the piece is not in the lot that the node named");
  return { serial, lot, status: place.status };
}

/** Returns the unit if the piece has become one, and undefined if there is no such batch. */
export async function proveBatchItem(
  source: PieceSource,
  subject: BatchSubject,
): Promise<BatchItem | Pick<BatchItem, "id" | "unit"> | undefined> {
  const id =
    "piece" in subject ? unitOfPiece(source.chain.hasher, subject.piece) : toId("unit", subject.batch);
  const converted = "piece" in subject ? (await source.read(publicUnits, id)).value : undefined;
  if (converted !== undefined) return { id, unit: converted };
  const { value: batch } = await source.read(batches, batchOf(subject));
  if (batch === undefined) return undefined;
  const { serial, lot, status } =
    "piece" in subject
      ? await provePiecePlace(source, subject.piece, batch)
      : { serial: batch.number, lot: subject.batch, status: "IN_LOT" as const };
  if (status === "UNIT") throw new ClientError("STALE", piecePages.name, "the piece has become a unit");
  const { findings = [], bestBefore } = (await source.read(publicLots, lot)).value ?? {};
  const { passport, version, maker, madeOn, verdict } = batch;
  const unit: PublicUnit = {
    ...{ passport, version, maker, madeOn, serial, findings, bestBefore },
    batch: batchOf(subject),
    quality: verdict,
    isVerdictStated: verdict !== "NONE",
    status: STATUSES[status],
    isTest: false,
    flag: "none",
    flagHandle: undefined,
    compromisedSeal: undefined,
    unsealedSlots: [],
    partProblems: [],
    lastChallenge: undefined,
  };
  return { subject, batch, lot, status, id, unit };
}

const STATUSES = { IN_LOT: "LIVE", CONSUMED: "INSTALLED", LOST: "SCRAPPED" } as const;

/** Who vouches for the facts of a batch. */
export const ORIGIN_TEXT: Readonly<Record<Batch["origin"], string>> = {
  machine: "A machine signed the start and the steps of the job",
  declared: "Declared by the maker, without machine records",
  imported: "Declared as existing stock or outside goods, without production records",
};
