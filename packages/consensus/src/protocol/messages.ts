import {
  type Brand,
  binary,
  boolean,
  digestSchema,
  Epoch,
  Height,
  integer,
  list,
  Nanos,
  optional,
  refine,
  type Schema,
  Seq,
  SIGNATURE_BYTES,
  text,
  trailing,
  tuple,
  type ValueOf,
  View,
  variant,
} from "@touchmark/core";
import {
  isValidatorIndex,
  isValidatorKey,
  VALIDATOR_KEY_BYTES,
  type ValidatorIndex,
  type ValidatorKey,
} from "./committee.ts";
import { BATCH_SIGHTINGS_FORMAT_MAX, VALIDATORS_MAX, WINDOW_FORMAT_MAX } from "./params.ts";
import { epochSettings } from "./settings.ts";
import { chunkEntry, sighting } from "./timed-txid.ts";

/**
 * The consensus wire messages. Each schema defines the encoding, the bounds and the TypeScript type. See
 * `signing.ts` for what each signature covers. A snapshot of the consensus state is sent as a "manifest",
 * which lists the digests of the "chunks" that hold its large lists.
 */
/** The wire format's limit on joiners (future validators). It equals f for the largest committee. */
export const JOINERS_MAX = 10;
export const LANES_MAX = VALIDATORS_MAX + JOINERS_MAX;
/** The maximum number of batch ids in one request or offer. */
export const BATCH_IDS_MAX = 1_024;
/** Y-1: the maximum number of batches sent with a block. Further batches are requested by id. */
export const BLOCK_BATCHES_MAX = 512;

export const validatorKey: Schema<ValidatorKey> = refine(binary(VALIDATOR_KEY_BYTES), isValidatorKey);
const signature = binary(SIGNATURE_BYTES);

const validatorIndex: Schema<ValidatorIndex> = refine(integer(0, VALIDATORS_MAX - 1), isValidatorIndex);

/** The last batch of a lane that a cut covers. Sequence number 0 denotes an empty lane. */
export const tip = tuple({ seq: Seq.schema, digest: digestSchema });
export type Tip = ValueOf<typeof tip>;

export type Sighting = ValueOf<typeof sighting>;

const laneBatchFields = {
  epoch: Epoch.schema,
  lane: validatorKey,
  seq: Seq.schema,
  prev: digestSchema,
  head: Nanos.schema,
  sightings: list(sighting, 0, BATCH_SIGHTINGS_FORMAT_MAX),
};
/** S-1: a batch without its signature. The lane has reported all its sightings up to the time `head`. */
export const laneBatchBody = tuple(laneBatchFields);
export const laneBatch = tuple({ ...laneBatchFields, signature });
export type LaneBatch = ValueOf<typeof laneBatch>;

/** K-2: a new validator key, and its endorsement of the operator's recovery key (K-1). */
const successor = tuple({ key: validatorKey, endorsement: signature });

/** K-2: the validator keys that a recovery retires. A key without a successor leaves the set. */
export const keyChanges = list(
  tuple({ previous: validatorKey, next: optional(successor) }),
  1,
  VALIDATORS_MAX,
);
export type KeyChanges = ValueOf<typeof keyChanges>;

/** K-2: `statements` is the digest of the operators' statements that the recovery is based on. */
const recovery = tuple({ statements: digestSchema, changes: keyChanges });
export type Recovery = ValueOf<typeof recovery>;

/** C-1: the value that validators agree on at each height: one tip per lane, and the resulting horizon. */
export const cut = tuple({
  height: Height.schema,
  parent: digestSchema,
  horizon: Nanos.schema,
  tips: list(tip, 1, LANES_MAX),
  /** K-2: present only in the empty block that a recovery manifest certifies. */
  recovery: trailing(recovery),
});
export type Cut = ValueOf<typeof cut>;

/** Y-1: the maximum number of entries in a snapshot chunk. */
export const CHUNK_ENTRIES_MAX = 4_096;
/** The maximum number of chunks per lane. It is more than `liveMax` sightings need (S-6). */
const LANE_CHUNKS_MAX = 16;
/** The maximum number of chunks of recently ordered transactions. */
const REMEMBERED_CHUNKS_MAX = 65_536;
/** E-1: the limit on former lanes whose tips are retained in case their validators return. */
export const PAST_LANES_MAX = 4_096;
/** Y-1: the maximum number of chunks in one request. */
export const CHUNKS_PER_REQUEST_MAX = 256;
/** Y-1: the maximum number of validator set changes in one message. */
export const SET_CHANGES_PER_MESSAGE = 128;
/** Y-1: the changes that a checkpoint or a snapshot file holds. With the largest sets, they take about 30 MB. */
export const SET_CHANGES_MAX = 8_192;
/**
 * The number of recent epochs whose last certificate is stored. If an epoch ended with a validator set
 * change, its last certificate is stored for longer.
 */
export const RECENT_ENDS_MAX = 64;
/** The maximum number of epoch ends (the last certificate of an epoch) in a checkpoint. */
export const EPOCH_ENDS_MAX: number = SET_CHANGES_MAX + RECENT_ENDS_MAX;

