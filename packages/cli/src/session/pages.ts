import { eachPage, type PageReader } from "@touchmark/client";

/** Reads every page. An empty page is not necessarily the last. */
export async function allItems<Item>(read: PageReader<Item>): Promise<readonly Item[]> {
  const items: Item[] = [];
  for await (const page of eachPage(read)) items.push(...page);
  return items;
}
