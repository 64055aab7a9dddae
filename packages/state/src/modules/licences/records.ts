/** Licences: how many units of a version somebody may make, and the wrapped key to its content. */
import {
  binary,
  boolean,
  idSchema,
  integer,
  Nanos,
  optional,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { versionId } from "../designs/records.ts";
import { acct } from "../identity/records.ts";

export const licenceId = idSchema("licn");
export const WRAPPED_KEY_BYTES_MAX = 512;
const count = integer(0, Number.MAX_SAFE_INTEGER);

export const licenceSubject = variant({
  version: [1, { id: versionId }],
  kit: [2, { id: idSchema("kit") }],
});

const licence = tuple({
  subject: licenceSubject,
  /** The version that may be made, also where the subject is a kit. */
  version: versionId,
  grantor: acct,
  grantee: acct,
  /** Whether the grantee took it by the version's standing terms: it is then the grantee's to keep open. */
  taken: boolean,
  /** Only on this machine. */
  machine: optional(idSchema("mach")),
  /** Only for this order. */
  order: optional(idSchema("ordr")),
  /** used + reserved ≤ quota. */
  quota: count,
  used: count,
  reserved: count,
  /** Scrap up to here costs no quota; units of test jobs neither. */
  scrapLeft: count,
  testLeft: count,
  wrappedKey: optional(binary(1, WRAPPED_KEY_BYTES_MAX)),
  until: Nanos.schema,
  status: choice(["ACTIVE", "REVOKED", "EXPIRED"]),
});
export type Licence = ValueOf<typeof licence>;
export const licences = keyspace("licences", licenceId, licence);
