/** Units: things with a serial, who owns and who has them, and the hash of all that happened to them. */
import {
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { versionId } from "../designs/records.ts";
import { acct } from "../identity/records.ts";
import { priceSchema } from "../materials/records.ts";

export const unitId = idSchema("unit");
export const CHILDREN_MAX = 64;
/** While it is MADE: an order or a test may end with all of its units void, in one step, whose events are bounded (L-15). */
export const MADE_CHILDREN_MAX = 16;
export const ASSEMBLY_DEPTH_MAX = 8;
export const FINGERPRINTS_MAX = 4;
export const slotName = text(1, 32);
export const serialText = text(1, 64);

export const offeredRight = choice(["ownership", "custody", "both"]);

const unit = tuple({
  job: idSchema("job"),
  order: optional(idSchema("ordr")),
  version: versionId,
  kit: optional(idSchema("kit")),
  maker: acct,
  serial: serialText,
  /** Digests of what tells it from its twins: a scan, a material's signature. */
  fingerprints: list(digestSchema, 0, FINGERPRINTS_MAX),
  /** Whose it is, and who has it. None while INSTALLED: then these are those of what it is in (`holdersOf`). */
  owner: optional(acct),
  custodian: optional(acct),
  /** Born DUE; exactly one path makes it PAID or VOID. */
  royalty: choice(["DUE", "PAID", "VOID"]),
  quality: choice(["NONE", "PASS", "FAIL", "CONCESSION"]),
  /** The digest of a deviation that one of the two who must agree to it has agreed to. */
  concession: optional(tuple({ digest: digestSchema, by: choice(["designer", "buyer"]) })),
  parent: optional(unitId),
  slot: optional(slotName),
  children: list(tuple({ unit: unitId, slot: slotName }), 0, CHILDREN_MAX),
  /** Generations below it. */
  height: integer(0, ASSEMBLY_DEPTH_MAX),
  market: text(0, 32),
  bestBefore: optional(Nanos.schema),
  flag: choice(["none", "stolen", "lost"]),
  /** To whom it is pledged: it isn't sold before that one has released it. */
  lien: optional(acct),
  offer: optional(tuple({ what: offeredRight, to: acct, price: priceSchema, until: Nanos.schema })),
  /** The digital thread: each event extends it. */
  head: digestSchema,
  seq: integer(0, Number.MAX_SAFE_INTEGER),
  status: choice(["MADE", "LIVE", "INSTALLED", "RETIRED", "SCRAPPED"]),
});
export type Unit = ValueOf<typeof unit>;
export const units = keyspace("units", unitId, unit);

/** A maker's serials name one unit each, for ever. */
export const unitSerials = keyspace("unitSerials", tuple({ maker: acct, serial: serialText }), unitId);
