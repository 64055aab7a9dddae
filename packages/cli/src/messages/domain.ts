import type { Domain } from "../session/domain.ts";

export const messagesDomain: Domain = {
  name: "messages",
  topLevel: [{ name: "message", position: 115, summary: "Encrypted messages" }],
};
