/** H-21: a marker names only a withdrawal's number, so a quorum can have created it with a forged withdrawal. */

import { InputError } from "@touchmark/client";
import { encode, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  channelOutboxes,
  channels,
  PENDING_TRANSFERS_MAX,
  paidWithdrawals,
  receivedTransfers,
  type SentTransfer,
  type TransferKey,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import type { ChannelClients } from "./channel-field.ts";

const FIRST_VERSION_WITH_PAID_WITHDRAWALS = 2;

/** Refuses if the main chain already has a marker for a number that a new withdrawal may get. */
export async function requireUnusedNumbers({ main, channel }: ChannelClients, id: Id<"chan">): Promise<void> {
  const { members } = await main.require(channels, id);
  const { sent = 0 } = (await channel.get(channelOutboxes, id)) ?? {};

  // The other members can each send their limit of pending withdrawals before this one executes.
  const length = members.length * PENDING_TRANSFERS_MAX;
  const keys = Array.from({ length }, (_, index) => ({ channel: id, seq: sent + 1 + index }));
  const markers = await main.getMany(receivedTransfers, keys);
  const used = keys.find((_, index) => markers[index]);
  if (used === undefined) return;

  throw new InputError(
    `the main chain has already applied withdrawal ${used.seq}, but the channel has sent only ${sent}`,
    "Nothing was sent. If your channel node is up to date, a quorum has forged that withdrawal, and yours might not be paid. Close the channel, and claim your balance.",
    "UNDELIVERABLE",
    { fix: suggest("channel.show", idToText("chan", id)) },
  );
}

/** Whether the main chain, which has the withdrawal's marker, paid this withdrawal and not another. */
export async function isPaid(main: TaskClient, key: TransferKey, sent: SentTransfer): Promise<boolean> {
  // In an earlier ledger version, the marker is the only evidence.
  const { active } = await main.ledgerVersions();
  if (active < FIRST_VERSION_WITH_PAID_WITHDRAWALS) return true;

  const paid = await main.get(paidWithdrawals, key);
  const format = paidWithdrawals.value;
  return paid !== undefined && equalBytes(encode(format, paid), encode(format, sent));
}
