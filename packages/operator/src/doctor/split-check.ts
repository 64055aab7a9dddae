/** N-538: finds validators that computed different state roots, and names the next step of the runbook. */
import type { Overview } from "@touchmark/api";
import { bytesToHex, equalBytes, MILLISECOND } from "@touchmark/core";
import type { NodeReport } from "../admin/node-report.ts";
import { countOf, critical, type Finding, type Fix, fix, ok, roughly } from "./finding.ts";
import type { Shell } from "./shell.ts";
import { type RunningNode, withNode } from "./subject.ts";
import { labelOfKey } from "./validators.ts";

const RUNBOOK = "docs/guide/split-recovery.md";
const DIGEST_DIGITS = 8;
/** A block that a quorum has executed is normally final within a second. */
const FINALITY_WAIT_MS = 10_000;

type Compared = NodeReport["unfinalHeights"][number];

export const checkSplit = withNode((node, { shell }) => {
  const splits = node.report.unfinalHeights.filter(hasSeveralRoots);
  const split = splits.find((it) => it.certifiedRoot !== undefined) ?? splits[0];
  if (split !== undefined) return splitFindings(split, node.overview, shell);

  return [missingCertificate(node) ?? ok("No validator reports another state root.")];
});

function hasSeveralRoots({ roots, certifiedRoot }: Compared): boolean {
  const reference = certifiedRoot ?? roots[0]?.stateRoot;
  return reference !== undefined && roots.some((it) => !equalBytes(it.stateRoot, reference));
}

function splitFindings(split: Compared, overview: Overview, shell: Shell): readonly Finding[] {
  const { height, roots, certifiedRoot } = split;
  const code = certifiedRoot === undefined ? "STATE_SPLIT" : "SPLIT_CERTIFIED";
  const certified = certifiedRoot === undefined ? "No root" : `Root ${shortened(certifiedRoot)}`;
  const summary = `The state roots of height ${height} differ. ${certified} is certified. This node's last final height is ${overview.status.finalHeight}.`;

  const byRoot = Map.groupBy(roots, (it) => bytesToHex(it.stateRoot));
  const details = [...byRoot].map(([root, group]) => {
    const programs = group.map((it) => describeProgram(overview, it.key));
    return `Root ${root.slice(0, DIGEST_DIGITS)}: ${programs.join("; ")}.`;
  });

  const silent = overview.validators.filter(
    ({ key, isInSet }) => isInSet && !roots.some((it) => equalBytes(it.key, key)),
  );
  if (silent.length > 0) {
    details.push(`No root reported: ${silent.map((it) => describeProgram(overview, it.key)).join("; ")}.`);
  }

  return [
    critical(code, summary, nextStep(split, overview, shell)),
    ...details.map((it) => critical(code, it, fix(""))),
  ];
}

function nextStep({ roots, certifiedRoot }: Compared, { status }: Overview, shell: Shell): Fix {
  const rollback = shell.whileStopped(shell.asOwner(shell.touchmark("node rollback")));
  if (certifiedRoot === undefined) {
    const advice = `Choose one program with the other operators (step 2 of ${RUNBOOK}). Then stop this node, install that program, and roll back. Start the node once every validator has stopped.`;
    return fix(advice, ...rollback);
  }

  const own = roots.find((it) => equalBytes(it.key, status.key));
  if (own !== undefined && equalBytes(own.stateRoot, certifiedRoot)) {
    return fix(`Keep this node's program, and restart the node. The others follow ${RUNBOOK}.`);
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

/** P-15: the validators agree again, but too many of them have signed an abandoned root. */
function missingCertificate({ report, overview }: RunningNode): Finding | undefined {
  const { unfinalHeights, unfinalSince, quorum } = report;
  const [first] = unfinalHeights;
  if (first === undefined || unfinalSince === undefined || !report.isConsensusRunning) return undefined;

  const waitedMs = Number((overview.time - unfinalSince) / MILLISECOND);
  const hasCertificate = unfinalHeights.some((it) => it.certifiedRoot !== undefined);
  if (hasCertificate || first.roots.length < quorum || waitedMs < FINALITY_WAIT_MS) return undefined;

  const message = `Height ${first.height} is not final after ${roughly(waitedMs)}, although ${countOf(first.roots.length, "node")} computed the same state root.`;
  const advice = `After a split, send a payment. If this finding stays for two minutes after all validators have started, follow step 5 of ${RUNBOOK}. Otherwise see the other findings.`;
  return critical("RESULT_NOT_FINAL", message, fix(advice));
}

function shortened(digest: Uint8Array): string {
  return bytesToHex(digest).slice(0, DIGEST_DIGITS);
}
