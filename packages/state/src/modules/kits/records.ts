import { Amount, digestSchema, idSchema, integer, Nanos, text, tuple, type ValueOf } from "@touchmark/core";
import { choice } from "../../records/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { versionId } from "../designs/records.ts";
import { acct } from "../identity/records.ts";
import { currencyCode } from "../payments/currency-code.ts";

export const kitId = idSchema("kit");
const count = integer(0, Number.MAX_SAFE_INTEGER);

const kit = tuple({
  author: acct,
  version: versionId,
  machineModel: text(1, 64),
  settingsDigest: digestSchema,
  reportDigest: digestSchema,
  testJob: idSchema("job"),
  currency: currencyCode,
  fee: Amount.schema,
  feeSeq: count,
  /** Orders placed before this time owe no fee for the settings. */
  publishedAt: Nanos.schema,
  /** Number of units that paid the fee. */
  used: count,
  status: choice(["LIVE", "RETIRED"]),
});
export type Kit = ValueOf<typeof kit>;
export const kits = keyspace("kits", kitId, kit);

/** Maps a version's settings to the one kit that published them. */
export const kitSettings = keyspace(
  "kitSettings",
  tuple({ version: versionId, settingsDigest: digestSchema }),
  kitId,
);
