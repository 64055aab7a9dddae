/** The endpoints of a node's HTTP API, with their schemas and error codes. */
export {
  PROOF_KEY_MAX,
  PROOF_KEY_MIN,
  type ProofResponse,
  proofResponse,
  SET_CHANGES_PAGE,
  type SetChangesResponse,
  setChangesResponse,
  VIEW_CHANGES_MAX,
} from "@touchmark/light";
export { type BodyFormats, jsonBytesMax } from "./declaration/body.ts";
export {
  BYTES_TYPE,
  type CallInput,
  CHAIN_HEADER,
  type Endpoint,
  JSON_TYPE,
  type JsonResponse,
  LEDGER_VERSION_HEADER,
  type RouteVisibility,
  STREAM_TYPE,
  UPGRADE_HEADER,
  urlOf,
} from "./declaration/endpoint.ts";
export { type JsonSchema, jsonSchemaOf } from "./declaration/json-schema.ts";
export {
  CURSOR_PATTERN,
  NAME_CHARACTERS_MAX,
  PAGE_MAX,
  PAGE_QUERY,
  type Page,
  pageOf,
  recordOf,
  SEARCH_PAGE_MAX,
  searchLimit,
} from "./declaration/pages.ts";
export {
  choiceParameter,
  integerParameter,
  type Parameter,
  type Parameters,
  requiredText,
  textParameter,
  type ValuesOf,
} from "./declaration/parameters.ts";
export * from "./declaration/period.ts";
export * from "./declaration/problems.ts";
export * from "./designs/endpoints.ts";
export * from "./designs/next-step.ts";
export {
  HOLD_PURPOSES,
  type HoldPurpose,
  INBOX_ACTIONS,
  type InboxAction,
  isUrgentAction,
  MOVEMENT_REASONS,
  type MovementReason,
} from "./domains.ts";
export { type BlockSummary, blocksResponse, listBlocks } from "./endpoints/block-list.ts";
export * from "./endpoints/blocks.ts";
export * from "./endpoints/consensus-text.ts";
export * from "./endpoints/dashboards.ts";
export * from "./endpoints/deal.ts";
export { withoutDomains } from "./endpoints/disabled-domains.ts";
export * from "./endpoints/inbox.ts";
export * from "./endpoints/light.ts";
export * from "./endpoints/meta.ts";
export * from "./endpoints/node.ts";
export { openApi, parametersOf, pascalCase } from "./endpoints/openapi.ts";
export * from "./endpoints/proofs.ts";
export * from "./endpoints/records.ts";
export * from "./endpoints/search.ts";
export { asBeta, BETA_NOTE } from "./endpoints/stability.ts";
export * from "./endpoints/transactions.ts";
export * from "./endpoints/upgrade-text.ts";
export * from "./files/endpoints.ts";
export * from "./governance/endpoints.ts";
export * from "./governance/next-step.ts";
export * from "./identity/endpoints.ts";
export * from "./invoices/next-step.ts";
export * from "./messages/endpoints.ts";
export * from "./parts/endpoints.ts";
export * from "./payments/endpoints.ts";
export * from "./production/endpoints.ts";
export * from "./production/serials.ts";
export * from "./purchasing/lateness.ts";
export * from "./recalls/endpoints.ts";
export * from "./service/endpoints.ts";
export * from "./trade/endpoints.ts";
export * from "./trade/lateness.ts";
export * from "./trade/next-step.ts";
export * from "./units/endpoints.ts";
