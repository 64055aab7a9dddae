import { DAY, Duration, SECOND } from "@touchmark/core";
import { Argument, type Command } from "commander";
import { callAdmin } from "../session/admin-call.ts";
import type { SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { usageError } from "../terminal/errors.ts";
import { checkName, parseDuration, parseInteger, withExample } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { type JsonObject, rowsOf, textOf } from "../terminal/output.ts";

const DEFAULT_BAN = "1h";
const BAN_MAX = Duration.of(7n * DAY);
const PROFILE_SECONDS = "10";
const PROFILE_SECONDS_MAX = 300;

const PEER_ADVICE = "`touchmark chain peers` lists connected and banned peers.";
const API_KEY_ADVICE = "`touchmark node admin api-key list` lists the API keys.";

const FILE_ADVICE = "`touchmark node admin file status` lists the blocked digests.";
const DIGEST_ADVICE = "`touchmark file show FILE --json` prints a file's digest.";
const DIGEST = /^[0-9a-f]{64}$/i;

type Send = (command: Command, request: JsonObject) => Promise<void>;

/** Commands for a running node, sent over the admin socket in its home directory. */
export function addAdminCommands(program: Command, sessionOf: SessionOf): void {
  const admin = group(program, "node")
    .command("admin")
    .description("Control the running node in --home or --channel (same host, same user)");
  const send: Send = async (command, request) => {
    const session = sessionOf(command);
    session.out.record({ message: textOf((await callAdmin(session, request, PEER_ADVICE))["message"]) });
  };
  const logLevel = admin
    .command("log-level")
    .addArgument(
      new Argument("<level>", "The new level").choices(["trace", "debug", "info", "warn", "error", "silent"]),
    )
    .description("Set the log level")
    .action((level: string, _: object, command: Command) => send(command, { kind: "logLevel", level }));
  withExample(logLevel, "node admin log-level debug --home net/node-0");
  addBanCommands(admin, send);
  addApiKeyCommands(admin, sessionOf);
  addFileCommands(admin, sessionOf);
  const dial = admin
    .command("dial <key> [address]")
    .description("Connect to a peer now, trying the given address first")
    .action((key: string, address: string | undefined, _: object, command: Command) =>
      send(command, { kind: "dial", key, ...(address === undefined ? {} : { address }) }),
    );
  withExample(dial, "node admin dial KEY /ip4/192.0.2.7/tcp/7701 --home net/node-0");
  const profile = admin
    .command("profile")
    .description("Record a CPU profile of the consensus thread for Chrome DevTools")
    .option("--seconds <seconds>", "duration in seconds", PROFILE_SECONDS)
    .action((options: { readonly seconds: string }, command: Command) => {
      const seconds = parseInteger("--seconds", options.seconds, 1, PROFILE_SECONDS_MAX);
      return send(command, { kind: "profile", seconds });
    });
  withExample(profile, "node admin profile --seconds 30 --home net/node-0");
  const reindex = admin
    .command("reindex")
    .description("Rebuild the search index from the node's state and blocks")
    .action(async (_: object, command: Command) => {
      const session = sessionOf(command);
      const advice = "Set index.enabled = true in the node's config.toml, and restart it.";
      session.out.record({
        message: textOf((await callAdmin(session, { kind: "reindex" }, advice))["message"]),
      });
    });
  withExample(reindex, "node admin reindex --home net/node-0");
  const stop = admin
    .command("stop")
    .description("Stop the node cleanly")
    .action((_: object, command: Command) => send(command, { kind: "stop" }));
  withExample(stop, "node admin stop --home net/node-0");
}

function addBanCommands(admin: Command, send: Send): void {
  const ban = admin
    .command("ban <target>")
    .description("Temporarily ban a peer key or an IP address")
    .option("--for <duration>", "How long the ban lasts", DEFAULT_BAN)
    .action((target: string, options: { readonly for: string }, command: Command) => {
      const seconds = Number(parseDuration("--for", options.for, SECOND, BAN_MAX) / SECOND);
      return send(command, { kind: "ban", target, seconds });
    });
  withExample(ban, "node admin ban 192.0.2.7 --for 10m --home net/node-0");
  const unban = admin
    .command("unban <target>")
    .description("Clear the ban and penalty score of a peer key or an IP address")
    .action((target: string, _: object, command: Command) => send(command, { kind: "unban", target }));
  withExample(unban, "node admin unban 192.0.2.7 --home net/node-0");
}

/** N-169: An API key reads everything on the node that issued it. */
function addApiKeyCommands(admin: Command, sessionOf: SessionOf): void {
  const apiKey = admin
    .command("api-key")
    .description("Manage API keys, which can read every record on this node");
  const issue = apiKey
    .command("issue <name>")
    .description("Print a new API key, which can read every record. It cannot be shown again")
    .action(async (name: string, _: object, command: Command) => {
      const session = sessionOf(command);
      checkName("API key name", name);
      const result = await callAdmin(session, { kind: "apiKeyIssue", name }, API_KEY_ADVICE);
      session.out.value("apiKey", textOf(result["apiKey"]));
    });
  withExample(issue, "node admin api-key issue erp --home net/node-0");
  const list = withCsv(apiKey.command("list"))
    .description("List the names of the API keys")
    .action(async (_: object, command: Command) => {
      const session = sessionOf(command);
      const result = await callAdmin(session, { kind: "apiKeyList" }, API_KEY_ADVICE);
      session.out.list(["name", "issuedAt"], rowsOf(result), "No API keys.", { times: ["issuedAt"] });
    });
  withExample(list, "node admin api-key list --home net/node-0");
  const revoke = apiKey
    .command("revoke <name>")
    .description("Revoke an API key immediately")
    .action(async (name: string, _: object, command: Command) => {
      const session = sessionOf(command);
      await callAdmin(session, { kind: "apiKeyRevoke", name }, API_KEY_ADVICE);
      session.out.record({ message: `Revoked the API key ${name}.` });
    });
  withExample(revoke, "node admin api-key revoke erp --home net/node-0");
}

/** N-188: These commands affect only this node's copies. The file's record stays on the ledger. */
function addFileCommands(admin: Command, sessionOf: SessionOf): void {
  const file = admin.command("file").description("Inspect, verify and block the files that this node stores");
  const send: Send = async (command, request) => {
    const session = sessionOf(command);
    session.out.record({ message: textOf((await callAdmin(session, request, FILE_ADVICE))["message"]) });
  };
  const status = file
    .command("status")
    .description("Count the stored and missing files, and list the blocked digests")
    .action(async (_: object, command: Command) => {
      const session = sessionOf(command);
      const { ok: _ok, ...result } = await callAdmin(
        session,
        { kind: "fileStatus" },
        "Check the node's log.",
      );
      session.out.record(result);
    });
  withExample(status, "node admin file status --home net/node-0");
  const scrub = file
    .command("scrub")
    .description("Verify every stored file now, and repair lost or corrupt copies from peers")
    .action((_: object, command: Command) => send(command, { kind: "fileScrub" }));
  withExample(scrub, "node admin file scrub --home net/node-0");
  for (const [name, kind, description] of [
    ["block", "fileBlock", "Delete this node's copy of a file, and stop accepting and serving it"],
    ["unblock", "fileUnblock", "Store and serve a blocked file again"],
  ] as const) {
    const change = file
      .command(name)
      .argument("<digest>", "The SHA-256 of the stored bytes, in hex: `digest` in `touchmark file show`")
      .description(description)
      .action((digest: string, _: object, command: Command) => {
        if (!DIGEST.test(digest))
          throw usageError(`Expected a digest of 64 hex digits, got ${digest}.`, DIGEST_ADVICE);
        return send(command, { kind, digest: digest.toLowerCase() });
      });
    withExample(change, `node admin file ${name} DIGEST --home net/node-0`);
  }
}
