/**
 * Releases that exist only in tests. Each is built from the sources with the edits that its author would make, so the
 * product needs no switch for tests.
 */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { defaultParams } from "@touchmark/consensus";
import { PREVIOUS_DIRECTORY, type ProgramName } from "@touchmark/core/internal/launcher";
import { LEDGER_VERSION } from "@touchmark/state";
import { bundle } from "../../../../scripts/bundle.ts";
import { ROOT } from "../../../../scripts/release/checkout.ts";
import { programDigest } from "../../../../scripts/release/rule-check.ts";
import { buildOnce } from "./shared-build.ts";

const PACKAGES = join(import.meta.dirname, "../../../../packages");

export const NODE_SOURCE = "packages/operator/src/main.ts";
export const CLI_SOURCE = "packages/cli/src/main.ts";

export const NEXT_VERSION = LEDGER_VERSION + 1;
/** The next version refuses a transfer of this amount. */
export const REFUSED_AMOUNT = 7_777;
/** The next version gives certificates a field `remarks` of this size. */
export const REMARKS_BYTES = 2_048;
/** The last three digits of every transaction's time under the consensus rules of the next version. */
export const TIME_SUFFIX = 7n;
/** The release `splitsAtPayment` refuses a transfer of this amount, which the current release accepts. */
export const SPLITTING_AMOUNT = 4_242;
export const BUG_MESSAGE = "a bug in the new release";

/** If this variable names a step, the node gets SIGKILL there. */
export const KILL_VARIABLE = "KILL_AT_STEP";
/** The steps of the switch between two programs, in order. */
export const SWITCH_STEPS = [
  "before flush",
  "before record",
  "after record",
  "before block",
  "after block",
] as const;
export type Step = (typeof SWITCH_STEPS)[number] | "migration";

/** `from` must occur exactly once in the file. In `to`, `$&` stands for it. Each edited file can use `core`. */
type Edit = readonly [file: string, from: string, to: string];
type Changes = Readonly<Record<string, readonly Edit[]>>;

const VERSION_FILE = "engine/src/execution/ledger-version.ts";
const EXECUTOR = "node/src/execution/block-executor.ts";
const TRANSFERS = "engine/src/modules/payments/transfers.ts";
const CERTIFICATES = "state/src/modules/certification/certificates.ts";
const UNITS = "state/src/records/units.ts";
const ORDERS = "state/src/records/orders.ts";
const KITS = "state/src/modules/designs/kits/module.ts";
const RETIRED = "state/src/records/retired.ts";
const REMARKS = `remarks: core.trailing(core.text(1, ${REMARKS_BYTES})),`;
const RECORD_VERSION = "writeHomeVersion(home, LEDGER_VERSION + 1);";
const APPLY_BLOCK = "const applied = this.engine.applyBlock(inputOf(block, bodies));";
const IS_ACTIVATION = "versionsIn(viewOf(this.store.state.store), block).from === height";

function killAt(step: Step): string {
  return `if (process.env.${KILL_VARIABLE} === "${step}") process.kill(process.pid, "SIGKILL");`;
}

function raiseVersion(version: number): readonly Edit[] {
  return [[VERSION_FILE, `LEDGER_VERSION = ${version - 1}`, `LEDGER_VERSION = ${version}`]];
}

/** A ping is an array whose first item is its tag. */
const PING_CONVERSION = `{
  downgrade: (kind, bytes) => (kind === "consensus" && bytes[1] === 117 ? bytes.with(1, 17) : bytes),
  upgrade: (kind, bytes) => (kind === "consensus" && bytes[1] === 17 ? bytes.with(1, 117) : bytes),
}`;

/** The release finds no block without it. The steps are small, so that a short chain needs several. */
const MIGRATION = `{
  description: "move the block index",
  async step(database, cursor) {
    if (cursor.length > 0) ${killAt("migration")}
    const gt = cursor.length > 0 ? cursor : Uint8Array.of(0x80, 0x30);
    const entries = await database.range({ gt, lt: Uint8Array.of(0x80, 0x31), limit: 3 });
    const writes = entries.flatMap(({ key, value }) => [{ key, value: undefined }, { key: key.with(1, 0xf0), value }]);
    return { writes, cursor: entries.at(-1)?.key };
  },
}`;

