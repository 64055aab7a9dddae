/** Finds what a search text refers to. The results are the node's word until their pages prove them. */

import {
  listValidators,
  NAME_CHARACTERS_MAX,
  searchDesigns,
  searchNames,
  searchRecords,
} from "@touchmark/api";
import { ApiError } from "@touchmark/client";
import { entityOfId, entityOfKind, isAccessError } from "@touchmark/client/text";
import { equalBytes, Height, hexToBytes, type IdKind, idToText, type Txid, toTxid } from "@touchmark/core";
import { currencies, isCurrencyCode } from "@touchmark/state";
import { findPart } from "../records/part-lookup.ts";
import { resolveBatchLabel } from "../records/production-names.ts";
import { findSerials } from "../records/serial-lookup.ts";
import type { TaskClient } from "../runtime/client.ts";

export type LookupResult =
  | { readonly kind: "block"; readonly height: Height }
  | { readonly kind: "transaction"; readonly txid: Txid }
  | { readonly kind: "validator"; readonly key: Uint8Array }
  | { readonly kind: "serial"; readonly serial: string }
  /** The id of a record, or a currency code. */
  | { readonly kind: "record"; readonly id: string };

/** The kinds with a name of their own. Designs are found through the full-text search. */
const NAMED_KINDS: readonly IdKind[] = ["acct", "unit", "mach", "lot", "stnd", "pord", "ship"];
const DESIGNS_MAX = 10;
const LOTS_MAX = 10;

const HEIGHT = /^#?([1-9]\d{0,14})$/;
const HASH_OR_KEY = /^(?:0x)?([0-9a-f]{64})$/;
const ID_PREFIX = /^([a-z]+)1[02-9ac-hj-np-z]+$/;

function record(id: string): LookupResult {
  return { kind: "record", id };
}

/** A search finds nothing where a record is missing or private, or where the node has no index. */
async function orNothing(search: Promise<readonly LookupResult[]>): Promise<readonly LookupResult[]> {
  return await search.catch((error: unknown) => {
    const isMissing = error instanceof ApiError && (error.status === 404 || error.code === "INDEX_DISABLED");
    if (isMissing || isAccessError(error)) return [];
    throw error;
  });
}

async function byHeight({ api, signal }: TaskClient, height: Height): Promise<readonly LookupResult[]> {
  return height <= (await api.status({ signal })).executedHeight ? [{ kind: "block", height }] : [];
}

async function byHashOrKey(client: TaskClient, bytes: Uint8Array): Promise<readonly LookupResult[]> {
  const { api, signal } = client;
  const txid = toTxid(bytes);
  const found = await orNothing(
    api.transaction(txid, { signal }).then(() => [{ kind: "transaction", txid }]),
  );
  if (found.length > 0) return found;
  if ((await api.call(listValidators, { signal })).items.some((it) => equalBytes(it.key, bytes))) {
    return [{ kind: "validator", key: bytes }];
  }
  return await orNothing(client.holderOf(bytes).then((it) => (it ? [record(idToText("acct", it))] : [])));
}

async function byName({ api, signal }: TaskClient, kind: IdKind, text: string) {
  const { items } = await api.call(searchNames, { kind, q: text, signal });
  return items.filter((it) => entityOfId(it.id) !== undefined).map((it) => record(it.id));
}

/** The versions with exactly this part number or title, including the caller's private ones, and the listed ones with these words. Not proven. */
export async function findVersions(client: TaskClient, q: string, limit: number): Promise<readonly string[]> {
  const { api, signal } = client;
  const [part, named, found] = await Promise.all([
    findPart(client, q),
    q === "" ? { items: [] } : api.call(searchNames, { kind: "vers", q, signal }),
    api.call(searchDesigns, { q, limit, signal }),
  ]);
  const ids = [...named.items.map((it) => it.id), ...found.items.map((it) => idToText("vers", it.version))];
  if (part !== undefined) ids.unshift(idToText("vers", part));
  return [...new Set(ids)].filter((it) => entityOfId(it)?.kind === "vers").slice(0, limit);
}

/** Units are found by their names. */
async function bySerial(client: TaskClient, serial: string): Promise<readonly LookupResult[]> {
  const { items } = await findSerials(client, serial);
  return items.some((it) => it.position !== undefined) ? [{ kind: "serial", serial }] : [];
}

async function byCurrency(client: TaskClient, code: string) {
  return isCurrencyCode(code) && (await client.get(currencies, code)) !== undefined ? [record(code)] : [];
}

/** Accepts an id or its start, a height, a txid, a public key, a currency code, a name or words of a title. */
export async function lookUp(client: TaskClient, input: string): Promise<readonly LookupResult[]> {
  const text = input.trim();
  const lowercase = text.toLowerCase();
  if (text === "" || text.length > NAME_CHARACTERS_MAX) return [];
  if (entityOfId(lowercase) !== undefined) return [record(lowercase)];

  const hex = HASH_OR_KEY.exec(lowercase)?.[1];
  const bytes = hex === undefined ? undefined : hexToBytes(hex);
  if (bytes !== undefined) return await byHashOrKey(client, bytes);

  const height = Number(HEIGHT.exec(text)?.[1]);
  const prefixKind = entityOfKind(ID_PREFIX.exec(lowercase)?.[1] ?? "")?.idKind;
  // A number can also be a serial number, and "lot12" can be a name.
  const searches = [
    ...(Height.is(height) ? [byHeight(client, height)] : []),
    ...(prefixKind === undefined ? [] : [byName(client, prefixKind, lowercase)]),
    bySerial(client, text),
    byCurrency(client, text.toUpperCase()),
    ...NAMED_KINDS.filter((it) => it !== prefixKind).map((kind) => byName(client, kind, text)),
    ...(prefixKind === "vers"
      ? []
      : [findVersions(client, text, DESIGNS_MAX).then((ids) => ids.map((it) => record(it)))]),
  ];
  return (await Promise.all(searches.map(orNothing))).flat();
}

/** The lot or unit that a label or a link names, or else the caller's matching lots and certificates. */
export async function findGoods(client: TaskClient, text: string) {
  const label = await resolveBatchLabel(client, text);
  const labelled = label
    ? idToText("lot", ("piece" in label ? label.piece : label).batch)
    : /(?:lot|unit)1\w{38}/.exec(text)?.[0];
  if (labelled !== undefined) return { labelled, items: [] };
  const query = { party: await client.me(), q: text || undefined, limit: LOTS_MAX };
  return {
    labelled,
    items: (
      await client.api.call(searchRecords, { ...query, kinds: text === "" ? ["lot"] : ["lot", "cert"] })
    ).items,
  };
}
