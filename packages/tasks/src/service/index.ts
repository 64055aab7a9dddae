export * from "./later-life.ts";
export {
  bindMeter,
  certifyTotals,
  parseMeter,
  parseMeterValue,
  parseReadings,
  refreshLimits,
  relayReadings,
  type SignedReading,
  signedReadingSchema,
  signReading,
  submitReading,
  usageFields,
} from "./meters.ts";
export * from "./reads.ts";
export * from "./servicing.ts";
export * from "./warranties.ts";
