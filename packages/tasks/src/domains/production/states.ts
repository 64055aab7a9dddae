import { jobState, lotState, machineState } from "./lists.ts";

export const STATE_RULES = { jobState, lotState, machineState };
