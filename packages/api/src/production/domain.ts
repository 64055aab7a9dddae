import type { Domain } from "../declaration/domain.ts";

export const productionDomain = {
  name: "production",
  inboxActions: ["job.start", "job.finish", "machine.accept", "lot.decide", "lot.inspect", "lot.resolve"],
  movementReasons: ["production"],
  holdPurposes: ["jobRoyalties"],
} as const satisfies Domain;
