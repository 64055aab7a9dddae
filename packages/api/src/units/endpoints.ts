import { binary, digestSchema, list, tuple } from "@touchmark/core";
import {
  lots,
  PIECE_SECRET_BYTES,
  PIECE_TREE_DEPTH,
  PIECES_MAX,
  piecePosition,
  serialText,
} from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import { idParameter, integerParameter } from "../declaration/parameters.ts";

export const SLICE_PIECES_MAX = 2_048;

const pieceSlice = tuple({
  first: piecePosition,
  pieces: list(tuple({ secret: binary(PIECE_SECRET_BYTES), serial: serialText }), 0, SLICE_PIECES_MAX),
  siblings: list(digestSchema, 0, 2 * PIECE_TREE_DEPTH),
});

export const getLotPieces = get("/v1/lots/{id}/pieces", {
  visibility: visibilityOf(lots),
  description:
    "Returns the serial numbers and label secrets of consecutive pieces in a lot, with their proof against the batch's root. To continue, request the position after the last piece. An empty list means that there are no more pieces.",
  parameters: { id: idParameter("lot") },
  query: {
    from: integerParameter("The lowest position to return.", { max: PIECES_MAX - 1, defaultValue: 0 }),
  },
  response: jsonResponse("The pieces.", pieceSlice),
  problems: ["RECORD_NOT_FOUND", "FILE_UNAVAILABLE"],
});
