/** N-530: runs every check of `touchmark node doctor`. */
import { accessSync, constants } from "node:fs";
import { dirname } from "node:path";
import { hasCode } from "@touchmark/client/native";
import { shellQuote } from "@touchmark/client/text";
import { closestMatch } from "@touchmark/core";
import { splitList } from "@touchmark/node/config/config";
import { homePaths } from "@touchmark/node/config/home";
import { NodeError } from "@touchmark/node/runtime/errors";
import { critical, type Finding, fix, skipped, unknown } from "./finding.ts";
import { checkBackup, checkConfig, checkPermissions, checkProgram } from "./home-checks.ts";
import { checkClock, checkDisk, checkFsync } from "./host-checks.ts";
import {
  checkFiles,
  checkLag,
  checkNode,
  checkPeers,
  checkRecoveryKey,
  checkVersions,
} from "./network-checks.ts";
import { checkPorts } from "./port-check.ts";
import { checkProgress } from "./progress-check.ts";
import { checkSecret } from "./secret-check.ts";
import { checkServices } from "./service-check.ts";
import { checkSigner } from "./signer-check.ts";
import { checkSplit } from "./split-check.ts";
import { type Check, examine, type Sources, type Subject } from "./subject.ts";
import { checkTls } from "./tls-check.ts";
import { checkTrade } from "./trade-check.ts";

const CHECKS: Readonly<Record<string, Check>> = {
  node: checkNode,
  split: checkSplit,
  services: checkServices,
  config: checkConfig,
  permissions: checkPermissions,
  signer: checkSigner,
  ports: checkPorts,
  peers: checkPeers,
  clock: checkClock,
  lag: checkLag,
  progress: checkProgress,
  versions: checkVersions,
  program: checkProgram,
  secret: checkSecret,
  disk: checkDisk,
  fsync: checkFsync,
  tls: checkTls,
  files: checkFiles,
  backup: checkBackup,
  "recovery-key": checkRecoveryKey,
  trade: checkTrade,
};

export type Result = Finding & { readonly check: string };

/** Without this, a home that the user cannot enter would look like that of a stopped node. */
function accessProblem(home: string): Finding | undefined {
  const { config, data } = homePaths(home);
  for (const path of [dirname(config), data]) {
    try {
      accessSync(path, constants.R_OK | constants.X_OK);
    } catch (error) {
      if (hasCode(error, "EACCES")) {
        const sudo = fix("Run the doctor as root.", `sudo touchmark node doctor --home ${shellQuote(home)}`);
        return unknown("HOME_DENIED", `This user cannot read ${path}.`, sudo);
      }
      // A missing data directory is a finding of the config check.
      if (path !== data) {
        return critical(
          "HOME_MISSING",
          `There is no node in ${home}.`,
          fix("Pass the node's home directory with --home."),
        );
      }
    }
  }
  return undefined;
}

export async function runChecks(subject: Subject): Promise<readonly Result[]> {
  const names = Object.keys(CHECKS);
  const skips = splitList(subject.limits["doctor.skip"]);
  const wrong = skips.find((it) => !names.includes(it));
  if (wrong !== undefined) {
    const detail = `no check is named ${wrong} (did you mean ${closestMatch(wrong, names) ?? `one of ${names.join(", ")}`}?)`;
    throw new NodeError("CONFIG_INVALID", { at: "doctor.skip", detail });
  }
  const results: Result[] = [];
  for (const [name, check] of Object.entries(CHECKS)) {
    const findings = skips.includes(name)
      ? [skipped("Listed in doctor.skip.")]
      : await runCheck(check, subject);
    results.push(...findings.map((it) => ({ check: name, ...it })));
  }
  return results;
}

async function runCheck(check: Check, subject: Subject): Promise<readonly Finding[]> {
  try {
    return await check(subject);
  } catch (error) {
    const reason = error instanceof Error ? error.message : `${error}`;
    return [
      unknown(
        "CHECK_FAILED",
        `The check failed: ${reason}`,
        fix("Fix that error, and run the doctor again."),
      ),
    ];
  }
}

export async function diagnose(home: string, sources: Sources): Promise<readonly Result[]> {
  const problem = accessProblem(home);
  if (problem !== undefined) return [{ check: "node", ...problem }];

  const subject = await examine(home, sources);
  return await runChecks(subject);
}