/** These need no vote. */
const PATCH: Changes = {
  "wire version": [
    ["consensus/src/protocol/messages.ts", "ping: [17,", "ping: [117,"],
    ["node/src/p2p/wire-versions.ts", "changes: []", `changes: [${PING_CONVERSION}]`],
  ],
  "disk format": [
    ["node/src/execution/tables.ts", "number: 0x8030", "number: 0x80f0"],
    ["node/src/storage/migrations.ts", "Migration[] = []", `Migration[] = [${MIGRATION}]`],
  ],
  "points for SIGKILL": [
    [
      "node/src/execution/supported-version.ts",
      "export function upgradeRequired(at: string, need: string): NodeError {",
      `$& ${killAt("before flush")}`,
    ],
    [
      "operator/src/program/launcher.ts",
      RECORD_VERSION,
      `${killAt("before record")} $& ${killAt("after record")}`,
    ],
    [EXECUTOR, APPLY_BLOCK, `if (${IS_ACTIVATION}) ${killAt("before block")} $&`],
    [
      EXECUTOR,
      "const writeMs = performance.now() - executedAt;",
      `if (${IS_ACTIVATION}) ${killAt("after block")} $&`,
    ],
  ],
};

const NEXT: Changes = {
  ...PATCH,
  "ledger version": raiseVersion(NEXT_VERSION),
  "tighter rule": [
    [
      TRANSFERS,
      "money.transfer(ctx, { from, to, currency, amount });",
      `if (amount === ${REFUSED_AMOUNT}) refuse("NOT_PERMITTED"); $&`,
    ],
  ],
  price: [["engine/src/execution/limits/work-meter.ts", "event: 8,", "event: 9,"]],
  field: [
    ["state/src/records/certification.ts", "revokedAt: trailing(Nanos.schema),", `$& ${REMARKS}`],
    [CERTIFICATES, "...partChangesField,", `$& ${REMARKS}`],
    [CERTIFICATES, "run(ctx, { subject, standard,", "$& remarks,"],
    [CERTIFICATES, "revokedBy: undefined,", "$& remarks,"],
  ],
  // Every label and passport reads this record. The status moves to the front, so neither format can be read as the other.
  "format of a label's record": [
    [UNITS, "const publicUnit = tuple({", "const publicUnitFields = {"],
    [
      UNITS,
      "});\nexport type PublicUnit =",
      `};
      const { status: unitStatus, ...otherUnitFields } = publicUnitFields;
      const publicUnit = core.migrated(tuple(publicUnitFields), tuple({ status: unitStatus, ...otherUnitFields }), (old) => old);
      export type PublicUnit =`,
    ],
  ],
  "format of an order": [
    [ORDERS, "const order = tuple({", "const orderFields = {"],
    [
      ORDERS,
      "});\nexport type Order =",
      `};
      const { status: orderStatus, ...otherOrderFields } = orderFields;
      const order = core.migrated(tuple(orderFields), tuple({ status: orderStatus, ...otherOrderFields }), (old) => old);
      export type Order =`,
    ],
  ],
  "retired operation": [
    [KITS, '"kit.reprice": reprice, ', ""],
    [KITS, "timers: [],", "$& retiredEvents: [kitRepriced],"],
    [
      RETIRED,
      "operations: [",
      '$&{ name: "kit.reprice", number: 431, fields: { kit: core.idSchema("kit"), fee: core.Amount.schema } }',
    ],
  ],
  "retired parameter": [
    [
      "state/src/modules/production/parameters.ts",
      "lotWithdrawal: duration(50, 24n * HOUR, [HOUR, 7n * DAY]),",
      "",
    ],
    ["state/src/modules/production/materials/module.ts", 'ctx.parameter("lotWithdrawal")', "24n * core.HOUR"],
    ["tasks/src/domains/production/lots.ts", '(await client.parameter("lotWithdrawal"))', "24n * core.HOUR"],
    [RETIRED, "parameters: {", "$& lotWithdrawal: 50"],
  ],
  setting: [
    [
      "node/src/config/settings.ts",
      '"storage.archive": {',
      '"storage.later": { kind: "switch", defaultValue: false, description: "New" }, $&',
    ],
  ],
  "staff permission": [
    [TRANSFERS, '"finance", "integration"], session: "daily", essential: "basic"', '"buyer", $&'],
  ],
  "consensus rule": [
    [
      "consensus/src/protocol/rules.ts",
      "UPGRADES: readonly Upgrade[] = [",
      `$&{ version: ${NEXT_VERSION}, order: { time: (...args) => ((FAIR_ORDER.time(...args) + 999n) / 1000n) * 1000n + ${TIME_SUFFIX}n } }`,
    ],
  ],
};

const LATER: Changes = {
  ...NEXT,
  "later version": raiseVersion(NEXT_VERSION + 1),
  "later price": [["engine/src/execution/limits/work-meter.ts", "event: 9,", "event: 10,"]],
};

const SPLIT_AT_PAYMENT: Changes = {
  split: [
    [
      TRANSFERS,
      "money.transfer(ctx, { from, to, currency, amount });",
      `if (amount === ${SPLITTING_AMOUNT}) refuse("NOT_PERMITTED"); $&`,
    ],
  ],
};

