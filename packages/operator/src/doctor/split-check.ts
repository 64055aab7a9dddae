/**
 * N-538: finds validators that computed different state roots, and names the next step of the runbook. A validator's
 * report is unsigned and may be a lie, so the doctor orders a shutdown only on evidence that f validators cannot make.
 */
import type { Overview } from "@touchmark/api";
import { defaultParams, divergedHeightOf, faultsTolerated } from "@touchmark/consensus";
import { bytesToHex, type Digest, equalBytes, type Height, MILLISECOND } from "@touchmark/core";
import type { NodeReport } from "../admin/node-report.ts";
import { countOf, critical, type Finding, type Fix, fix, orOk, roughly, warning } from "./finding.ts";
import type { Shell } from "./shell.ts";
import { type RunningNode, withNode } from "./subject.ts";
import { labelOf, labelOfKey } from "./validators.ts";

const RUNBOOK = "docs/guide/split-recovery.md";
const KEEP_RUNNING =
  "Keep this node running. Ask the operator of each named validator to run `touchmark node doctor`.";
const DIGEST_DIGITS = 8;
/** A block that a quorum has executed is normally final within a second. */
const FINALITY_WAIT_MS = 10_000;
/** P-15: a rollback resumes the chain only if one of this many heights can still get a certificate. */
const WINDOW = defaultParams(1).window;

type Compared = NodeReport["unfinalHeights"][number];
type Roots = Compared["roots"];

export const checkSplit = withNode((node, { shell }) => {
  const split = node.report.unfinalHeights.find((it) => isProvenSplit(it, node.overview));
  if (split !== undefined) return splitFindings(split, node, shell);

  const problems = [unprovenDifference(node), missingCertificate(node)].filter((it) => it !== undefined);
  return orOk(problems, "No validator reports another state root.");
});

function isProvenSplit(compared: Compared, overview: Overview): boolean {
  const { halted } = overview.status;
  if (halted !== undefined && divergedHeightOf(halted) === compared.height) return true;

  const own = ownRoot(compared, overview);
  if (own === undefined) return false;

  const { certifiedRoot } = compared;
  if (certifiedRoot !== undefined && !equalBytes(certifiedRoot, own)) return true;

  // A set of fewer than four tolerates no fault, but one unsigned report is still not enough.
  const possibleLiars = Math.max(1, faultsOf(overview));
  return differingFrom(own, validatorRoots(compared, overview)).length > possibleLiars;
}

function currentValidators({ validators }: Overview): Overview["validators"] {
  return validators.filter((it) => it.isInSet);
}

function faultsOf(overview: Overview): number {
  return faultsTolerated(currentValidators(overview).length);
}

function ownRoot({ roots }: Compared, { status }: Overview): Digest | undefined {
  return roots.find((it) => equalBytes(it.key, status.key))?.stateRoot;
}

/** At most one root for each current validator. A follower's root, or that of a joining or former key, has no weight. */
function validatorRoots({ roots }: Compared, overview: Overview): Roots {
  return currentValidators(overview).flatMap(({ key }) => roots.find((it) => equalBytes(it.key, key)) ?? []);
}

function differingFrom(root: Digest, roots: Roots): Roots {
  return roots.filter((it) => !equalBytes(it.stateRoot, root));
}

function validatorsMissingFrom(roots: Roots, overview: Overview): Overview["validators"] {
  return currentValidators(overview).filter(({ key }) => !roots.some((it) => equalBytes(it.key, key)));
}

function splitFindings(split: Compared, node: RunningNode, shell: Shell): readonly Finding[] {
  const { overview, report } = node;
  // The certificate of a later height forces the choice of program too.
  const certified = report.unfinalHeights.find(
    (it) => it.height >= split.height && it.certifiedRoot !== undefined,
  );
  const shown = certified ?? split;

  const code = certified === undefined ? "STATE_SPLIT" : "SPLIT_CERTIFIED";
  const certificate =
    shown.certifiedRoot === undefined
      ? "No root is certified"
      : `Root ${shortened(shown.certifiedRoot)} is certified for height ${shown.height}`;
  const summary = `The state roots of height ${split.height} differ. ${certificate}. This node's last final height is ${overview.status.finalHeight}.`;

  return [
    critical(code, summary, nextStep(shown, node, shell)),
    ...describeSides(shown.roots, split.height, node).map((it) => critical(code, it, fix(""))),
  ];
}

/** One line for each root, and one for the validators that reported none. */
function describeSides(roots: Roots, splitHeight: Height, { overview, report }: RunningNode): string[] {
  const byRoot = Map.groupBy(roots, (it) => bytesToHex(it.stateRoot));
  const lines = [...byRoot].map(([root, side]) => {
    const members = side.map(
      ({ key }) => `${describeProgram(overview, key)}, and ${describeVotes(report, key, splitHeight)}`,
    );
    return `Root ${root.slice(0, DIGEST_DIGITS)}: ${members.join("; ")}.`;
  });

  const silent = validatorsMissingFrom(roots, overview).map((it) => describeProgram(overview, it.key));
  return silent.length === 0 ? lines : [...lines, `No root reported: ${silent.join("; ")}.`];
}

