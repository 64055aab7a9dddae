import type { Machine } from "../../engine/module.ts";
import { attest, attestationEnds } from "./attest.ts";
import { bind } from "./binding.ts";
import { accuse, caseEnds, clear, report } from "./cases.ts";
import { resume, retire, suspend } from "./keeping.ts";
import { prove } from "./proofs.ts";
import { provision } from "./provision.ts";

/** Seals: chips on things, and what they prove (2b §10). */
export const sealing = {
  name: "seals",
  operations: {
    "seal.provision": provision,
    "seal.bind": bind,
    "seal.prove": prove,
    "seal.attest": attest,
    "seal.accuse": accuse,
    "seal.report": report,
    "seal.clear": clear,
    "seal.suspend": suspend,
    "seal.resume": resume,
    "seal.retire": retire,
  },
  timers: [attestationEnds, caseEnds],
} as const satisfies Machine;