/** The next version, but it gives the engine a wrong hash for the block this many heights after its activation. */
function splitAfterActivation(heights: number): Changes {
  const isAffected = `${IS_ACTIVATION} - ${heights}`;
  const input = `{ ...inputOf(block, bodies), blockHash: ${isAffected} ? block.parentBlockHash : block.blockHash }`;

  // A correct speculation would let the validator sign the correct root early.
  const split: readonly Edit[] = [
    [EXECUTOR, APPLY_BLOCK, `const applied = this.engine.applyBlock(${input});`],
    [EXECUTOR, "this.engine.speculate(inputOf(block, bodies))", `this.engine.speculate(${input})`],
  ];
  return { ...NEXT, split };
}

/** Stops every node in the first block that the release executes. */
const BUG: Changes = { bug: [[EXECUTOR, APPLY_BLOCK, `throw new Error("${BUG_MESSAGE}"); $&`]] };

/** Another build of the next version, in which transactions cost more. */
const OTHER_PRICE: Changes = {
  "other price": [["engine/src/execution/limits/work-meter.ts", "event: 9,", "event: 11,"]],
};

const RELEASES = {
  patch: { changes: PATCH },
  next: { changes: NEXT, previous: "patch" },
  otherBuild: { changes: { ...NEXT, ...OTHER_PRICE }, previous: "patch", hasOwnDigest: true },
  faulty: { changes: { ...NEXT, ...BUG }, previous: "patch" },
  splitsAtPayment: { changes: SPLIT_AT_PAYMENT },
  splitsAtActivation: { changes: splitAfterActivation(0), previous: "patch" },
  splitsAtEpochEnd: { changes: splitAfterActivation(defaultParams(1).window), previous: "patch" },
  later: { changes: LATER, previous: "next" },
  laterFaulty: { changes: { ...LATER, ...BUG }, previous: "next" },
} as const satisfies Record<string, { changes: Changes; previous?: string; hasOwnDigest?: true }>;
export type ReleaseName = keyof typeof RELEASES;

function editedSources(changes: Changes): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  for (const [name, edits] of Object.entries(changes))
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

/** L-1005: in hex. Changes beyond the first release of a version count as listed exceptions, unless `hasOwnDigest`. */
export function rulesDigestOf(release: ReleaseName): string {
  const built = RELEASES[release];
  const isIncluded = (changes: Changes) => Object.keys(changes).every((name) => name in built.changes);
  const rules = "hasOwnDigest" in built ? built.changes : [LATER, NEXT].find(isIncluded);
  return programDigest(ROOT, editedSources(rules ?? {}));
}

/** Bundles a source file of a release once for each `parent` directory, and returns the bundle's path. */
export async function bundleOf(release: ReleaseName, source: string, parent: string): Promise<string> {
  const directory = join(parent, `${release}-${source.replaceAll("/", "-")}`);
  await buildOnce(directory, (temporary) =>
    bundle({
      programs: { [nameOf(source)]: source },
      directory: temporary,
      sources: editedSources(RELEASES[release].changes),
      rulesDigest: rulesDigestOf(release),
    }),
  );
  return join(directory, `${nameOf(source)}.mjs`);
}

function nameOf(source: string): ProgramName {
  return source === CLI_SOURCE ? "touchmark" : "touchmark-node";
}

export interface Archive {
  readonly directory: string;
  /** A script that runs `touchmark-node` as the archive's `bin/` does. */
  readonly main: string;
  /** The newest `touchmark-node` without its archive, as npm installs it. */
  readonly alone: string;
}

/** Lays out the programs of a release and of its previous one as `pnpm release` does. The first source is the node's. */
export async function buildArchive(
  release: ReleaseName,
  sources: readonly string[],
  parent: string,
): Promise<Archive> {
  const directory = mkdtempSync(join(parent, "archive-"));
  const [alone = ""] = await install(release, sources, directory, parent);

  const built = RELEASES[release];
  if ("previous" in built)
    await install(built.previous, sources, join(directory, PREVIOUS_DIRECTORY), parent);

  const main = join(directory, "main.mjs");
  writeFileSync(
    main,
    `process.env.TOUCHMARK_RELEASE = "${directory}"; await import(process.argv[1] = "${alone}");`,
  );
  return { directory, main, alone };
}

function install(
  release: ReleaseName,
  sources: readonly string[],
  root: string,
  bundles: string,
): Promise<string[]> {
  mkdirSync(join(root, "bin"), { recursive: true });
  const write = async (source: string) => {
    const main = await bundleOf(release, source, bundles);
    const script = `#!/bin/sh\nexport TOUCHMARK_RELEASE="${root}"\nexec "${process.execPath}" "${main}" "$@"\n`;
    writeFileSync(join(root, "bin", nameOf(source)), script, { mode: 0o755 });
    return main;
  };
  return Promise.all(sources.map(write));
}
