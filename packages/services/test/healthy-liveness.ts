import type { Liveness } from "@touchmark/node/membership/liveness";

export const HEALTHY_LIVENESS: Liveness = {
  blockAgeSeconds: 0,
  isStalled: false,
  isClockWrong: false,
  isWaitingForChain: false,
  quorumMargin: 1,
  validators: [],
};
