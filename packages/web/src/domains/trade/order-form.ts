/** What the order form lets a buyer choose from. */

import { SEARCH_PAGE_MAX, searchMakers } from "@touchmark/api";
import type { CurrencyFormat } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { designs, designVersions, type Offer, type Version } from "@touchmark/state";
import { type Found, participantName, type TaskClient, versionTitle } from "@touchmark/tasks/internal";
import { findOffers } from "@touchmark/tasks/internal/trade";

export interface OrderChoices {
  readonly id: Id<"vers">;
  readonly version: Version;
  readonly title: string;
  readonly owner: Id<"acct">;
  readonly currency: CurrencyFormat;
  /** Cheapest first, each with its maker's verified name. */
  readonly offers: readonly (Found<"offr", Offer> & { readonly makerName: string })[];
  /** Not verified, and empty unless the node can list them all. The summary shows the chosen maker's verified name. */
  readonly makers: readonly { readonly value: string; readonly label: string }[];
}

export async function readOrderChoices(client: TaskClient, id: Id<"vers">): Promise<OrderChoices> {
  const [version, me] = await Promise.all([client.require(designVersions, id), client.me()]);
  const [title, { owner }, currency, offers, makers] = await Promise.all([
    versionTitle(client, id),
    client.require(designs, version.design),
    client.currency(version.currency),
    findOffers(client, { version: id, quantity: 1 }),
    listMakers(client, me),
  ]);
  const named = offers
    .filter(({ record }) => !equalBytes(record.maker, me))
    .map(async (it) => ({ ...it, makerName: await participantName(client, it.record.maker) }));
  return {
    id,
    version,
    title,
    owner,
    currency,
    offers: await Promise.all(named),
    makers,
  };
}

async function listMakers({ api }: TaskClient, me: Id<"acct">): Promise<OrderChoices["makers"]> {
  // Ordering does not depend on the node's index.
  const page = await api.call(searchMakers, { limit: SEARCH_PAGE_MAX }).catch(() => undefined);
  if (page === undefined || page.next !== undefined) return [];
  return page.items
    .filter((it) => !equalBytes(it.maker, me))
    .map(({ maker, name, country }) => {
      const value = idToText("acct", maker);
      return { value, label: `${name ?? value}${country && ` (${country})`}` };
    });
}
