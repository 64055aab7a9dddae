/** Finds the items that the caller has or had by their serial numbers. The results are not proven. */
import { type SerialItem, searchSerials } from "@touchmark/api";
import { InputError, ignoreDenial, withinRateLimit } from "@touchmark/client";
import { digitalLinkIn, shortIdText } from "@touchmark/client/text";
import { utf8Length } from "@touchmark/core";
import {
  batches,
  designVersions,
  normalizeGtin,
  parseToken,
  SERIAL_BYTES_MAX,
  verifyPieces,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { versionTitle } from "./design-metadata.ts";
import { participantName } from "./names.ts";
import { onlyChoice } from "./related.ts";

const PAGES_MAX = 100;

async function search(client: TaskClient, serial: string, pagesMax: number) {
  // A caller without a registered key has no goods.
  const owner = await client.me().catch(() => undefined);
  const items = new Map<string, SerialItem>();
  let isComplete = true;
  let hasMore = serial !== "" && utf8Length(serial) <= SERIAL_BYTES_MAX;
  let after: string | undefined;
  for (let pages = 0; owner !== undefined && hasMore && pages < pagesMax; pages++) {
    const query = { owner, serial, after, signal: client.signal };
    const page = await withinRateLimit(() => client.api.call(searchSerials, query)).catch(ignoreDenial);
    for (const it of page?.items ?? []) items.set(it.record, it);
    after = page?.next;
    hasMore = after !== undefined;
    isComplete &&= page?.isComplete !== false;
  }
  return { items: [...items.values()], isComplete: isComplete && after === undefined };
}

/** A string that names only this item. */
export function serialReference({ record, serial }: SerialItem): string {
  return `${shortIdText(record)}/${serial}`;
}

/** Accepts `SERIAL`, `PART/SERIAL`, `BATCH/SERIAL` or a `serialReference`. */
export async function findSerials(
  client: TaskClient,
  text: string,
  pagesMax = PAGES_MAX,
): Promise<{ readonly items: readonly SerialItem[]; readonly isComplete: boolean }> {
  // Any maker can choose a serial number that looks like another item's label.
  const isLabel =
    /^(?:(?:unit|seal)1\w{4,}$|https?:)/.test(text) ||
    digitalLinkIn(text) ||
    normalizeGtin(/^(\d+)\//.exec(text)?.[1] ?? "");
  if (isLabel) return { items: [], isComplete: true };

  const whole = await search(client, text, pagesMax);
  const slash = text.indexOf("/");
  if (whole.items.length > 0 || slash < 1) return whole;

  const found = await search(client, text.slice(slash + 1), pagesMax);
  const items: SerialItem[] = [];
  for (const item of found.items) {
    const part = (await client.get(designVersions, item.version).catch(ignoreDenial))?.part;
    if ([shortIdText(item.record), item.batchNumber, part?.number].includes(text.slice(0, slash))) {
      items.push(item);
    }
  }
  return { ...found, items };
}

/** The only match, if any. Several are an error that lists them. */
async function onlySerial(client: TaskClient, items: readonly SerialItem[]) {
  if (items.length <= 1) return items[0];
  const choices: { readonly item: SerialItem; readonly line: string }[] = [];
  for (const item of items) {
    const part = await versionTitle(client, item.version);
    const maker = await participantName(client, item.maker);
    const batch = item.batchNumber ? `, batch ${item.batchNumber}` : "";
    choices.push({ item, line: `${serialReference(item)}  ${part}${batch}, made by ${maker}` });
  }
  const words = { plural: "items with this serial number", by: "PART/SERIAL, BATCH/SERIAL or its reference" };
  return onlyChoice(choices, words, (it) => it.line)?.item;
}

export async function findSerial(client: TaskClient, text: string): Promise<SerialItem | undefined> {
  const { items } = await findSerials(client, text);
  return await onlySerial(client, items);
}

export async function resolveSerial(client: TaskClient, text: string): Promise<SerialItem> {
  const { items, isComplete } = await findSerials(client, text);
  const item = await onlySerial(client, items);
  if (item !== undefined) return item;
  throw new InputError(
    `found no item of yours with the serial number ${JSON.stringify(text)}`,
    isComplete
      ? "Give the whole serial number of an item that you made or received."
      : "Some batches could not be searched. Trace the item's label or its batch.",
    "NOT_FOUND",
  );
}

/** A piece that the caller made or holds. Its serial number is proven against its batch. */
export async function findPiece(client: TaskClient, text: string) {
  const { items } = await findSerials(client, text);
  const item = items.some((it) => it.position !== undefined) ? await onlySerial(client, items) : undefined;
  const token = parseToken(item?.label ?? "");
  if (item === undefined || token === undefined) return undefined;
  const { serial } = item;
  const { siblings } = await client.api.piece(token);
  const root = (await client.get(batches, token.batch))?.root;
  const slice = { first: token.position, pieces: [{ secret: token.secret, serial }], siblings };
  const isAsked = `/${text}`.toLowerCase().endsWith(`/${serial}`.toLowerCase());
  if (isAsked && root && verifyPieces(client.hasher, root, slice)) return { ...item, token };
  throw client.light.unproven("the piece does not have this serial number");
}
