/** For the tests that compare the agent's alerts with the notices of `integrations`, which cannot import the agent. */
export { Agent, type AgentEvent } from "@touchmark/agent";
