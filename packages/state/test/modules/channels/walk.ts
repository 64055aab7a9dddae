import { channelAnchors, channelLink } from "@touchmark/engine";
import { channelsModule } from "../../../src/modules/channels/module.ts";
import {
  channels,
  disclosures,
  receivedTransfers,
  sentTransfers,
} from "../../../src/modules/channels/records.ts";
import { timerName, type WalkDomain } from "../../walk/domain.ts";
import { isSame, lifecycle, permanent } from "../../walk/lifecycle.ts";
import { withAlteredReads, withModule } from "../../walk/planted-faults/planting.ts";
import { channelDependents, channelViolations } from "./invariants.ts";

export const channelsWalk: WalkDomain = {
  name: "channels",
  violations: channelViolations,
  dependents: channelDependents,
  *timers(store) {
    for (const [id, { status, closesAt, closure }] of store.all(channels)) {
      if (closesAt !== undefined) yield timerName("channel.graceEnds", closesAt, id);
      if (status === "CLOSED" && closure !== undefined)
        yield timerName("channel.payoutDue", closure.ruleBy, id);
    }
  },
  lifecycles: [
    lifecycle(channels, {
      statusOf: (it) => it.status,
      transitions: {
        PROPOSED: ["OPEN"],
        OPEN: ["CLOSING", "CLOSED"],
        CLOSING: ["OPEN", "CLOSED"],
        CLOSED: ["SETTLED"],
        SETTLED: [],
      },
      fieldViolation: (previous, current) =>
        previous.accounts.every((it, i) => isSame(it, current.accounts[i]))
          ? undefined
          : "an account was lost",
    }),
    lifecycle(sentTransfers, {
      statusOf: (it) => it.status,
      transitions: {
        PENDING: ["DELIVERED", "REFUNDED", "UNRESOLVED"],
        DELIVERED: [],
        REFUNDED: [],
        UNRESOLVED: [],
      },
    }),
    lifecycle(channelLink, {
      statusOf: (it) => (it.isClosed ? "closed" : "open"),
      transitions: { open: ["closed"], closed: [] },
    }),
    permanent(receivedTransfers, () => []),
    permanent(channelAnchors, (it) => [it.height, it.time]),
    permanent(disclosures, (it) => [it.height]),
  ],
  directTests: {
    "channels-once": { story: "channel-agreed.story" },
    "channels-refund": { story: "channel-agreed.story" },
  },
  plantedFaults: [
    // H-8: a transfer can be applied twice.
    [
      "channels-once",
      withModule(channelsModule, (ctx) => withAlteredReads(ctx, receivedTransfers, () => undefined)),
    ],
    // H-10: a transfer can be refunded before its deadline.
    [
      "channels-refund",
      withModule(channelsModule, (ctx) =>
        withAlteredReads(ctx, sentTransfers, (it) => ({ ...it, deadline: it.sentAt })),
      ),
    ],
  ],
};
