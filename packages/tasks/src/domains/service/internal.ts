export * from "./index.ts";
export * from "./later-life.ts";
export { parseMeter, parseMeterValue, parseReadings, signedReadingSchema, usageFields } from "./meters.ts";
export * from "./reads.ts";
export * from "./servicing.ts";
export * from "./warranties.ts";
