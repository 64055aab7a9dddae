/** N-121: leaves of the state by the names that people have for them, and back. */
import {
  bytesToHex,
  decode,
  fromBech32m,
  hexToBytes,
  type Id,
  type IdKind,
  idFromText,
  isRejection,
  type Json,
  toJson,
} from "@touchmark/core";
import {
  accreditations,
  audits,
  balances,
  bids,
  certificates,
  credentials,
  currencies,
  designs,
  designVersions,
  holds,
  jobs,
  type Keyspace,
  kits,
  licences,
  lots,
  machines,
  offers,
  orders,
  participants,
  programmes,
  proposals,
  rfqs,
  seals,
  sessions,
  standards,
  storeKey,
  units,
} from "@touchmark/state";

/** What a leaf says, for people. */
export interface LeafText {
  /** The keyspace's name; its number where this program has no name for it. */
  readonly space: string;
  readonly key: Json;
  /** None: it was proven that there is none. */
  readonly record: Json | undefined;
}

interface Space {
  readonly name: string;
  readonly number: number;
  read(key: Uint8Array, value: Uint8Array | undefined): LeafText | undefined;
}

const NUMBER_BYTES = 2;

function spaceOf<K, V>({ name, number, key, value }: Keyspace<K, V>): Space {
  return {
    name,
    number,
    read(keyBytes, valueBytes) {
      const of = decode(key, keyBytes.subarray(NUMBER_BYTES));
      const record = valueBytes === undefined ? undefined : decode(value, valueBytes);
      if (isRejection(of) || isRejection(record)) return undefined;
      return {
        space: name,
        key: toJson(key, of),
        record: record === undefined ? undefined : toJson(value, record),
      };
    },
  };
}

interface Entities extends Space {
  readonly kind: IdKind;
  keyOf(text: string): Uint8Array | undefined;
}

function entities<Kind extends IdKind, V>(kind: Kind, space: Keyspace<Id<Kind>, V>): Entities {
  return {
    ...spaceOf(space),
    kind,
    keyOf(text) {
      const id = idFromText(kind, text);
      return isRejection(id) ? undefined : storeKey(space, id);
    },
  };
}

const ENTITIES: readonly Entities[] = [
  entities("acct", participants),
  entities("mach", machines),
  entities("sess", sessions),
  entities("cred", credentials),
  entities("stnd", standards),
  entities("accr", accreditations),
  entities("prog", programmes),
  entities("audt", audits),
  entities("cert", certificates),
  entities("lot", lots),
  entities("dsgn", designs),
  entities("vers", designVersions),
  entities("kit", kits),
  entities("licn", licences),
  entities("hold", holds),
  entities("offr", offers),
  entities("ordr", orders),
  entities("rfq", rfqs),
  entities("bid", bids),
  entities("job", jobs),
  entities("unit", units),
  entities("seal", seals),
  entities("prop", proposals),
];
const SPACES: readonly Space[] = [...ENTITIES, spaceOf(currencies), spaceOf(balances)];

const CURRENCY = /^[A-Z0-9](?:[A-Z0-9.-]{0,10}[A-Z0-9])?$/;
const BALANCE = /^(acct1[0-9a-z]+)\/([A-Z0-9.-]+)$/;
const RAW = /^(?:[0-9a-f]{2}){3,1024}$/;

/**
 * The leaf's key in the store: of a thing by its id, of a currency by its code, of a balance by `acct1…/EUR`; or the key
 * itself in hexadecimal. Nothing for any other text.
 */
export function leafKeyOf(text: string): Uint8Array | undefined {
  const parsed = fromBech32m(text);
  if (!isRejection(parsed)) return ENTITIES.find((it) => it.kind === parsed.prefix)?.keyOf(text);
  const [, account = "", currency = ""] = BALANCE.exec(text) ?? [];
  const id = idFromText("acct", account);
  if (!isRejection(id))
    return CURRENCY.test(currency) ? storeKey(balances, { account: id, currency }) : undefined;
  if (RAW.test(text)) return hexToBytes(text);
  return CURRENCY.test(text) ? storeKey(currencies, text) : undefined;
}

/** What stands in a leaf; in hexadecimal where this program doesn't know the form. */
export function leafText(key: Uint8Array, value: Uint8Array | undefined): LeafText {
  const number = ((key[0] ?? 0) << 8) + (key[1] ?? 0);
  const read = SPACES.find((it) => it.number === number)?.read(key, value);
  const record = value === undefined ? undefined : bytesToHex(value);
  return read ?? { space: `${number}`, key: bytesToHex(key.subarray(NUMBER_BYTES)), record };
}