function nextStep(compared: Compared, { overview, report }: RunningNode, shell: Shell): Fix {
  const { certifiedRoot } = compared;
  const rollback = shell.whileStopped(shell.asOwner(shell.touchmark("node rollback")));
  if (certifiedRoot === undefined) {
    const blocking = countOf(currentValidators(overview).length - report.quorum + 1, "validator");
    const advice = `Choose one program with the other operators (step 2 of ${RUNBOOK}). If you abandon a program that ${blocking} have signed for ${WINDOW} heights, you also need the slower recovery of step 5. Then stop this node, install the chosen program, and roll back. Start the node once every validator has stopped.`;
    return fix(advice, ...rollback);
  }

  const own = ownRoot(compared, overview);
  if (own !== undefined && equalBytes(own, certifiedRoot)) {
    return fix(
      `Keep this node's program, and restart the node if it has halted. The others follow ${RUNBOOK}.`,
    );
  }

  const advice = `If the validators have already rolled back, follow "If a certificate appears after the rollback" in ${RUNBOOK}. Otherwise stop this node, install the program that computes the certified root, and roll back (step 3). Then start the node.`;
  return fix(advice, ...rollback);
}

/** For example "Acme (1f2e3d4c) runs 0.11.0 with rules 77d0c2e1". */
function describeProgram(overview: Overview, key: Uint8Array): string {
  const label = labelOfKey(overview, key);
  const health = overview.validators.find((it) => equalBytes(it.key, key))?.health;
  if (health?.release === undefined) return label;

  const rules = health.rulesDigest === undefined ? "" : ` with rules ${shortened(health.rulesDigest)}`;
  return `${label} runs ${health.release}${rules}`;
}

/** For example "signed 2 heights", counted from the split's height. */
function describeVotes({ lastSigned = [] }: NodeReport, key: Uint8Array, splitHeight: Height): string {
  const last = lastSigned.find((it) => equalBytes(it.key, key))?.height;
  if (last === undefined) return "does not report what it signed";

  return `signed ${countOf(Math.max(0, last - splitHeight + 1), "height")}`;
}

function unprovenDifference({ report, overview }: RunningNode): Finding | undefined {
  const [difference] = report.unfinalHeights.flatMap((it) => describeDifference(it, overview) ?? []);
  if (difference === undefined) return undefined;

  const advice = `${KEEP_RUNNING} That node may be faulty, or its report may be false.`;
  return warning("PEER_ROOT_DIFFERS", `${difference} That does not prove a split.`, fix(advice));
}

function describeDifference(compared: Compared, overview: Overview): string | undefined {
  const { height, certifiedRoot } = compared;
  const roots = validatorRoots(compared, overview);
  const namesOf = (some: Roots) => some.map((it) => labelOfKey(overview, it.key)).join(", ");

  // Without a certificate or a result of its own, this node cannot tell which report is wrong.
  const reference = certifiedRoot ?? ownRoot(compared, overview);
  if (reference === undefined) {
    const isUnanimous = new Set(roots.map((it) => bytesToHex(it.stateRoot))).size <= 1;
    if (isUnanimous) return undefined;
    return `${namesOf(roots)} disagree about the state root of height ${height}, which this node has not executed.`;
  }

  const differing = differingFrom(reference, roots);
  if (differing.length === 0) return undefined;

  const verb = differing.length === 1 ? "reports" : "report";
  const source = certifiedRoot === undefined ? "this node" : "its certificate";
  return `${namesOf(differing)} ${verb} another state root for height ${height} than ${source}.`;
}

/** P-15: the validators agree again, but too many of them have signed an abandoned root. */
function missingCertificate({ report, overview }: RunningNode): Finding | undefined {
  const { unfinalHeights, unfinalSince, quorum } = report;
  const [first] = unfinalHeights;
  if (first === undefined || unfinalSince === undefined || !report.isConsensusRunning) return undefined;

  const waitedMs = Number((overview.time - unfinalSince) / MILLISECOND);
  const hasCertificate = unfinalHeights.some((it) => it.certifiedRoot !== undefined);
  const own = ownRoot(first, overview);
  if (hasCertificate || own === undefined || waitedMs < FINALITY_WAIT_MS) return undefined;

  const agreeing = validatorRoots(first, overview).filter((it) => equalBytes(it.stateRoot, own));
  if (agreeing.length < quorum) return undefined;
  const message = `Height ${first.height} is not final after ${roughly(waitedMs)}, although ${countOf(agreeing.length, "validator")} computed the same state root.`;

  // Up to f of them may report this root, and withhold their votes.
  const hasHonestQuorum = agreeing.length - faultsOf(overview) >= quorum;
  if (!hasHonestQuorum) {
    const missing = validatorsMissingFrom(agreeing, overview).map(labelOf).join(", ");
    return warning(
      "RESULT_NOT_CONFIRMED",
      `${message} It is not confirmed by ${missing}.`,
      fix(KEEP_RUNNING),
    );
  }

  const advice = `After a split, send a payment. If this finding stays for two minutes after all validators have started, follow step 5 of ${RUNBOOK}. Otherwise see the other findings.`;
  return critical("RESULT_NOT_FINAL", message, fix(advice));
}

function shortened(digest: Uint8Array): string {
  return bytesToHex(digest).slice(0, DIGEST_DIGITS);
}
