import type { Domain } from "../../session/domain.ts";

export const messagesDomain: Domain = {
  name: "messages",
  groups: { "participant message": "Encrypted messages" },
};