/** Y-1: part of a snapshot. `at` is a sighting's timestamp, or an ordered transaction's `validUntil`. */
export const chunk = list(chunkEntry, 1, CHUNK_ENTRIES_MAX);
export type Chunk = ValueOf<typeof chunk>;

/**
 * Chunks are numbered consecutively: first the chunks of each lane, then the chunks of ordered transactions.
 */
const CHUNK_INDEX_MAX = LANES_MAX * LANE_CHUNKS_MAX + REMEMBERED_CHUNKS_MAX;

/** A lane's position after the last cut that included it. */
const laneEndFields = {
  key: validatorKey,
  tip,
  head: Nanos.schema,
  /** S-5: the owner was proven faulty on chain, and the lane no longer counts. */
  dead: boolean,
};
const laneEnd = tuple(laneEndFields);
export type LaneEnd = ValueOf<typeof laneEnd>;

/** E-1: the joiners whose lanes are part of the cuts from height `from` on. */
const joinersFrom = tuple({ from: Height.schema, keys: list(validatorKey, 0, JOINERS_MAX) });
export type JoinersFrom = ValueOf<typeof joinersFrom>;

/** Y-1: a snapshot's data, with large lists replaced by chunk digests. */
export const manifest = tuple({
  epoch: Epoch.schema,
  height: Height.schema,
  digest: digestSchema,
  blockHash: digestSchema,
  horizon: Nanos.schema,
  lastTime: Nanos.schema,
  epochEnd: Height.schema,
  settings: epochSettings,
  validators: list(validatorKey, 1, VALIDATORS_MAX),
  joiners: list(joinersFrom, 0, WINDOW_FORMAT_MAX + 1),
  lanes: list(tuple({ ...laneEndFields, chunks: list(digestSchema, 0, LANE_CHUNKS_MAX) }), 1, LANES_MAX),
  past: list(laneEnd, 0, PAST_LANES_MAX),
  remembered: list(digestSchema, 0, REMEMBERED_CHUNKS_MAX),
});
export type Manifest = ValueOf<typeof manifest>;

const signer = tuple({ validator: validatorIndex, signature });
const signers = list(signer, 1, VALIDATORS_MAX);
export type Signer = ValueOf<typeof signer>;

const votesFields = {
  epoch: Epoch.schema,
  view: View.schema,
  height: Height.schema,
  digest: digestSchema,
  signers,
};
/** A quorum of PREPARE signatures for one (view, height, digest). The spec calls it a PC. */
export const prepareCertificate = tuple(votesFields);
export type PrepareCertificate = ValueOf<typeof prepareCertificate>;

const finalFields = {
  epoch: Epoch.schema,
  height: Height.schema,
  digest: digestSchema,
  blockHash: digestSchema,
  stateRoot: digestSchema,
  /** M-2: the first epoch of the validator set that signs. */
  validatorsSince: Epoch.schema,
  /** E-1: present only if this height ends its epoch. */
  nextValidatorsHash: optional(digestSchema),
  liveHash: optional(digestSchema),
};
/** The fields that FINAL signs: the block and the state after executing it. */
export const finalBody = tuple(finalFields);
export type FinalBody = ValueOf<typeof finalBody>;

/** K-1: a recovery key, and the signature with which a validator key has named it. */
export const endorsedKey = tuple({ key: binary(VALIDATOR_KEY_BYTES), endorsement: signature });
export type EndorsedKey = ValueOf<typeof endorsedKey>;

/** A quorum of FINAL signatures. The spec calls it an FC. */
export const finalityCertificate = tuple({
  ...finalFields,
  signers,
  /** K-3: present in a recovery manifest. Each signer has then signed with its key in this list. */
  recovery: trailing(tuple({ round: View.schema, keys: list(endorsedKey, 1, VALIDATORS_MAX) })),
  /** P-11: the view that all of the FINAL votes name, if they name one. */
  view: trailing(View.schema),
});
export type FinalityCertificate = ValueOf<typeof finalityCertificate>;

/** Y-1: the last certificate of an epoch, with the next validator set, whose hash it signs. */
export const setChange = tuple({
  finality: finalityCertificate,
  validators: list(validatorKey, 1, VALIDATORS_MAX),
});
export type SetChange = ValueOf<typeof setChange>;

/** P-4: a cut with its prepare certificate. */
const prepared = tuple({ cut, certificate: prepareCertificate });
export type Prepared = ValueOf<typeof prepared>;

const viewChangeFields = {
  epoch: Epoch.schema,
  view: View.schema,
  finality: optional(finalityCertificate),
  prepared: list(prepared, 0, WINDOW_FORMAT_MAX),
  validator: validatorIndex,
  signature,
};
export const viewChange = tuple(viewChangeFields);
export type ViewChange = ValueOf<typeof viewChange>;

const chosen = tuple({ height: Height.schema, digest: digestSchema });
/** P-4: a cut that the new view must re-propose. */
export type Chosen = ValueOf<typeof chosen>;

