import { channelAnchors } from "@touchmark/state";
import type { TestChannel } from "../../../../test/support/channels/linked-chains.ts";
import type { MemoryChain } from "../../../../test/support/memory-chain.ts";
import { nextStep } from "../../src/domains/channels/channel-output.ts";

/** The last lines of `touchmark channel show`. */
export function shownStep(main: MemoryChain, { id, record }: TestChannel): string {
  const summary = {
    id,
    record,
    me: undefined,
    arbiterName: "arbiter",
    accounts: [],
    unclaimed: [],
    anchorExpiry: main.now,
    pools: undefined,
    main: { anchor: main.require(channelAnchors, id), pending: undefined, balances: [] },
    channel: undefined,
    channelError: undefined,
  };
  return nextStep({ summary, name: record.name, now: main.now, absent: [], outage: undefined }).join(" ");
}
