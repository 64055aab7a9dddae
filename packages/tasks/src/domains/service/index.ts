export {
  bindMeter,
  certifyTotals,
  relayReadings,
  type SignedReading,
  signReading,
  submitReading,
} from "./meters.ts";
export {
  listDueServices,
  showMeters,
  showServiceHistory,
  showServicePlan,
  showWarrantyClaim,
} from "./reads.ts";
export {
  authoriseService,
  declareServicePlan,
  recordService,
  reportDamage,
  revokeService,
} from "./servicing.ts";
export {
  answerWarrantyClaim,
  closeWarrantyClaim,
  createWarrantyClaim,
  disputeWarrantyAnswer,
  ruleOnWarrantyClaim,
} from "./warranties.ts";
