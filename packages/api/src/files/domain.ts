import type { Domain } from "../declaration/domain.ts";

export const filesDomain = {
  name: "files",
  inboxActions: ["file.check", "file.rule", "file.rekey", "file.answer", "file.release"],
  movementReasons: ["accessFee"],
  holdPurposes: ["accessFee"],
} as const satisfies Domain;
