export { disputeCore, refundCoreDeposit, returnCore, ruleOnCore } from "./cores.ts";
export * from "./licences.ts";
export { showCoreDeposit } from "./reads.ts";
export { reconditionUnit, recycleUnit, remanufactureUnit, repairUnit } from "./remanufacture.ts";
