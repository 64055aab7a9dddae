import {
  blockResponse,
  blocksResponse,
  clocksResponse,
  type FeedEvent,
  feedEvent,
  getLedgerVersions,
  type LedgerVersions,
  listBlocks,
  listClocks,
  listPeers,
  listValidators,
  peersResponse,
  statusResponse,
  validatorsResponse,
  versionsResponse,
} from "@touchmark/api";
import { eachPage, type FeedOptions, parseCursor, readEvents } from "@touchmark/client";
import { readVerifiedEvents } from "@touchmark/client/light";
import { KeyFileError } from "@touchmark/client/native";
import { bytesToHex, Height, toJson } from "@touchmark/core";
import type { Command } from "commander";
import type { Session, SessionOf } from "../session/session.ts";
import { parseLimit, withCsv } from "../terminal/csv.ts";
import { CliError, usageError } from "../terminal/errors.ts";
import { parseInteger, withExample } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { formatTime, isObject, objectOf, printable, type Row, rowsOf, textOf } from "../terminal/output.ts";

const BLOCKS_MAX = 1_000;
const TRANSACTION_COLUMNS = ["txid", "time", "expired"];

/** CSV has every block unless --limit is given. A table has one page. */
async function printBlocks({ api, out, isCsv }: Session, limit: string): Promise<void> {
  const count = isCsv
    ? parseLimit(limit, Number.MAX_SAFE_INTEGER)
    : parseInteger("--limit", limit, 1, BLOCKS_MAX);
  const read = async (before: Height | undefined) => {
    const page = await api.call(listBlocks, {
      limit: Math.min(count, BLOCKS_MAX),
      ...(before !== undefined && { before }),
    });
    const next = isCsv && page.next !== undefined ? Height.of(Number(page.next)) : undefined;
    return { items: rowsOf(toJson(blocksResponse, page)), next };
  };
  const columns = ["height", "transactionCount", "eventCount", "isFinal", "horizon", "stateRoot"];
  for await (const rows of eachPage(read, count))
    out.list(columns, rows, "No blocks yet.", { csvColumns: ["blockHash"], times: ["horizon"] });
  out.unproven();
}

/** Adds the transactions after the first page, which a table leaves out. */
async function listLaterTransactions({ api, out }: Session, height: Height, first: number): Promise<void> {
  const read = async (from = first) => {
    const page = await api.block(height, { from });
    return { items: page.transactions, next: page.next };
  };
  for await (const items of eachPage(read)) {
    const rows = items.map((it) => ({ ...it, txid: bytesToHex(it.txid), time: out.time(it.time) }));
    out.list(TRANSACTION_COLUMNS, rows, "");
  }
}

function addBlockCommand(program: Command, sessionOf: SessionOf): void {
  const command = withCsv(group(program, "chain").command("block [height]"));
  command
    .description("Show a block, or list the latest blocks")
    .option("--limit <count>", "Number of blocks to list", "10")
    .action(async (text: string | undefined, { limit }: { limit: string }, self: Command) => {
      const session = sessionOf(self);
      const { api, out, isJson } = session;
      if (text === undefined) return await printBlocks(session, limit);
      const response = await api.block(Height.of(parseInteger("height", text, 0, Number.MAX_SAFE_INTEGER)));
      const { transactions, finality, ...block } = objectOf(toJson(blockResponse, response));
      out.record(isJson ? { ...block, transactions, finality } : block);
      const rows: readonly Row[] = Array.isArray(transactions) ? transactions.filter(isObject) : [];
      if (!isJson) out.list(TRANSACTION_COLUMNS, rows, "No transactions.", { times: ["time"] });
      if (session.isCsv && response.next !== undefined)
        await listLaterTransactions(session, response.height, response.next);
      out.unproven();
    });
  withExample(command, "chain block", "chain block 12");
}

function versionFields({ active, scheduled, supported, validators }: LedgerVersions): Row {
  const counts = Map.groupBy(validators, (it) => it.supported ?? "unknown");
  const warning = (version: number) => (version > supported ? " (upgrade this node before then)" : "");
  return {
    ledgerVersion: active,
    scheduledVersion:
      scheduled.map((it) => `${it.version} from height ${it.from}${warning(it.version)}`).join(", ") ||
      undefined,
    supportedVersion: supported,
    validatorVersions: [...counts]
      .map(([version, items]) => `${version} on ${items.length} of ${validators.length}`)
      .sort((a, b) => a.localeCompare(b))
      .join(", "),
  };
}

