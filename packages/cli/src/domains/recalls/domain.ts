import type { Domain } from "../../session/domain.ts";

export const recallsDomain: Domain = {
  name: "recalls",
  nouns: ["service recall"],
};
