/** What a relayer reads from each chain at the start of a round. */

import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import {
  type Channel,
  type ChannelAnchor,
  type ChannelLink,
  channelAnchors,
  channelLink,
  channelOutboxes,
  channels,
  type LedgerHead,
  SINGLETON_KEY,
  sentTransfers,
} from "@touchmark/state";
import { type CertifiedEntry, proveEntry, proveHead, type ReadableChain } from "./relay-chain.ts";

interface ChainState {
  readonly head: CertifiedEntry<LedgerHead>;
  /** False if the chain has halted, or the node is behind. */
  readonly isFresh: boolean;
  /** This chain's record of the other chain. */
  readonly anchor: ChannelAnchor;
  /** The numbers of the unfinished transfers that this chain has sent, oldest first. */
  readonly pending: readonly number[];
  readonly oldestSentAt: Nanos | undefined;
}

export interface MainState extends ChainState {
  readonly record: CertifiedEntry<Channel>;
}

export interface ChannelState extends ChainState {
  readonly link: ChannelLink;
}

function unknownChannel(id: Id<"chan">, { source }: ReadableChain): InputError {
  return new InputError(
    `the chain at ${source.url} does not know channel ${shortId("chan", id)}`,
    "Check the network, and that the channel has been registered.",
    "NOT_FOUND",
  );
}

async function readChainState(chain: ReadableChain, id: Id<"chan">): Promise<ChainState> {
  const head = await proveHead(chain);
  const [{ value: anchor }, { value: outbox }] = await Promise.all([
    proveEntry(chain, channelAnchors, id, head),
    proveEntry(chain, channelOutboxes, id, head),
  ]);
  if (anchor === undefined) throw unknownChannel(id, chain);
  const pending = outbox?.pending.map((it) => it.seq) ?? [];
  const [seq] = pending;
  const oldest = seq === undefined ? undefined : await proveEntry(chain, sentTransfers, { channel: id, seq });
  const isFresh = chain.light.isFresh(head.value.header.time);
  return { head, isFresh, anchor, pending, oldestSentAt: oldest?.value?.sentAt };
}

export async function readMainState(chain: ReadableChain, id: Id<"chan">): Promise<MainState> {
  const state = await readChainState(chain, id);
  const { value, ...proof } = await proveEntry(chain, channels, id, state.head);
  if (value === undefined) throw unknownChannel(id, chain);
  return { ...state, record: { value, ...proof } };
}

export async function readChannelState(chain: ReadableChain, id: Id<"chan">): Promise<ChannelState> {
  const state = await readChainState(chain, id);
  const { value: link } = await proveEntry(chain, channelLink, SINGLETON_KEY, state.head);
  if (link === undefined || !equalBytes(link.id, id)) throw unknownChannel(id, chain);
  return { ...state, link };
}

/** Whether the main chain accepts the channel's certificates. */
export function isChannelLive({ status }: Channel): boolean {
  return status === "OPEN" || status === "CLOSING";
}
