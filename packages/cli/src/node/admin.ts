/** Commands for a running node, sent over the admin socket in its home directory. */

import { formatSize } from "@touchmark/client/text";
import { DAY, Duration, SECOND } from "@touchmark/core";
import { Argument } from "commander";
import { callAdmin } from "../session/admin-call.ts";
import { command, commands } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { checkName, parseDuration, parseInteger } from "../terminal/flags.ts";
import { isObject, type JsonObject, rowsOf, textOf } from "../terminal/output.ts";

const DEFAULT_BAN = "1h";
const BAN_MAX = Duration.of(7n * DAY);
const PROFILE_SECONDS = "10";
const PROFILE_SECONDS_MAX = 300;
/** A node reports its status from memory, so a longer wait means that it is frozen or overloaded. */
const STATUS_TIMEOUT_MS = 10_000;
const MS_PER_SECOND = 1_000;
const LOG_LEVELS = ["trace", "debug", "info", "warn", "error", "silent"];

const PEER_ADVICE = "`touchmark chain peers` lists connected and banned peers.";
const API_KEY_ADVICE = "`touchmark node admin api-key list` lists the API keys.";
const INDEX_ADVICE = "Set index.enabled = true in the node's config.toml, and restart it.";
const FILE_ADVICE = "`touchmark node admin file status` lists the blocked digests.";
const DIGEST_ADVICE = "`touchmark file show FILE --json` prints a file's digest.";
const DIGEST = /^[0-9a-f]{64}$/i;

/** Sends a request, and prints the node's message. */
async function send(session: Session, request: JsonObject, advice = PEER_ADVICE): Promise<void> {
  session.out.record({ message: textOf((await callAdmin(session, request, advice))["message"]) });
}

const logLevelCommand = command("node admin log-level", {
  summary: "Set the log level",
  examples: ["node admin log-level debug --home net/node-0"],
  argument: new Argument("<level>", "The new level").choices(LOG_LEVELS),
}).onSession((session, level: string) => send(session, { kind: "logLevel", level }));

const reloadCommand = command("node admin reload", {
  summary: "Read the certificate, peers, log level and API limits again, without a restart",
  examples: ["node admin reload --home net/node-0"],
}).onSession(async (session) => {
  const { ok: _, ...result } = await callAdmin(
    session,
    { kind: "reload" },
    "Reload again when the files are correct.",
  );
  session.out.record(session.isJson ? result : { message: result["message"] });
});

const dialCommand = command("node admin dial <key> [address]", {
  summary: "Connect to a peer now, trying the given address first",
  examples: ["node admin dial KEY /ip4/192.0.2.7/tcp/7701 --home net/node-0"],
}).onSession((session, key: string, address: string | undefined) =>
  send(session, { kind: "dial", key, ...(address === undefined ? {} : { address }) }),
);

const profileCommand = command("node admin profile", {
  summary: "Record a CPU profile of the consensus thread for Chrome DevTools",
  examples: ["node admin profile --seconds 30 --home net/node-0"],
  flags: [["--seconds <seconds>", "duration in seconds", PROFILE_SECONDS]],
}).onSession((session, { seconds }: { readonly seconds: string }) =>
  send(session, { kind: "profile", seconds: parseInteger("--seconds", seconds, 1, PROFILE_SECONDS_MAX) }),
);

const reindexCommand = command("node admin reindex", {
  summary: "Rebuild the search index from the node's state and blocks",
  examples: ["node admin reindex --home net/node-0"],
}).onSession((session) => send(session, { kind: "reindex" }, INDEX_ADVICE));

/** N-1006: the view, and what a stuck height waits for. */
function progressFields(progress: JsonObject) {
  const { height, view, leader, viewTimeoutMs, stuckSeconds, phase, waitingFor } = progress;
  const viewFields = { view, leader, viewTimeout: `${Number(viewTimeoutMs) / MS_PER_SECOND} s` };
  if (stuckSeconds === undefined) return viewFields;

  return {
    stuckHeight: `${height}, for ${stuckSeconds} s`,
    phase: `${phase}: waiting for ${waitingFor}`,
    missing: progress["missing"],
    ...viewFields,
    notAskingForNewLeader: progress["missingComplaints"],
  };
}

function stateOf(progress: JsonObject | undefined, quorumMargin: unknown): string {
  if (Number(quorumMargin) < 0)
    return "running, but without a quorum: too few validators vote to make a block";
  return progress?.["stuckSeconds"] === undefined ? "running" : "running, but stuck";
}

