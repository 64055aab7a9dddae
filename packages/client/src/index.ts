/** Calls a node, builds and submits transactions, and reads seals. README.md lists the other entry points. */

export {
  type BuiltGenesis,
  type GenesisPlan,
  type PlannedParticipant,
  requireGenesisFormat,
} from "@touchmark/light";
export { ConfigSection } from "./config-file.ts";
export {
  ApiError,
  ClientError,
  type ClientErrorCode,
  ContentError,
  InputError,
  ignoreDenial,
  inputErrorFrom,
  isOutcomeUnknown,
  isReadDenied,
  isTrustError,
  type Suggestion,
} from "./errors.ts";
export * from "./genesis/channel-genesis.ts";
export { buildGenesis, DOMAIN_CHOICES, genesisDomains } from "./genesis/genesis-domains.ts";
export {
  type CurrencyDuties,
  type DraftPlan,
  type DraftSignature,
  defaultGenesisTime,
  fundEntryOf,
  GenesisDraft,
  genesisParameter,
} from "./genesis/genesis-draft.ts";
export { Api, type ApiOptions, type Credentials, type ListingOptions, type Wait } from "./http/api.ts";
export type { FetchResponse, TokenNeed, TokenSource } from "./http/authorizer.ts";
export { BusyRetries, backoffMs, type RetryTimer, systemTimer } from "./http/backoff.ts";
export { type FeedOptions, parseCursor, readEvents } from "./http/events.ts";
export { type CallOptions, type Fetch, type LaterVersion, LightApi } from "./http/light-api.ts";
export { allItems, eachPage, type PageReader, withinRateLimit } from "./http/pages.ts";
export { SseError, SseParser } from "./http/sse.ts";
export { chunksOf } from "./http/stream-chunks.ts";
export { UPGRADE_PAUSE_MS_MAX, type UpgradePauseOptions } from "./http/upgrade-pause.ts";
export { currentNodeApi } from "./light/current-node-api.ts";
export { NodeSelector } from "./light/node-selector.ts";
export * from "./seals/seals.ts";
export * from "./seals/software-chip.ts";
export * from "./seals/taps/protocol.ts";
export { findTappedSeal, requestAttestation, requestPeerAttestation } from "./seals/taps/verifier-api.ts";
export * from "./submission/failure.ts";
export { readProvenEntries } from "./submission/proven-entries.ts";
export * from "./submission/run-store.ts";
export * from "./submission/sender-storage.ts";
export * from "./submission/submit.ts";
export * from "./submission/submit-once.ts";
export {
  type BuilderOptions,
  buildTransaction,
  createdId,
  DEFAULT_VALIDITY,
  describeTransaction,
  type FieldsOf,
  isOpOf,
  type OpOf,
  op,
  readTransaction,
  requireValidOps,
  type SignedTransaction,
  TransactionBuilder,
} from "./submission/transaction.ts";
