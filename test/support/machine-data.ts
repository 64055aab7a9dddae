/** Real MTConnect and QIF data from NIST and the MTConnect Institute, which is kept next to the repository. */
import { join } from "node:path";
import { hasOutsideData, outsideData } from "./outside-data.ts";

const DIRECTORY = outsideData("machine-data");

/** False, with a notice, if the data is absent. */
export function hasMachineData(): boolean {
  return hasOutsideData(DIRECTORY, "real machine data");
}

export function machineData(path: string): string {
  return join(DIRECTORY, path);
}

export const COVER_RESULTS = machineData("qif-inspection/7_18_2017 9_24_30 AM Cover_Results.qif");
export const PLATE_RESULTS = machineData("qif-inspection/7_11_2017 9_16_18 AM Plate_Results.qif");
