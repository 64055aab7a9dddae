import { sampleSize } from "../../../../test/support/sample-size.ts";
import { longAbsenceTests } from "./long-absence.ts";

longAbsenceTests(sampleSize({ quick: 6, full: 24 * 60 }));
