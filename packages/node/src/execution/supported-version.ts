/** N-372: a program executes the blocks of one ledger version, and reads the states of that and earlier versions. */
import { assert, bytesToHex, type Digest } from "@touchmark/core";
import {
  type BlockTiming,
  isSameDigest,
  LEDGER_VERSION,
  type Reader,
  type StateView,
  scheduledDigest,
  type Upgrade,
  type Versions,
  versionDigests,
  versionsIn,
  versionsOf,
  viewOf,
} from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import type { NodeLedger } from "../runtime/ledger.ts";
import { RULES_DIGEST, supportedDigest, supportedVersion } from "../runtime/release.ts";

export function upgradeRequired(at: string, need: string): NodeError {
  const detail = `${need}, but this program runs version ${LEDGER_VERSION}`;
  return new NodeError("UPGRADE_REQUIRED", { at, detail });
}

export function earlierVersion(at: string, height: number, version: number): NodeError {
  const detail = `height ${height} has version ${version}, but this program runs version ${LEDGER_VERSION}`;
  return new NodeError("EARLIER_VERSION", { at, detail });
}

/** N-372: a later state can have keyspaces and formats that this program would take for damage. */
export function requireKnownState(store: Pick<Reader, "get">, at: string): void {
  requireKnownVersion(versionsOf(viewOf(store)), at);
}

function requireKnownVersion({ active, from }: Versions, at: string): void {
  if (active > LEDGER_VERSION) throw upgradeRequired(at, `height ${from} requires version ${active}`);
}

/** L-1005: a version that started with the genesis, or before digests existed, has none to compare. */
export function hasVotedRules(state: StateView): boolean {
  const voted = state.get(versionDigests, LEDGER_VERSION);
  return voted === undefined || isSameDigest(voted, RULES_DIGEST);
}

export function requireVotedRules(state: StateView, at: string): void {
  if (hasVotedRules(state)) return;
  const detail = describeDigests(state.get(versionDigests, LEDGER_VERSION), RULES_DIGEST);
  throw new NodeError("OTHER_RULES", { at, detail });
}

function describeDigests(voted: Digest | undefined, installed: Digest | undefined): string {
  const textOf = (digest: Digest | undefined) => (digest === undefined ? "none" : bytesToHex(digest));
  return `the vote names the digest ${textOf(voted)}, but this installation has ${textOf(installed)}`;
}

/**
 * L-18, N-1020: prepares this thread for the store's state, or for the block that follows it. Throws if this
 * program cannot read that state or execute that block, or if the home lacks a custom module.
 */
export function loadRules(
  ledger: NodeLedger,
  store: Pick<Reader, "get">,
  at: string,
  block?: BlockTiming,
): void {
  const view = viewOf(store);
  const versions = block === undefined ? versionsOf(view) : versionsIn(view, block);
  const { active, modules } = versions;
  requireKnownVersion(versions, at);
  if (block !== undefined && active < LEDGER_VERSION) throw earlierVersion(at, block.height, active);
  if (block !== undefined) requireVotedRules(view, at);
  // N-474: without its modules, this thread would compute another state root.
  assert(
    ledger.customModules !== undefined || modules.length === 0,
    "the ledger must support custom modules",
  );
  ledger.customModules?.load(modules);
}

/** L-1002: why this node cannot run the scheduled upgrade. Undefined if it can. */
export function upgradeObstacle(
  { customModules }: NodeLedger,
  state: StateView,
  upgrade: Upgrade,
): string | undefined {
  if (upgrade.kind === "module") {
    return customModules ? customModules.obstacleTo(upgrade.module) : "this binary runs no custom modules";
  }

  const supported = supportedVersion();
  if (upgrade.version > supported) return `this installation supports up to version ${supported}`;

  const voted = scheduledDigest(state);
  const installed = upgrade.version === LEDGER_VERSION ? RULES_DIGEST : supportedDigest();
  if (voted !== undefined && !isSameDigest(voted, installed)) return describeDigests(voted, installed);

  if (customModules?.areAcceptedByNextRelease() !== false) return undefined;
  return "the next release has not accepted the current custom modules; restart the node, and read its first log lines";
}
