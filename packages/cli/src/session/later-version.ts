import type { LaterVersion } from "@touchmark/client";
import { nextProgram } from "@touchmark/core/internal/launcher";
import { LEDGER_VERSION } from "@touchmark/state";
import type { Io } from "../terminal/io.ts";

/**
 * N-378: returns a listener that warns once, on standard error. A node can lie about the version, so the warning
 * names the node, and the command continues.
 */
export function laterVersionWarning(io: Io, isJson: boolean): (report: LaterVersion) => void {
  let hasWarned = false;

  return ({ url, version }) => {
    // The chain was upgraded during this command, and the archive already has the program for the next one.
    const isInstalled = version === LEDGER_VERSION + 1 && nextProgram("touchmark", io.env) !== undefined;
    if (hasWarned || isInstalled) return;
    hasWarned = true;

    const message = `The node ${url} reports ledger version ${version}, but this program has version ${LEDGER_VERSION}.`;
    const advice = "Install the current release of Touchmark. Until then, results may be incomplete.";
    const json = JSON.stringify({ warning: "CLIENT_OUTDATED", message, advice });
    io.err(isJson ? `${json}\n` : `Warning: ${message} ${advice}\n`);
  };
}
