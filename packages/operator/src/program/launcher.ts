/** N-376: chooses between this program and those of the previous and the next ledger version. */

import { existsSync } from "node:fs";
import { bytesToHex } from "@touchmark/core";
import {
  NEXT_DIGEST,
  nextProgram,
  type OtherProgram,
  previousProgram,
} from "@touchmark/core/internal/launcher";
import { homePaths, readGenesis } from "@touchmark/node/config/home";
import { readHomeVersion, writeHomeVersion } from "@touchmark/node/config/home-version";
import { NodeError } from "@touchmark/node/runtime/errors";
import { RULES_DIGEST } from "@touchmark/node/runtime/release";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { FIRST_VERSION_WITH_DIGEST, LEDGER_VERSION } from "@touchmark/state";

type Environment = OtherProgram["env"];

/** L-1005: the previous program declares that this one is ready, so it must know this one's digest. */
function previousNode(env: Environment): OtherProgram | undefined {
  const isDigestVoted = LEDGER_VERSION >= FIRST_VERSION_WITH_DIGEST;
  const digest = isDigestVoted ? { [NEXT_DIGEST]: RULES_DIGEST && bytesToHex(RULES_DIGEST) } : {};
  return previousProgram("touchmark-node", { ...env, ...digest });
}

/** The previous program, if this release has one and the home still needs it. */
export function previousProgramFor(home: string, env: Environment): OtherProgram | undefined {
  const previous = previousNode(env);
  const { genesis } = homePaths(home);
  if (previous === undefined || !existsSync(genesis)) return undefined;
  const version = readHomeVersion(home) ?? readGenesis(nodeLedger, genesis).ledgerVersion;
  return version < LEDGER_VERSION ? previous : undefined;
}

/** N-367: call before a disk migration, after which the release that the home needs would refuse it. */
export function requireOwnTurn(home: string, env: Environment, keepsBlocks: boolean): void {
  const version = readHomeVersion(home) ?? LEDGER_VERSION;
  // The chain may not have this version yet, and the node would then wait for a snapshot for ever.
  const mayBeEarly = version === LEDGER_VERSION - 1 && nextProgram("touchmark-node", env) === undefined;
  if (version >= LEDGER_VERSION || !(keepsBlocks || mayBeEarly)) return;
  const detail = `the home is at ledger version ${version}, and this installation starts at version ${LEDGER_VERSION}`;
  throw new NodeError("OTHER_RELEASE_REQUIRED", { at: home, detail });
}

/**
 * Call after the node has closed its databases. If the error shows that another version must continue, records that
 * in the home, and returns that version's program if it is installed.
 */
export function programAfter(error: unknown, home: string, env: Environment): OtherProgram | undefined {
  const code = error instanceof NodeError ? error.code : undefined;
  if (code === "UPGRADE_REQUIRED") {
    writeHomeVersion(home, LEDGER_VERSION + 1);
    return nextProgram("touchmark-node", env);
  }
  if (code !== "PREVIOUS_PROGRAM_REQUIRED") return undefined;
  writeHomeVersion(home, LEDGER_VERSION - 1);
  return previousNode(env);
}

/** N-1062: the previous program, if a command has found data of an earlier version although the record is current. */
export function programForData(error: unknown, env: Environment): OtherProgram | undefined {
  const isEarlier = error instanceof NodeError && error.code === "EARLIER_STATE";
  return isEarlier ? previousProgram("touchmark-node", env) : undefined;
}
