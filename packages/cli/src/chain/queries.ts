import {
  type BlockSummary,
  blockResponse,
  blocksResponse,
  digestsToText,
  type FeedEvent,
  feedEvent,
  getLedgerVersions,
  type LedgerVersions,
  listBlocks,
  otherBuildsToText,
  readinessToText,
  scheduleToText,
  statusResponse,
  validatorName,
  validatorNames,
  versionsResponse,
} from "@touchmark/api";
import { allItems, eachPage, type FeedOptions, parseCursor, readEvents } from "@touchmark/client";
import { readVerifiedEvents } from "@touchmark/client/light";
import { KeyFileError, moduleLabel } from "@touchmark/client/native";
import { bytesToHex, Height, toJson } from "@touchmark/core";
import { command, commands } from "../session/command.ts";
import { selectModules } from "../session/modules.ts";
import type { Session } from "../session/session.ts";
import { parseLimit } from "../terminal/csv.ts";
import { CliError, usageError } from "../terminal/errors.ts";
import { parseInteger } from "../terminal/flags.ts";
import { formatTime, objectOf, printable, type Row, rowsOf, textOf } from "../terminal/output.ts";
import {
  COUNTED_TRANSACTIONS_MAX,
  countFailures,
  printTransactions,
  transactionRows,
} from "./block-transactions.ts";

const BLOCKS_MAX = 1_000;
const BLOCK_COLUMNS = ["height", "transactionCount", "eventCount", "isFinal", "horizon", "stateRoot"];

function blockRows(items: readonly BlockSummary[]): readonly Row[] {
  return rowsOf(toJson(blocksResponse, { items, next: undefined }));
}

/** Only the table has the column `failed`, because it takes further requests. */
async function printBlockTable(session: Session, blocks: readonly BlockSummary[]): Promise<void> {
  const failures = await countFailures(session, blocks);
  const rows = blockRows(blocks).map((row) => ({ ...row, failed: failures.get(Number(row["height"])) }));
  const columns = BLOCK_COLUMNS.flatMap((it) => (it === "transactionCount" ? [it, "failed"] : [it]));
  session.out.list(columns, rows, "No blocks yet.");

  if (blocks.some((it) => it.isFinal && !failures.has(it.height))) {
    session.out.note(
      `Failures are counted only in the newest ${COUNTED_TRANSACTIONS_MAX} transactions. For another block, run \`touchmark chain block HEIGHT\`.`,
    );
  }
}

/** CSV has every block unless --limit is given. */
async function printBlocks(session: Session, limit: string): Promise<void> {
  const { api, out, isCsv, isJson } = session;
  const count = isCsv
    ? parseLimit(limit, Number.MAX_SAFE_INTEGER)
    : parseInteger("--limit", limit, 1, BLOCKS_MAX);
  const read = async (before: Height | undefined) => {
    const page = await api.call(listBlocks, {
      limit: Math.min(count, BLOCKS_MAX),
      ...(before !== undefined && { before }),
    });
    const next = page.next === undefined ? undefined : Height.of(Number(page.next));
    return { items: page.items, next };
  };

  if (isCsv || isJson) {
    for await (const blocks of eachPage(read, count)) {
      out.list(BLOCK_COLUMNS, blockRows(blocks), "", { csvColumns: ["blockHash"], times: ["horizon"] });
    }
  } else {
    await printBlockTable(session, await allItems(read, count));
  }
  out.unproven();
}

const blockCommand = command("chain block [height]", {
  summary: "Show a block and its transactions' outcomes, or list the latest blocks",
  examples: ["chain block", "chain block 12"],
  flags: [["--limit <count>", "Number of blocks to list", "10"]],
  csv: true,
}).onSession(async (session, text: string | undefined, { limit }: { limit: string }) => {
  const { api, out, isJson } = session;
  if (text === undefined) return await printBlocks(session, limit);

  const response = await api.block(Height.of(parseInteger("height", text, 0, Number.MAX_SAFE_INTEGER)));
  const { transactions: _transactions, finality, ...block } = objectOf(toJson(blockResponse, response));
  if (isJson)
    return out.record({ ...block, transactions: await transactionRows(session, response), finality });

  const { leader, signers } = response;
  out.record({
    ...block,
    leader: leader && validatorName(leader),
    signers: signers && validatorNames(signers),
  });
  await printTransactions(session, response);
  out.unproven();
});