export function addQueryCommands(program: Command, sessionOf: SessionOf): void {
  const status = group(program, "chain")
    .command("status")
    .description("Show the node's status and the ledger versions")
    .action(async (_: object, command: Command) => {
      const { api, out, isJson } = sessionOf(command);
      const [nodeStatus, versions] = await Promise.all([api.status(), api.call(getLedgerVersions)]);
      const details = isJson ? { versions: toJson(versionsResponse, versions) } : versionFields(versions);
      out.record({ ...objectOf(toJson(statusResponse, nodeStatus)), ...details });
    });
  withExample(status, "chain status --node http://127.0.0.1:7702");
  addBlockCommand(program, sessionOf);

  const validators = withCsv(group(program, "chain").command("validators"))
    .description("List validators")
    .action(async (_: object, command: Command) => {
      const { api, out } = sessionOf(command);
      const rows = rowsOf(toJson(validatorsResponse, await api.call(listValidators))).map(
        ({ record, ...it }) => ({
          ...it,
          ...objectOf(record),
          hasRecoveryKey: Boolean(objectOf(record)["recovery"]),
        }),
      );
      out.list(["key", "status", "isInSet", "hasRecoveryKey", "participant"], rows, "No validators.");
      out.unproven();
    });
  withExample(validators, "chain validators");

  const peers = withCsv(group(program, "chain").command("peers"), "peers", "bans")
    .description("List the node's peers with their roles and scores, and its bans")
    .action(async (_: object, command: Command) => {
      const { api, out, isCsv } = sessionOf(command);
      const { items = [], bans = [] } = objectOf(toJson(peersResponse, await api.call(listPeers)));
      const members = rowsOf(toJson(validatorsResponse, await api.call(listValidators)));
      const roleOf = (key: unknown) => (members.some((it) => it["key"] === key) ? "validator" : "follower");
      const rows = rowsOf({ items }).map((it) => ({ ...it, role: roleOf(it["key"]) }));
      const columns = ["key", "role", "address", "direction", "bytesIn", "bytesOut", "queuedBytes", "score"];
      out.list(columns, rows, "No peers connected.", { table: "peers" });
      const banned = rowsOf({ items: bans });
      if (banned.length > 0 || isCsv)
        out.list(["target", "reason", "until"], banned, "", { table: "bans", times: ["until"] });
    });
  withExample(peers, "chain peers");

  const clocks = withCsv(group(program, "chain").command("clocks"))
    .description("Show each validator's clock offset from the node, in nanoseconds")
    .action(async (_: object, command: Command) => {
      const { api, out } = sessionOf(command);
      const rows = rowsOf(toJson(clocksResponse, await api.call(listClocks)));
      out.list(["key", "offset", "measuredAt"], rows, "No clock measurements yet.", {
        times: ["measuredAt"],
      });
    });
  withExample(clocks, "chain clocks");
}

interface EventsOptions {
  readonly from?: string;
  readonly limit?: string;
  readonly complete?: boolean;
}

/** Remarks go to standard error, so that standard output holds only events. */
async function openFeed(session: Session, options: FeedOptions, isComplete = false) {
  const { io } = session;
  const trusted = isComplete ? await session.requireTrusted() : await session.trusted();
  if (trusted === undefined) {
    io.err("Not verified. Pass --trust GENESIS to verify the node's events.\n");
    return readEvents(options);
  }
  const onWithheld = (count: number) => io.err(`Events that the node withheld as private: ${count}\n`);
  return readVerifiedEvents({ ...options, trusted, ...(isComplete ? {} : { onWithheld }) });
}

const EVENT_COLUMNS = ["cursor", "height", "time", "txid", "kind", "fields"];

function printEvent({ out, isJson, isCsv }: Session, event: FeedEvent): void {
  const json = objectOf(toJson(feedEvent, event));
  if (isJson) return out.record(json);
  const { kind, ...fields } = objectOf(json["event"]);
  if (isCsv) return out.list(EVENT_COLUMNS, [{ ...json, kind, fields }], "", { times: ["time"] });
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${formatTime(textOf(value))}`);
  out.note(`${event.cursor}  ${textOf(kind)}  ${pairs.join(" ")}`);
}

/** N-84: streams events until interrupted. */
export function addEventsCommand(program: Command, sessionOf: SessionOf): void {
  const events = withCsv(group(program, "chain").command("events"))
    .description("Stream ledger events, verified if a genesis is known (see --trust)")
    .option("--complete", "Fail if the node withholds any event, even one that you may not see")
    .option("--from <cursor>", "Start after this cursor; 0.0 is genesis (default: new events only)")
    .option("--limit <count>", "Stop after this many events")
    .action(async ({ from, limit, complete }: EventsOptions, command: Command) => {
      const session = sessionOf(command);
      const { out, io } = session;
      // The other nodes do not accept the API key, so a reconnection to them would skip private events.
      const apis = session.readAccess.hasApiKey ? [session.api] : session.apis;
      if (from !== undefined && parseCursor(from) === undefined) {
        throw usageError(`invalid cursor ${from}`, "A cursor has the form height.index, such as 12.1.");
      }
      const maxCount =
        limit === undefined ? Number.POSITIVE_INFINITY : parseInteger("--limit", limit, 1, 1_000_000_000);
      // The feed retries forever, so check first that at least one node is reachable.
      await Promise.any(apis.map((it) => it.status())).catch((failed: unknown) => {
        throw failed instanceof AggregateError ? failed.errors[0] : failed;
      });
      const stop = new AbortController();
      const signal = AbortSignal.any([io.interrupted, stop.signal]);
      const onDisconnect = (cause: unknown) => {
        // A reconnection cannot fix a missing key or a wrong passphrase.
        if (cause instanceof CliError || cause instanceof KeyFileError) throw cause;
        const reason = cause instanceof Error ? cause.message : "closed by the node";
        io.err(`Event stream interrupted (${printable(reason)}). Reconnecting.\n`);
      };
      let count = 0;
      const feed = await openFeed(
        session,
        { apis, signal, onDisconnect, ...(from === undefined ? {} : { from }) },
        complete,
      );
      if (session.isCsv) out.list(EVENT_COLUMNS, [], "");
      for await (const it of feed) {
        printEvent(session, it);
        if (++count >= maxCount) {
          stop.abort();
          return;
        }
      }
    });
  withExample(events, "chain events --from 0.0 --limit 20");
}
