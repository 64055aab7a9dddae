/**
 * A release that exists only in tests. It is built from the sources with the edits that its author would make, one
 * of each kind, so the product needs no switch for tests.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type BundleOptions, bundle } from "../../../../scripts/bundle.ts";

const PACKAGES = join(import.meta.dirname, "../../../../packages");

export const NEXT_VERSION = 2;
/** Version 2 refuses a transfer of this amount. */
export const REFUSED_AMOUNT = 7_777;
/** Version 2 gives certificates a field `remarks` of this size. */
export const REMARKS_BYTES = 2_048;
/** The last three digits of every transaction's time under the consensus rules of version 2. */
export const TIME_SUFFIX = 7n;
/** With this variable, the node gets SIGKILL in the second step of its migration. */
export const KILL_VARIABLE = "KILL_DURING_MIGRATION";

/** `from` must occur exactly once in the file. In `to`, `$&` stands for it. */
type Edit = readonly [file: string, from: string, to: string];

const TRANSFERS = "engine/src/modules/payments/transfers.ts";
const CERTIFICATES = "state/src/modules/certification/certificates.ts";
const REMARKS = `remarks: core.added(2, core.text(1, ${REMARKS_BYTES})),`;
const RIGHTS = '{ staff: ["finance", "integration"], session: "daily", essential: "basic" }';

/** A ping is an array whose first item is its tag. */
const PING_CONVERSION = `{
  downgrade: (kind, bytes) => (kind === "consensus" && bytes[1] === 117 ? bytes.with(1, 17) : bytes),
  upgrade: (kind, bytes) => (kind === "consensus" && bytes[1] === 17 ? bytes.with(1, 117) : bytes),
}`;

/** The release finds no block without it. The steps are small, so that a short chain needs several. */
const MIGRATION = `{
  description: "move the block index",
  async step(database, cursor) {
    if (cursor.length > 0 && process.env.${KILL_VARIABLE}) process.kill(process.pid, "SIGKILL");
    const gt = cursor.length > 0 ? cursor : Uint8Array.of(0x80, 0x30);
    const entries = await database.range({ gt, lt: Uint8Array.of(0x80, 0x31), limit: 3 });
    const writes = entries.flatMap(({ key, value }) => [{ key, value: undefined }, { key: key.with(1, 0xf0), value }]);
    return { writes, cursor: entries.at(-1)?.key };
  },
}`;

/** Each edited file can use `core`. */
const CHANGES: Readonly<Record<string, readonly Edit[]>> = {
  "ledger version": [
    [
      "engine/src/execution/version-numbers.ts",
      "VersionStart[] = [",
      "$&{ version: 2, handler: 29_000, record: 29_000 }",
    ],
  ],
  "ledger rule": [
    [
      TRANSFERS,
      "money.transfer(ctx, { from, to, currency, amount });",
      `if (ctx.version >= 2 && amount === ${REFUSED_AMOUNT}) refuse("NOT_PERMITTED"); $&`,
    ],
  ],
  price: [["engine/src/execution/limits/work-meter.ts", "event: 8,", "event: core.versioned(8, { 2: 9 }),"]],
  field: [
    ["state/src/records/certification.ts", "revokedAt: trailing(Nanos.schema),", `$& ${REMARKS}`],
    [CERTIFICATES, "...partChangesField,", `$& ${REMARKS}`],
    [CERTIFICATES, "run(ctx, { subject, standard,", "$& remarks,"],
    [CERTIFICATES, "revokedBy: undefined,", "$& remarks,"],
  ],
  "staff permission": [
    [TRANSFERS, RIGHTS, `core.versioned($&, { 2: ${RIGHTS.replace("[", '["buyer", ')} })`],
  ],
  "consensus rule": [
    [
      "consensus/src/protocol/rules.ts",
      "UPGRADES: readonly Upgrade[] = [",
      `$&{ version: 2, order: { time: (...args) => ((FAIR_ORDER.time(...args) + 999n) / 1000n) * 1000n + ${TIME_SUFFIX}n } }`,
    ],
  ],
  "wire version": [
    ["consensus/src/protocol/messages.ts", "ping: [17,", "ping: [117,"],
    ["node/src/p2p/wire-versions.ts", "changes: []", `changes: [${PING_CONVERSION}]`],
  ],
  "disk format": [
    ["node/src/execution/tables.ts", "number: 0x8030", "number: 0x80f0"],
    ["node/src/storage/migrations.ts", "Migration[] = []", `Migration[] = [${MIGRATION}]`],
  ],
};

function editedSources(): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  for (const [name, edits] of Object.entries(CHANGES))
    for (const [file, from, to] of edits) {
      const path = join(PACKAGES, file);
      const original = existsSync(path) ? readFileSync(path, "utf8") : "";
      const source = sources.get(path) ?? `import * as core from "@touchmark/core"; ${original}`;
      const count = source.split(from).length - 1;
      if (count !== 1)
        throw new Error(
          `The next release's new ${name} no longer applies: packages/${file} contains \`${from}\` ${count} times, expected once. Update the edit in ${import.meta.filename}.`,
        );
      sources.set(path, source.replace(from, to));
    }
  return sources;
}

/** Writes `NAME.mjs` for each program. */
export function buildNextRelease(programs: BundleOptions["programs"], directory: string): Promise<void> {
  return bundle({ programs, directory, sources: editedSources() });
}