const statusCommand = command("node admin status", {
  summary:
    "Show whether the node is running or paused, what a stuck height waits for, which validators do not vote, its free disk space and the days until each disk is full",
  details: `It waits ${STATUS_TIMEOUT_MS / MS_PER_SECOND} s for the node, unless --timeout is given.`,
  examples: ["node admin status --home net/node-0"],
}).onSession(async (session) => {
  const timeoutMs = session.options.timeout === undefined ? STATUS_TIMEOUT_MS : session.timeoutMs;
  const { ok: _, ...status } = await callAdmin(
    session,
    { kind: "status" },
    "Check the node's log.",
    timeoutMs,
  );
  const { out } = session;
  if (session.isJson) return out.record(status);

  const { paused, halted, stateSync, finalHeight, peers, disks = [] } = status;
  const { stalled, blockAgeSeconds, quorumMargin, notVoting, clockFault, reloadFailure } = status;
  const progress = isObject(status["progress"]) ? status["progress"] : undefined;
  out.record({
    state: paused === undefined && halted === undefined ? stateOf(progress, quorumMargin) : undefined,
    paused,
    halted,
    stateSync,
    clockFault,
    stalled,
    finalHeight,
    blockAgeSeconds,
    ...(progress && progressFields(progress)),
    peers,
    quorumMargin,
    notVoting: (Array.isArray(notVoting) && notVoting.join("; ")) || undefined,
    reloadFailure,
  });

  const rows = rowsOf({ items: disks }).map((disk) => ({
    volume: disk["name"],
    path: disk["path"],
    size: formatSize(Number(disk["sizeBytes"])),
    free: formatSize(Number(disk["freeBytes"])),
    freeInodes: disk["freeInodes"],
    daysUntilFull: disk["daysUntilFull"] ?? "unknown",
  }));
  out.note("");
  out.list(["volume", "path", "size", "free", "freeInodes", "daysUntilFull"], rows, "No disks.");
});

const stopCommand = command("node admin stop", {
  summary: "Stop the node cleanly",
  examples: ["node admin stop --home net/node-0"],
}).onSession((session) => send(session, { kind: "stop" }));

const banCommand = command("node admin ban <target>", {
  summary: "Temporarily ban a peer key or an IP address",
  examples: ["node admin ban 192.0.2.7 --for 10m --home net/node-0"],
  flags: [["--for <duration>", "How long the ban lasts", DEFAULT_BAN]],
}).onSession((session, target: string, flags: { readonly for: string }) => {
  const seconds = Number(parseDuration("--for", flags.for, SECOND, BAN_MAX) / SECOND);
  return send(session, { kind: "ban", target, seconds });
});

const unbanCommand = command("node admin unban <target>", {
  summary: "Clear the ban and penalty score of a peer key or an IP address",
  examples: ["node admin unban 192.0.2.7 --home net/node-0"],
}).onSession((session, target: string) => send(session, { kind: "unban", target }));

/** N-169: An API key reads everything on the node that issued it. */
const issueKeyCommand = command("node admin api-key issue <name>", {
  summary: "Print a new API key, which can read every record. It cannot be shown again",
  examples: ["node admin api-key issue erp --home net/node-0"],
}).onSession(async (session, name: string) => {
  checkName("API key name", name);
  const result = await callAdmin(session, { kind: "apiKeyIssue", name }, API_KEY_ADVICE);
  session.out.value("apiKey", textOf(result["apiKey"]));
});

const listKeysCommand = command("node admin api-key list", {
  summary: "List the names of the API keys",
  examples: ["node admin api-key list --home net/node-0"],
  csv: true,
}).onSession(async (session) => {
  const result = await callAdmin(session, { kind: "apiKeyList" }, API_KEY_ADVICE);
  session.out.list(["name", "issuedAt"], rowsOf(result), "No API keys.", { times: ["issuedAt"] });
});

const revokeKeyCommand = command("node admin api-key revoke <name>", {
  summary: "Revoke an API key immediately",
  examples: ["node admin api-key revoke erp --home net/node-0"],
}).onSession(async (session, name: string) => {
  await callAdmin(session, { kind: "apiKeyRevoke", name }, API_KEY_ADVICE);
  session.out.record({ message: `Revoked the API key ${name}.` });
});

const fileStatusCommand = command("node admin file status", {
  summary: "Count the stored and missing files, and list the blocked digests",
  examples: ["node admin file status --home net/node-0"],
}).onSession(async (session) => {
  const { ok: _, ...result } = await callAdmin(session, { kind: "fileStatus" }, "Check the node's log.");
  session.out.record(result);
});

const scrubCommand = command("node admin file scrub", {
  summary: "Verify every stored file now, and repair lost or corrupt copies from peers",
  examples: ["node admin file scrub --home net/node-0"],
}).onSession((session) => send(session, { kind: "fileScrub" }, FILE_ADVICE));

/** N-188: These commands affect only this node's copies. The file's record stays on the ledger. */
function digestCommand(verb: string, kind: string, summary: string) {
  return command(`node admin file ${verb} <digest>`, {
    summary,
    examples: [`node admin file ${verb} DIGEST --home net/node-0`],
    argument: "The SHA-256 of the stored bytes, in hex: `digest` in `touchmark file show`",
  }).onSession((session, digest: string) => {
    if (!DIGEST.test(digest)) {
      throw usageError(`Expected a digest of 64 hex digits, got ${digest}.`, DIGEST_ADVICE);
    }
    return send(session, { kind, digest: digest.toLowerCase() }, FILE_ADVICE);
  });
}

export const addAdminCommands = commands(
  commands(
    statusCommand,
    reloadCommand,
    logLevelCommand,
    dialCommand,
    profileCommand,
    reindexCommand,
    stopCommand,
    banCommand,
    unbanCommand,
  ),
  commands(issueKeyCommand, listKeysCommand, revokeKeyCommand, fileStatusCommand, scrubCommand),
  digestCommand("block", "fileBlock", "Delete this node's copy of a file, and stop accepting and serving it"),
  digestCommand("unblock", "fileUnblock", "Store and serve a blocked file again"),
);
