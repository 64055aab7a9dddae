/** The endpoints of a node's HTTP API, with their schemas and error codes. */
export { type BodyFormats, jsonBytesMax } from "./declaration/body.ts";
export {
  BYTES_TYPE,
  type CallInput,
  CHAIN_HEADER,
  type Endpoint,
  JSON_TYPE,
  type JsonResponse,
  type RouteVisibility,
  STREAM_TYPE,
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
export * from "./declaration/problems.ts";
export * from "./endpoints/blocks.ts";
export * from "./endpoints/dashboards.ts";
export * from "./endpoints/designs.ts";
export * from "./endpoints/files.ts";
export * from "./endpoints/governance.ts";
export * from "./endpoints/identity.ts";
export * from "./endpoints/inbox.ts";
export * from "./endpoints/light.ts";
export * from "./endpoints/messages.ts";
export * from "./endpoints/meta.ts";
export * from "./endpoints/node.ts";
export * from "./endpoints/parts.ts";
export * from "./endpoints/payments.ts";
export * from "./endpoints/production.ts";
export * from "./endpoints/proofs.ts";
export * from "./endpoints/recalls.ts";
export * from "./endpoints/records.ts";
export * from "./endpoints/search.ts";
export * from "./endpoints/service.ts";
export * from "./endpoints/trade.ts";
export * from "./endpoints/transactions.ts";
export * from "./endpoints/units.ts";
export { type ContractStep, firstClaim, nextContractStep } from "./next-steps.ts";
export { openApi, parametersOf, pascalCase } from "./openapi.ts";
