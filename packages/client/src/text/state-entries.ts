/** N-121: converts between readable names (ids, currency codes) and state entries. */
import {
  bytesToHex,
  decode,
  fromBech32m,
  hexToBytes,
  idFromText,
  isRejection,
  type Json,
  type Shape,
  toJson,
} from "@touchmark/core";
import {
  balances,
  catalog,
  currencies,
  decodeStoreKey,
  KEYSPACE_NUMBER_BYTES,
  type Keyspace,
  manufacturingLedger,
  numberOfKey,
  projectedKey,
  storeKey,
} from "@touchmark/state";

/** A decoded state entry, for display. */
export interface EntryDescription {
  /** The keyspace's name, or its number if this client does not know it. */
  readonly space: string;
  readonly key: Json;
  /** Undefined if the entry does not exist. */
  readonly record: Json | undefined;
}

const CURRENCY = /^[A-Z0-9](?:[A-Z0-9.-]{0,10}[A-Z0-9])?$/;
const BALANCE = /^(acct1[0-9a-z]+)\/([A-Z0-9.-]+)$/;
const RAW = /^(?:[0-9a-f]{2}){3,1024}$/;

/**
 * Returns the store key for an entity id, a currency code, a balance (`acct1…/EUR`) or a raw key in hex.
 * Returns undefined for anything else.
 */
export function parseEntryKey(text: string): Uint8Array | undefined {
  const parsed = fromBech32m(text);
  if (!isRejection(parsed)) {
    const entity = catalog.entities.find((it) => it.idKind === parsed.prefix);
    const entityId = idFromText(parsed.prefix, text);
    return entity === undefined || isRejection(entityId) ? undefined : storeKey(entity, entityId);
  }
  const [, account = "", currency = ""] = BALANCE.exec(text) ?? [];
  const id = idFromText("acct", account);
  if (!isRejection(id)) {
    return CURRENCY.test(currency) ? storeKey(balances, { account: id, currency }) : undefined;
  }
  if (RAW.test(text)) return hexToBytes(text);
  return CURRENCY.test(text) ? storeKey(currencies, text) : undefined;
}

/** L-36: the key of the entry that publishes part of this record. Undefined if its keyspace has no projection. */
export function projectionKeyOf(key: Uint8Array): Uint8Array | undefined {
  const projection = catalog.entities.find((it) => it.number === numberOfKey(key))?.projections?.[0];
  return projection && projectedKey(projection, key);
}

export function keyspaceOfEntry(key: Uint8Array): Keyspace<unknown, unknown> | undefined {
  return manufacturingLedger.keyspaces.find((it) => it.number === numberOfKey(key));
}

/** Decodes a state entry. Falls back to hex if this client does not know its keyspace. */
export function describeEntry(key: Uint8Array, value: Uint8Array | undefined): EntryDescription {
  const number = ((key[0] ?? 0) << 8) + (key[1] ?? 0);
  const keyBytes = key.subarray(KEYSPACE_NUMBER_BYTES);
  const space = manufacturingLedger.keyspaces.find((it) => it.number === number);
  if (space !== undefined) {
    const id = decodeStoreKey(space, key);
    const decoded = value && decode(space.value, value);
    if (!isRejection(id) && !isRejection(decoded)) {
      const record = decoded === undefined ? undefined : toJson(space.value, decoded);
      return { space: space.name, key: toJson(space.key, id), record };
    }
  }
  return { space: `${number}`, key: bytesToHex(keyBytes), record: value && bytesToHex(value) };
}

/** The shape of the record under a store key. Undefined if this client does not know its keyspace. */
export function shapeOfEntry(key: Uint8Array): Shape | undefined {
  return keyspaceOfEntry(key)?.value.shape;
}
