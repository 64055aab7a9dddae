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
export * from "./servicing.ts";
export { caseDocument } from "./unit-cases.ts";
export * from "./warranties.ts";
