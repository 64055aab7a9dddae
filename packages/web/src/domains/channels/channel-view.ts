import { formatMoney, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Disclosure, disclosures } from "@touchmark/state";
import { type ChannelSummary, readChannelSummary } from "@touchmark/tasks/internal/channels";
import type { Connection } from "../../account/connection.ts";
import { type Chain, savedChannel } from "../../network/chains.ts";
import { parseId } from "../../records/ids.ts";
import { type Listing, readListing } from "../../records/listing.ts";
import { connectionOn, readerOn } from "./connections.ts";

export interface DisclosureRow {
  readonly id: Id<"dscl">;
  readonly record: Disclosure;
}

export interface ChannelView {
  readonly summary: ChannelSummary;
  readonly mainChain: Chain;
  /** Undefined until the user has connected a node. */
  readonly channelChain: Chain | undefined;
  /** Whether the user is signed in on both chains. */
  readonly isSignedIn: boolean;
  /** Why the channel's node could not be read. */
  readonly nodeError: string | undefined;
  readonly disclosed: Listing<DisclosureRow>;
}

/** The main chain's part of the page still loads while the channel's node is down. */
export async function readChannelView(
  mainChain: Chain,
  own: Connection | undefined,
  text: string | undefined,
): Promise<ChannelView> {
  const id = parseId("chan", text);
  const channelChain = savedChannel(id);
  const [main, reader, attempt] = await Promise.all([
    connectionOn(mainChain, own),
    readerOn(mainChain, own),
    channelChain && connectionOn(channelChain, own).catch((error: Error) => error.message),
  ]);
  const channel = typeof attempt === "string" ? undefined : attempt;
  const [summary, disclosed] = await Promise.all([
    readChannelSummary({ main: reader, channel: channel?.client }, id),
    readListing(reader.api, disclosures, { of: idToText("chan", id) }),
  ]);
  const nodeError = typeof attempt === "string" ? attempt : summary.channelError;
  return {
    summary,
    mainChain,
    channelChain,
    isSignedIn: main !== undefined && channel !== undefined,
    nodeError,
    disclosed,
  };
}

/** The page may be open in the channel, where a main-chain account has no name. */
export function accountName({ accounts }: ChannelSummary, account: Id<"acct">): string {
  return accounts.find((it) => equalBytes(it.account, account))?.name ?? shortId("acct", account);
}

export function moneyText({ record }: ChannelSummary, amount: number, code: string): string {
  const format = record.currencies.find((it) => it.code === code);
  if (format === undefined) return `${amount} minor units of ${code}`;
  return `${amount < 0 ? "−" : ""}${formatMoney(Math.abs(amount), format)}`;
}
