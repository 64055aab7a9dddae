import type { Module } from "../../engine/module.ts";
import { bind, provision, resume, retire, suspend } from "./lifecycle.ts";
import { attest, attestationEnds, caseEnds, clear, prove, report, reportClone } from "./proofs.ts";

/** Seals: secure chips that link a physical unit to its record. See docs/spec/modules/seals.md. */
export const sealsModule = {
  name: "seals",
  operations: {
    "seal.provision": provision,
    "seal.bind": bind,
    "seal.prove": prove,
    "seal.attest": attest,
    "seal.reportClone": reportClone,
    "seal.report": report,
    "seal.clear": clear,
    "seal.suspend": suspend,
    "seal.resume": resume,
    "seal.retire": retire,
  },
  timers: [attestationEnds, caseEnds],
} as const satisfies Module;
