export * from "./amendment.ts";
export { createBatch, importLot, inspectBatch } from "./batches.ts";
export * from "./deviations.ts";
export { inspectUnits, type MeasuredCharacteristic } from "./inspections.ts";
export { finishJob, recordStep } from "./job-finish.ts";
export type { JobTarget } from "./job-plans.ts";
export * from "./jobs.ts";
export * from "./lot-quality.ts";
export {
  blockLot,
  cancelLot,
  convertPieces,
  createLot,
  mergeLots,
  quarantineLot,
  releaseLot,
  splitLot,
  unblockLot,
  writeOffLot,
} from "./lots.ts";
export {
  acceptMachine,
  calibrateMachine,
  cancelMachineTransfer,
  certifyMachine,
  createMachine,
  type NewMachineKey,
  rejectMachine,
  resumeMachine,
  retireMachine,
  rotateMachineKey,
  suspendMachine,
  transferMachine,
  updateMachine,
} from "./machines.ts";
export * from "./qif-import.ts";
export { listMachineConditions, showDeviation, showLot, showStock } from "./reads.ts";
export * from "./reversal.ts";
export { listSerials, showSerial } from "./serial-reads.ts";
export { countLot, restoreLot } from "./stock-count.ts";
