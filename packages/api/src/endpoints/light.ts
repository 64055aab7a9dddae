/**
 * The endpoints that a passport calls. This file must not import the registry of operations and events,
 * which would triple the size of the passport page.
 */

import { finalityCertificate } from "@touchmark/consensus";
import { binary, digestSchema, Epoch, idSchema, list, optional, tuple, type ValueOf } from "@touchmark/core";
import { PROOF_KEY_MAX, PROOF_KEY_MIN, proofResponse, setChangesResponse } from "@touchmark/light";
import {
  labelProof,
  pieceSiblings,
  serialText,
  stateProof,
  THREAD_LINK_FIELDS,
  threadEventSchema,
} from "@touchmark/state";
import { BYTES_TYPE, get, jsonResponse } from "../declaration/endpoint.ts";
import { afterOffset, nextCursor, PAGE_MAX, pageLimit } from "../declaration/pages.ts";
import { hexParameter, idParameter, integerParameter, requiredText } from "../declaration/parameters.ts";

export const getProof = get("/v1/proofs/{key}", {
  visibility: "public",
  description:
    "Returns a Merkle proof that a key has a value or is absent, with the certificate that signs the state root. The key is the two-byte keyspace number followed by the encoded key. In members mode, only callers that may read the entry get a proof.",
  parameters: {
    key: hexParameter("A store key in hex.", PROOF_KEY_MIN, PROOF_KEY_MAX),
  },
  response: jsonResponse("The proof.", proofResponse),
  problems: ["SIGN_IN_REQUIRED", "ACCESS_DENIED", "PROOF_PENDING", "NODE_UNRESPONSIVE"],
});

export const listSetChanges = get("/v1/validators/changes", {
  visibility: "public",
  description:
    "Lists validator set changes from an epoch on, each with its certificate. A client that trusts the set of that epoch can follow them to the current set. To continue, request the epoch after the last item. An empty list means that there are no more changes.",
  query: {
    from: integerParameter("The first epoch to return.", { max: Epoch.max, defaultValue: 0 }),
  },
  response: jsonResponse("The changes in ascending order.", setChangesResponse),
  problems: ["SET_CHANGES_PRUNED"],
});

/** N-160: the verifiable data of one event in a digital thread. */
export const threadEntry = tuple({
  ...THREAD_LINK_FIELDS,
  /** Absent if the caller may not see the event's fields. */
  disclosed: optional(tuple({ salt: digestSchema, event: threadEventSchema })),
});
export type ThreadEntry = ValueOf<typeof threadEntry>;

/** One page of a unit's digital thread. */
export const threadResponse = tuple({
  unit: idSchema("unit"),
  items: list(threadEntry, 0, PAGE_MAX),
  next: nextCursor,
});
export type ThreadResponse = ValueOf<typeof threadResponse>;

export const getThread = get("/v1/units/{id}/thread", {
  visibility: "filtered",
  description:
    "Returns the digital thread of a unit: all of its events, in order. The `head` field of the unit is the running hash of these events, so a client can verify that none is missing or altered (U-1). An event that the caller may not see has no `disclosed` field. `after` is the number of events to skip. If the passport is restricted, only the unit's parties may read it.",
  parameters: { id: idParameter("unit") },
  query: {
    after: afterOffset,
    limit: pageLimit,
  },
  response: jsonResponse("A page of events.", threadResponse),
  problems: ["RECORD_NOT_FOUND"],
});

export const pieceProof = tuple({
  serial: serialText,
  siblings: pieceSiblings,
  /** The key of the piece's entry in `piecePages`. */
  page: digestSchema,
  /** Absent if the page has no root. */
  label: optional(labelProof),
  /** The lot that holds the piece, or held it last. Only that lot's readers get it. */
  lot: optional(idSchema("lot")),
});
export type PieceProof = ValueOf<typeof pieceProof>;

export const getPiece = get("/v1/pieces/{token}", {
  visibility: "filtered",
  description:
    "Returns the serial number of a piece with its proof against the batch's root, and the state of its label with its proof against the entry `page`. These need only the token. The readers of the piece's lot also get `lot`.",
  parameters: { token: requiredText("The token on the piece's label.", /^piece1[0-9a-z]{67}$/) },
  response: jsonResponse("The proof.", pieceProof),
  problems: ["PIECE_NOT_FOUND", "FILE_UNAVAILABLE"],
});

export const getFileContent = get("/v1/files/{id}/content", {
  visibility: "filtered",
  description:
    "Returns the stored bytes of a file, which are ciphertext if it is encrypted. The Range header can select one range. Compare the SHA-256 with the file's record. In members mode, only the unencrypted files of versions and kits need no sign-in.",
  parameters: { id: idParameter("file") },
  response: { description: "The whole file.", type: BYTES_TYPE },
  otherResponses: { 206: { description: "The requested range.", type: BYTES_TYPE } },
  problems: [
    "RECORD_NOT_FOUND",
    "SIGN_IN_REQUIRED",
    "FILE_BLOCKED",
    "FILE_UNAVAILABLE",
    "RANGE_INVALID",
    "NODE_BUSY",
  ],
});

export const EXCERPT_ENTRIES_MAX = 256;

/** The largest value that a snapshot can hold, and so the largest in any state. */
const EXCERPT_VALUE_BYTES_MAX = 48 * 1_024;

export const excerptKeys = list(binary(PROOF_KEY_MIN, PROOF_KEY_MAX), 1, EXCERPT_ENTRIES_MAX);

/** N-452: several entries of one state, each with its Merkle proof, and the certificate that signs the root. */
export const stateExcerpt = tuple({
  finality: finalityCertificate,
  entries: list(
    tuple({
      key: binary(PROOF_KEY_MIN, PROOF_KEY_MAX),
      value: optional(binary(0, EXCERPT_VALUE_BYTES_MAX)),
      proof: stateProof,
    }),
    1,
    EXCERPT_ENTRIES_MAX,
  ),
});

export type StateExcerpt = ValueOf<typeof stateExcerpt>;
