import type { Domain } from "../../session/domain.ts";

export const remanufactureDomain: Domain = {
  name: "remanufacture",
  isOptional: true,
  nouns: ["service core"],
};
