/** The `sim` command, which needs Node. These exports serve the repository's tools, and may change in any release. */
export { exitAfter, sim } from "./command.ts";
export { compare } from "./compare.ts";
export * from "./flags.ts";
