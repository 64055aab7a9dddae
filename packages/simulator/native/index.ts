/** The `sim` command, which needs Node. These exports serve the repository's tools, and may change in any release. */
export { exitAfter, sim } from "./command.ts";
export { compare } from "./compare.ts";
export * from "./flags.ts";
export { DEFAULT_SPEC, SECONDS_MAX, SEED_MAX, SEEDS_MAX } from "./options.ts";
export { type SearchRequest, search, WorkerFailure } from "./search.ts";
