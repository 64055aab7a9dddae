/** PC-6: proves what the label of a piece or of a batch refers to. */
import type { PieceProof } from "@touchmark/api";
import { equalBytes, type Id, idFromText, isRejection, toId } from "@touchmark/core";
import {
  type Batch,
  batches,
  type PieceToken,
  type PublicUnit,
  pageStart,
  parseToken,
  piecePages,
  publicLots,
  publicUnits,
  unitOfPiece,
  verifyLabel,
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
  /** PC-9: the lot whose warnings and certificates the label shows. */
  readonly lot: Id<"lot">;
  /** The item in the form of a unit, so that one passport shows both. The ledger has no unit with this id. */
  readonly id: Id<"unit">;
  readonly unit: PublicUnit;
}

/** The piece or batch that a token, an id or a passport's address names. */
export function batchSubjectIn(text: string): BatchSubject | undefined {
  const id = tokenInGs1Data(text) ?? text.split(/[/#=]/).at(-1) ?? "";
  const piece = parseToken(id);
  const batch = idFromText("lot", id);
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

async function provePiece(source: PieceSource, token: PieceToken, { root }: Batch) {
  const { hasher } = source.chain;
  const { position, secret } = token;
  const { serial, siblings, page: key, label } = await source.piece(token);
  if (
    root === undefined ||
    !verifyPieces(hasher, root, { first: position, pieces: [{ secret, serial }], siblings })
  ) {
    throw new ClientError("UNPROVEN", batches.name, "the piece does not belong to the batch");
  }

  // The node chose the key, so the page itself must show that it is this piece's.
  const { value: page } = await source.read(piecePages, key);
  if (page === undefined || page.first !== pageStart(position) || !equalBytes(page.batch, token.batch)) {
    throw new ClientError("UNPROVEN", piecePages.name, "the page does not have the piece");
  }

  if (page.root === undefined) return { serial, lot: token.batch, isVoid: false };
  if (label === undefined || !verifyLabel(hasher, page.root, position, label)) {
    throw new ClientError("STALE", piecePages.name, "the state of the label does not match its page");
  }
  return { serial, lot: label.lot, isVoid: label.isVoid };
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

  const { serial, lot, isVoid } =
    "piece" in subject
      ? await provePiece(source, subject.piece, batch)
      : { serial: batch.number, lot: subject.batch, isVoid: batch.isReversed === true };
  const { bestBefore } = (await source.read(publicLots, lot)).value ?? {};

  const { passport, version, maker, madeOn, verdict } = batch;
  const unit: PublicUnit = {
    passport,
    version,
    maker,
    madeOn,
    serial,
    bestBefore,
    batch: batchOf(subject),
    partName: batch.partName,
    quality: verdict,
    isVerdictStated: verdict !== "NONE",
    status: isVoid ? "SCRAPPED" : "LIVE",
    isTest: false,
    flag: "none",
    flagHandle: undefined,
    compromisedSeal: undefined,
    unsealedSlots: [],
    partProblems: [],
    lastChallenge: undefined,
  };
  return { subject, batch, lot, id, unit };
}

/** Who vouches for the facts of a batch. */
export const ORIGIN_TEXT: Readonly<Record<Batch["origin"], string>> = {
  machine: "A machine signed the start and the steps of the job",
  declared: "Declared by the maker, without machine records",
  imported: "Declared as existing stock or outside goods, without production records",
};