function versionFields(
  { active, modules, scheduled, supported, validators, readyNeeded, scheduledDigest }: LedgerVersions,
  now = 0n,
): Row {
  const counts = Map.groupBy(validators, (it) => it.supported ?? "unknown");
  const isOutdated = scheduled?.upgrade.kind === "ledger" && scheduled.upgrade.version > supported;
  const notes = [
    scheduled !== undefined &&
      scheduled.time < now &&
      "Overdue: it starts as soon as enough validators are ready",
    isOutdated && "Upgrade this node before it starts",
  ].filter((it) => it !== false);
  return {
    ledgerVersion: active,
    modules: modules.map(moduleLabel).join(", ") || undefined,
    scheduledUpgrade: scheduled && [scheduleToText(scheduled), ...notes],
    scheduledDigest: scheduledDigest && bytesToHex(scheduledDigest),
    upgradeReadiness: scheduled && readinessToText(validators, readyNeeded),
    otherBuilds: scheduled && otherBuildsToText(validators, scheduled.upgrade, scheduledDigest),
    supportedVersion: supported,
    validatorVersions: [...counts]
      .map(
        ([version, items]) =>
          `${version} on ${items.length} of ${validators.length} (${validatorNames(items)})`,
      )
      .sort((a, b) => a.localeCompare(b))
      .join(", "),
    validatorDigests: digestsToText(validators) || undefined,
  };
}

const statusCommand = command("chain status", {
  summary: "Show the node's status and the ledger versions",
  details: "In a channel, it also switches the CLI to the installed modules that a vote has started.",
  examples: ["chain status --node http://127.0.0.1:7702"],
}).onSession(async (session) => {
  const { api, out, isJson } = session;
  const [nodeStatus, versions] = await Promise.all([api.status(), api.call(getLedgerVersions)]);
  selectModules(session, versions.modules);
  const details = isJson
    ? { versions: toJson(versionsResponse, versions) }
    : versionFields(versions, nodeStatus.horizon);
  const status = objectOf(toJson(statusResponse, nodeStatus));
  const consensus = Object.entries(objectOf(status["consensus"])).map(([name, value]) => `${name} ${value}`);
  out.record({ ...status, ...(!isJson && { consensus }), ...details });
});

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
export const addEventsCommand = command("chain events", {
  summary: "Stream ledger events, verified if a genesis is known (see --trust)",
  examples: ["chain events --from 0.0 --limit 20"],
  flags: [
    ["--complete", "Fail if the node withholds any event, even one that you may not see"],
    ["--from <cursor>", "Start after this cursor; 0.0 is genesis (default: new events only)"],
    ["--limit <count>", "Stop after this many events"],
  ],
  csv: true,
}).onSession(async (session, { from, limit, complete }: EventsOptions) => {
  const { out, io } = session;
  // The other nodes do not accept the API key, so a reconnection to them would skip private events.
  session.readAccess.warnIfAnonymous();
  const apis = session.readAccess.hasApiKey ? [session.api] : await session.rankedApis();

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
  const start = from === undefined ? {} : { from };
  const feed = await openFeed(session, { apis, signal, onDisconnect, ...start }, complete);

  if (session.isCsv) out.list(EVENT_COLUMNS, [], "");
  let count = 0;
  for await (const event of feed) {
    printEvent(session, event);
    count++;
    if (count >= maxCount) {
      stop.abort();
      return;
    }
  }
});

export const addQueryCommands = commands(statusCommand, blockCommand);
