/** A participant's proven balances, and the holds that make up the held money. */

import { type HoldPurpose, listHolds, PAGE_MAX } from "@touchmark/api";
import { bytesToKey, equalBytes, fromBech32m, type Id, isRejection } from "@touchmark/core";
import { type Balance, balances, currencies, type Hold, holds } from "@touchmark/state";
import type { Found } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";

export interface CurrencyBalance extends Pick<Balance, "frozen"> {
  readonly currency: string;
  readonly free: number;
  readonly held: number;
  readonly isPaused: boolean;
}

/** The balance in each currency that the node lists, also where it is zero. */
export async function readBalances(client: TaskClient): Promise<readonly CurrencyBalance[]> {
  const account = await client.me();
  const { items } = await client.api.list(currencies, { limit: PAGE_MAX, signal: client.signal });
  return await Promise.all(
    [...new Set(items.map((it) => it.id))].map(async (currency) => {
      const [{ paused }, balance] = await Promise.all([
        client.require(currencies, currency),
        client.get(balances, { account, currency }),
      ]);
      const { free = 0, held = 0, frozen } = balance ?? {};
      return { currency, free, held, frozen, isPaused: paused };
    }),
  );
}

export interface ProvenHold extends Hold {
  readonly id: Id<"hold">;
  /** The node's word. */
  readonly purpose: HoldPurpose;
  /** The id of the record that manages the hold, or of the hold itself. */
  readonly record: string;
}

function isManagedBy(id: Id<"hold">, { owner }: Hold, record: string): boolean {
  const parsed = fromBech32m(record);
  return !isRejection(parsed) && equalBytes(parsed.bytes, owner.kind === "object" ? owner.id : id);
}

/** The caller's holds, each proven and listed once. `unexplainedHeld` shows whether the node left any out. */
export async function readHolds(client: TaskClient): Promise<readonly ProvenHold[]> {
  const me = await client.me();
  const { items } = await client.api.call(listHolds, { id: me, signal: client.signal });
  const distinct = new Map(items.map((it) => [bytesToKey(it.hold), it]));
  const found = await Promise.all(
    [...distinct.values()].map(async ({ hold: id, purpose, record }) => {
      const hold = await getIfReadable(client, holds, id);
      const isMine = hold !== undefined && equalBytes(hold.payer, me) && isManagedBy(id, hold, record);
      return isMine ? [{ ...hold, id, purpose, record }] : [];
    }),
  );
  return found.flat();
}

/** The held money that none of these holds accounts for. */
export function unexplainedHeld({ currency, held }: CurrencyBalance, listed: readonly Hold[]): number {
  return listed.reduce((rest, it) => (it.currency === currency ? rest - it.left : rest), held);
}

/** The holds of other payers in which the caller is the payee, the releaser or the issuer. The node could leave some out. */
export async function readHoldsOfOthers(client: TaskClient): Promise<readonly Found<"hold", Hold>[]> {
  const me = await client.me();
  const isMe = (id: Id<"acct">) => equalBytes(id, me);
  const isOthers = ({ payer, owner }: Hold) =>
    !isMe(payer) &&
    (owner.kind === "parties"
      ? isMe(owner.payee) || isMe(owner.releaser)
      : owner.kind === "redemption" && isMe(owner.issuer));
  const { asParty } = await client.api.call(listHolds, { id: me, signal: client.signal });
  const proven = asParty.map(async (id) => {
    const record = await getIfReadable(client, holds, id);
    return record !== undefined && isOthers(record) ? [{ id, record }] : [];
  });
  return (await Promise.all(proven)).flat();
}
