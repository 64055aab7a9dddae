import { PAGE_MAX } from "@touchmark/api";
import type { Api, ListingOptions } from "@touchmark/client";
import type { ListedEntity } from "@touchmark/state";

const PAGES_MAX = 5;

export interface Listing<Row> {
  readonly rows: readonly Row[];
  readonly isComplete: boolean;
}

/** A node lists records by id, so a list can be sorted only once all of its pages have been read. */
export async function readListing<K, V>(
  api: Api,
  entity: ListedEntity<K, V>,
  filter: ListingOptions,
  pagesMax = PAGES_MAX,
): Promise<Listing<{ readonly id: K; readonly record: V }>> {
  const rows: { readonly id: K; readonly record: V }[] = [];
  let after: string | undefined;
  for (let pages = 0; pages < pagesMax; pages++) {
    const page = await api.list(entity, { ...filter, limit: PAGE_MAX, ...(after && { after }) });
    rows.push(...page.items);
    after = page.next;
    if (after === undefined) break;
  }
  return { rows, isComplete: after === undefined };
}
