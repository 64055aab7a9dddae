/** The chains that the app can show: the chain of the node that served it, and the user's channels. */
import { signal } from "@preact/signals";
import { LightApi } from "@touchmark/client";
import { LightClient, readAnchoredSet, type WebConfig } from "@touchmark/client/light";
import { equalBytes, fromJson, type Id, idToText, isRejection, toJson } from "@touchmark/core";
import { type ChannelNode, channelNodes } from "@touchmark/tasks/internal";
import { network, nodeUrl } from "./network.ts";
import { withTrustStore } from "./trust-store.ts";

export interface Chain extends Pick<WebConfig, "trusted" | "access"> {
  /** The origin of the chain's node. */
  readonly url: string;
  /** Undefined for the main chain. `id` is undefined if the channel's own node served the app. */
  readonly channel: { readonly name: string; readonly id: Id<"chan"> | undefined } | undefined;
}

const savedNodes = signal<readonly ChannelNode[]>([]);
let selected: Chain | undefined;

function storageKey(): string {
  return `touchmark.channels ${network().trusted.chainId}`;
}

/** N-157: the store is named by the channel's id, because anyone can register a channel with another chain's id. */
function withChannelTrust(node: ChannelNode): ChannelNode {
  const readCheckpoint = () =>
    readAnchoredSet(new LightClient(new LightApi({ url: nodeUrl() }), network().trusted), node.id);
  const trusted = withTrustStore({ ...node.trusted, readCheckpoint }, idToText("chan", node.id));
  return { ...node, trusted };
}

function readSavedNodes(): readonly ChannelNode[] {
  try {
    const nodes = fromJson(channelNodes, JSON.parse(localStorage.getItem(storageKey()) ?? "[]"));
    return isRejection(nodes) ? [] : nodes.map(withChannelTrust);
  } catch {
    // The main chain's pages must work even if the browser denies storage.
    return [];
  }
}

function writeSavedNodes(nodes: readonly ChannelNode[]): void {
  localStorage.setItem(storageKey(), JSON.stringify(toJson(channelNodes, nodes)));
  savedNodes.value = nodes.map(withChannelTrust);
}

/** Reads the saved channels, and reads them again whenever another tab changes them. */
export function watchSavedChannels(): void {
  const read = (): void => {
    savedNodes.value = readSavedNodes();
  };
  addEventListener("storage", read);
  read();
}

export function saveChannel(node: ChannelNode): void {
  const others = readSavedNodes().filter((it) => it.trusted.chainId !== node.trusted.chainId);
  writeSavedNodes([...others, node].toSorted((a, b) => a.name.localeCompare(b.name)));
}

export function forgetChannel(id: Id<"chan">): void {
  writeSavedNodes(readSavedNodes().filter((it) => !equalBytes(it.id, id)));
}

/** The chain of the node that served the app. */
export function servedChain(): Chain {
  const { trusted, access, channel: name } = network();
  return {
    url: nodeUrl(),
    trusted,
    access,
    channel: name === undefined ? name : { name, id: undefined },
  };
}

export function savedChannels(): readonly Chain[] {
  return savedNodes.value.map(({ id, name, url, trusted }) => ({
    url,
    trusted,
    access: "members",
    channel: { name, id },
  }));
}

export function savedChannel(id: Id<"chan">): Chain | undefined {
  return savedChannels().find(({ channel }) => channel?.id !== undefined && equalBytes(channel.id, id));
}

/**
 * The main chain, as reached through the node that served the app. Undefined if that is a channel's node,
 * because the app then has no address of a main-chain node.
 */
export function mainChain(): Chain | undefined {
  return network().channel === undefined ? servedChain() : undefined;
}

/** Call it once, before anything reads `currentChain`. Another chain needs a new page load. */
export function selectChain(chain: Chain): void {
  selected = chain;
}

/** The chain that this page shows. */
export function currentChain(): Chain {
  if (selected === undefined) throw new Error("no chain has been selected");
  return selected;
}

export function isInChannel(): boolean {
  return currentChain().channel !== undefined;
}

export function isSameChain(a: Chain, b: Chain): boolean {
  return a.trusted.chainId === b.trusted.chainId;
}

/** For example "the channel supply". */
export function chainText({ channel }: Chain): string {
  return channel === undefined ? "the main chain" : `the channel ${channel.name}`;
}
