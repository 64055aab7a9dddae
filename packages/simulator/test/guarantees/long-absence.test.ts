import { longAbsenceTests } from "./long-absence.ts";

longAbsenceTests(1);
