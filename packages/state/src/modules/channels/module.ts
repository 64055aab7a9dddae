import type { Module } from "@touchmark/engine";
import { anchor } from "./anchoring.ts";
import { claim } from "./claim.ts";
import { close, confirmClosure, graceEnds, reportFork, requestClose } from "./closing.ts";
import { disclose } from "./disclosure.ts";
import { memberActions } from "./members.ts";
import { payoutDue, rule, settle } from "./payout.ts";
import { join, register } from "./registration.ts";
import { acknowledge, deposit, payOut, receive, refund, withdraw } from "./transfers.ts";

/** Private channels: registration, anchoring, transfers, closing and disclosure. */
export const channelsModule = {
  name: "channels",
  operations: {
    "channel.register": register,
    "channel.join": join,
    "channel.anchor": anchor,
    "channel.deposit": deposit,
    "channel.withdraw": withdraw,
    "channel.payOut": payOut,
    "channel.receive": receive,
    "channel.acknowledge": acknowledge,
    "channel.refund": refund,
    "channel.close": close,
    "channel.requestClose": requestClose,
    "channel.reportFork": reportFork,
    "channel.confirmClosure": confirmClosure,
    "channel.settle": settle,
    "channel.rule": rule,
    "channel.claim": claim,
    "channel.disclose": disclose,
  },
  timers: [graceEnds, payoutDue],
  actions: memberActions,
} as const satisfies Module;
