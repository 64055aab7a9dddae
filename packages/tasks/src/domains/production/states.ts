export { jobState, lotState, machineState } from "./lists.ts";