const batchId = tuple({ lane: validatorKey, seq: Seq.schema, digest: digestSchema });
export type BatchId = ValueOf<typeof batchId>;

const vote = {
  epoch: Epoch.schema,
  view: View.schema,
  height: Height.schema,
  digest: digestSchema,
  validator: validatorIndex,
  signature,
};

const CUSTOM_NAME_BYTES_MAX = 32;
const CUSTOM_BODY_BYTES_MAX = 512 * 1024;

const customFields = {
  name: text(1, CUSTOM_NAME_BYTES_MAX),
  epoch: Epoch.schema,
  view: View.schema,
  height: Height.schema,
  body: binary(0, CUSTOM_BODY_BYTES_MAX),
};
/** M-3: the fields that the signers of a `custom` message sign. */
export const customBody = tuple(customFields);
export type CustomBody = ValueOf<typeof customBody>;

export const message = variant({
  batch: [1, { batch: laneBatch }],
  preprepare: [
    2,
    {
      epoch: Epoch.schema,
      view: View.schema,
      cut,
      /** P-1: the parent's prepare certificate in this view. Absent if the parent is final. */
      parentCertificate: optional(prepareCertificate),
      signature,
    },
  ],
  prepare: [3, vote],
  commit: [4, vote],
  final: [5, { ...finalFields, validator: validatorIndex, signature, view: trailing(View.schema) }],
  viewChange: [6, viewChangeFields],
  newView: [
    7,
    {
      epoch: Epoch.schema,
      view: View.schema,
      viewChanges: list(viewChange, 1, VALIDATORS_MAX),
      chosen: list(chosen, 0, WINDOW_FORMAT_MAX),
      signature,
    },
  ],
  complaint: [8, { epoch: Epoch.schema, view: View.schema, validator: validatorIndex, signature }],
  /** S-5: two different batches with the same lane and sequence number, or one with invalid timestamps. */
  evidence: [9, { first: laneBatch, second: optional(laneBatch) }],
  /** V-2: tells the leader which batches the sender holds and expects the next cuts to cover. */
  offer: [10, { epoch: Epoch.schema, view: View.schema, batches: list(batchId, 1, BATCH_IDS_MAX) }],
  /** S-3: requests each batch `id` and its ancestors with sequence numbers greater than `above`. */
  getBatches: [11, { batches: list(tuple({ above: Seq.schema, id: batchId }), 1, BATCH_IDS_MAX) }],
  getCut: [12, { height: Height.schema, digest: digestSchema }],
  cut: [13, { epoch: Epoch.schema, cut }],
  /** Y-1: requests a final block with its batches. */
  getBlock: [14, { height: Height.schema }],
  block: [15, { cut, finality: finalityCertificate, batches: list(laneBatch, 0, BLOCK_BATCHES_MAX) }],
  /** P-6: the sender's latest finality certificate. */
  finality: [16, { finality: finalityCertificate }],
  /** S-7: requests the peer's clock. P-6: also reports the sender's progress. */
  ping: [17, { nonce: Nanos.schema, epoch: Epoch.schema, view: View.schema, height: Height.schema }],
  /** S-7: the signed clock reading in response to a ping. */
  pong: [
    18,
    { nonce: Nanos.schema, time: Nanos.schema, validator: validatorIndex, epoch: Epoch.schema, signature },
  ],
  /** Y-1: requests a snapshot newer than the sender's epoch and height. */
  getSnapshot: [19, { epoch: Epoch.schema, height: Height.schema }],
  /** Y-1: a snapshot manifest, with a proof that starts from the validator set of `knownEpoch`. */
  snapshot: [
    20,
    {
      knownEpoch: Epoch.schema,
      changes: list(setChange, 0, SET_CHANGES_PER_MESSAGE),
      finality: finalityCertificate,
      manifest,
    },
  ],
  getChunks: [
    21,
    { height: Height.schema, indexes: list(integer(0, CHUNK_INDEX_MAX), 1, CHUNKS_PER_REQUEST_MAX) },
  ],
  chunk: [22, { height: Height.schema, index: integer(0, CHUNK_INDEX_MAX), entries: chunk }],
  /** P-6: a quorum of COMMIT signatures, for a validator that missed the votes. The spec calls it a CC. */
  committed: [23, votesFields],
  /** M-3: a message of a protocol fork, with any number of signers. Touchmark's own replica ignores it. */
  custom: [24, { ...customFields, signers: list(signer, 0, VALIDATORS_MAX) }],
  /** Y-1: the response to `getSnapshot` while the changes since `knownEpoch` do not fit in one message. */
  setChanges: [25, { knownEpoch: Epoch.schema, changes: list(setChange, 1, SET_CHANGES_PER_MESSAGE) }],
});
export type Message = ValueOf<typeof message>;
export type MessageOf<Kind extends Message["kind"]> = Extract<Message, { readonly kind: Kind }>;
export type Vote = MessageOf<"prepare"> | MessageOf<"commit">;

/** A message whose signatures and certificates have been verified. A replica accepts no other kind. */
export type Verified<M extends Message = Message> = Brand<M, "Verified">;
