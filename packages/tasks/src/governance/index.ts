export * from "./activation.ts";
export * from "./arbitration.ts";
export * from "./ballots.ts";
export * from "./parameters.ts";
export * from "./parked-timers.ts";
export * from "./proposal-text.ts";
export * from "./proposals.ts";
