export { Agent, type AgentOptions } from "./agent.ts";
export type { AgentEvent } from "./context.ts";
export { type AgentPolicy, readPolicy } from "./policy.ts";
