import type { Module } from "@touchmark/engine";
import { setKey } from "./custody.ts";
import { registerEvidence } from "./evidence.ts";
import { reportMissing } from "./expiry.ts";
import { grant, restrict, revoke, setFee } from "./permissions.ts";
import { accept, challenge, release, request, requestEnds, rule } from "./requests.ts";
import { attach, register, registerTelemetry, rekey, remove, replace } from "./storage.ts";

/** File records, key custody and access. See docs/spec/manufacturing/modules/files.md. */
export const filesModule = {
  name: "files",
  operations: {
    "file.register": register,
    "file.registerEvidence": registerEvidence,
    "file.registerTelemetry": registerTelemetry,
    "file.remove": remove,
    "file.reportMissing": reportMissing,
    "file.attach": attach,
    "file.rekey": rekey,
    "file.replace": replace,
    "file.grant": grant,
    "file.revoke": revoke,
    "file.restrict": restrict,
    "file.setFee": setFee,
    "file.request": request,
    "file.accept": accept,
    "file.release": release,
    "file.challenge": challenge,
    "file.rule": rule,
    "custodian.setKey": setKey,
  },
  timers: [requestEnds],
} as const satisfies Module;
