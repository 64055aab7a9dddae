/** What a range of seeds must reach, for its result to mean anything. */
import type { Mode } from "./world.ts";

/** An outcome of an operation is named "CHAIN OPERATION RESULT", or "forged OPERATION RESULT". */
export const COMMON_COVERAGE: Readonly<Record<Mode, readonly string[]>> = {
  minority: [
    ...["main", "channel"].flatMap((chain) => [
      `${chain} channel.receive ok`,
      `${chain} channel.acknowledge ok`,
      `${chain} channel.refund ok`,
      `${chain} follows a set change`,
    ]),
    "channel channel.receive DUPLICATE",
    "forged channel.receive CERTIFICATE_INVALID",
    "a transaction is lost",
    "a transaction is delayed",
    "a member is added",
    "closed by agreement",
    "closed by timeout",
  ],
  all: ["forged channel.receive ok", "forged channel.receive POOL_EXCEEDED", "closed by fork"],
};

const PAYOUTS = ["channel.settle", "channel.rule", "net deposits"].map((it) => `paid out by ${it}`);

export const RARE_COVERAGE: Readonly<Record<Mode, readonly string[]>> = {
  minority: [
    ...["main", "channel"].flatMap((chain) => [
      `${chain} halts`,
      `${chain} channel.receive DUPLICATE`,
      `${chain} channel.receive DEADLINE_PASSED`,
      `${chain} channel.receive CURRENCY_PAUSED`,
      `${chain} channel.refund STILL_WAITING`,
      `${chain} channel.refund STATE_PROOF_INVALID`,
    ]),
    ...["FROZEN", "CURRENCY_PAUSED", "SPENDING_LIMIT"].map((code) => `main channel.deposit ${code}`),
    ...["anchor", "refund", "reportFork"].map((name) => `forged channel.${name} CERTIFICATE_INVALID`),
    ...PAYOUTS,
    "main channel.receive FROZEN",
    "channel channel.payOut ok",
    "a clock is skewed",
    "a delayed transaction succeeds",
    "a late set change is refused",
    "a renumbered block is refused",
    "a member returns",
    "a removed member is paid out",
    "a read is stale",
    "an anchor cancels a closure",
  ],
  all: [
    ...["acknowledge", "anchor", "refund", "reportFork"].map((name) => `forged channel.${name} ok`),
    ...["DUPLICATE", "FROZEN", "NOT_A_MEMBER", "NOT_BRIDGED"].map((code) => `forged channel.receive ${code}`),
    ...PAYOUTS,
    "forged channel.refund POOL_EXCEEDED",
  ],
};
