/** Runs the integration server and manages its API keys. */

import { once } from "node:events";
import { nativeSignerOf } from "@touchmark/client/native";
import { formatSize, parseMoney, SIZE_FORMAT, sizeFromText } from "@touchmark/client/text";
import { DAY, Duration, durationToText, HOUR, MILLISECOND } from "@touchmark/core";
import type { AuditQuery, SpendingLimit } from "@touchmark/integrations";
import type { TaskClient } from "@touchmark/tasks";
import { command, commands } from "../session/command.ts";
import { runService } from "../session/launcher.ts";
import { usageError } from "../terminal/errors.ts";
import { collect, type Flag, parseDuration } from "../terminal/flags.ts";
import { addBankCommands } from "./bank.ts";
import { eraseCommand } from "./erase.ts";
import { addInitCommands } from "./init.ts";
import { databaseCommand, INTEGRATION_FLAGS, type IntegrationFlags, loadIntegrations } from "./settings.ts";
import { addWebhookCommands } from "./webhook.ts";

const serveCommand = command("integrations serve", {
  summary: "Run the integration server until interrupted",
  details:
    "The server provides every task over HTTP, EPCIS, GS1 Digital Link, product passports, NFC tag checks, invoices and webhooks for one organisation. Run `touchmark integrations init` first.",
  examples: ["integrations serve", "integrations serve --config integrations.yaml"],
  flags: [["--check", "Check the configuration and exit"], ...INTEGRATION_FLAGS],
}).onRead(async (cli, flags: IntegrationFlags & { check?: true }) => {
  const { session, client } = cli;
  const { library, plan } = await loadIntegrations(session, flags);
  if (flags.check) return cli.done({ message: "The configuration is valid." });

  const logAt = (level: string) => (message: string) =>
    session.out.log({ level, message }, `${level}  ${message}`);
  const log = { info: logAt("info"), warn: logAt("warn") };

  const { apis, trusted, crypto, spool, timeoutMs } = client.options;
  const { keyFile } = plan.settings;
  const key =
    keyFile === undefined ? client.options.key : nativeSignerOf(await session.keys.readFile(keyFile));
  const options = { apis, trusted, crypto, key, spool, timeoutMs, onWarning: log.warn };

  const starting = library.startServer(plan, options, log);
  session.io.onHangUp?.(() => {
    void starting.then(
      (it) => it.reloadCertificate(),
      () => undefined,
    );
  });
  const server = await starting;

  const { publicUrl, privateUrl } = plan.settings;
  log.info(
    `The integration server is running at ${publicUrl}, and for your own systems at ${privateUrl}. Press Ctrl-C to stop it.`,
  );
  await runService(session, [server.client], async (signal) => {
    if (!signal.aborted) await once(signal, "abort");
    await server.stop();
  });
});

function parseQuota(text: string): number {
  const bytes = sizeFromText(text);
  if (bytes === undefined) throw usageError(`invalid quota ${JSON.stringify(text)}`, `Use ${SIZE_FORMAT}.`);
  return bytes;
}

type LimitFlags = { readonly currency?: string; readonly period?: string };

const PERIOD_MAX = Duration.of(366n * DAY);
const LIMIT_FLAGS: readonly Flag[] = [
  ["--currency <code>", "The currency of the limit, if the network has several"],
  ["--period <duration>", "The period of the limit (default: 30d)"],
];

async function parseLimit(client: TaskClient, amount: string, flags: LimitFlags): Promise<SpendingLimit> {
  const periodMs = Number(parseDuration("--period", flags.period ?? "30d", HOUR, PERIOD_MAX) / MILLISECOND);
  const format = await client.currency(flags.currency);
  return { currency: format.code, amount: parseMoney(amount, format), periodMs };
}

async function limitText(client: TaskClient, { amount, currency, periodMs }: SpendingLimit): Promise<string> {
  return `${await client.money(amount, currency)} per ${durationToText(Duration.of(BigInt(periodMs) * MILLISECOND))}`;
}

type Flags = LimitFlags & {
  readonly limit?: string;
  readonly scope?: readonly string[];
  readonly captureQuota?: string;
};

const createCommand = databaseCommand("integrations key create <name>", {
  summary: "Create an API key and print it once",
  details: "Run it without --scope to see the scopes.",
  examples: ["integrations key create erp --scope webhooks --as mia"],
  flags: [
    ["--scope <scope>", "What the key may do, repeatable", collect],
    ["--limit <amount>", "The most that the key may spend in a period (default: the server's own limit)"],
    ...LIMIT_FLAGS,
    [
      "--capture-quota <size>",
      "The total size of the EPCIS documents that the key may capture (default: 1GiB)",
    ],
  ],
  onAnyReplica: true,
}).onOpen(async ({ cli, keys, library }, name: string, flags: Flags) => {
  const known = library.INTEGRATIONS.flatMap((it) => Object.entries(it.scopes));
  const scopes = flags.scope ?? [];
  const unknown = scopes.find((it) => !known.some(([scope]) => scope === it));
  if (unknown !== undefined || scopes.length === 0) {
    throw usageError(
      unknown === undefined ? "an API key needs a scope" : `unknown scope ${unknown}`,
      ["Pass --scope with one of these:", ...known.map(([it, text]) => `  ${it}: ${text}`)].join("\n"),
    );
  }

  const quota = flags.captureQuota === undefined ? undefined : parseQuota(flags.captureQuota);
  if (flags.limit === undefined && (flags.period ?? flags.currency) !== undefined) {
    throw usageError("--period and --currency need --limit", "Pass --limit with an amount.");
  }
  const limit = flags.limit === undefined ? undefined : await parseLimit(cli.client, flags.limit, flags);

  const secret = await keys.create(name, scopes, { captureQuotaBytes: quota, limit });
  if (cli.session.isJson) return cli.session.out.record({ name, scopes, key: secret });
  cli.session.io.err("Store this API key now. It cannot be shown again.\n");
  cli.session.io.out(`${secret}\n`);
});

const setQuotaCommand = databaseCommand("integrations key set-quota <name> <size>", {
  summary: "Change the total size of the EPCIS documents that an API key may capture",
  examples: ["integrations key set-quota acme 2GiB --as mia"],
  onAnyReplica: true,
}).onOpen(async ({ cli, keys }, name: string, size: string) => {
  const captureQuotaBytes = parseQuota(size);
  await keys.setCaptureQuota(name, captureQuotaBytes);
  const message = `The capture quota of ${name} is now ${formatSize(captureQuotaBytes)}.`;
  cli.done({ message, fields: { name, captureQuotaBytes } });
});

const setLimitCommand = databaseCommand("integrations key set-limit <name> <amount>", {
  summary: "Change the most that an API key may spend in a period",
  examples: ["integrations key set-limit erp 5000 --period 7d --as mia"],
  flags: LIMIT_FLAGS,
  onAnyReplica: true,
}).onOpen(async ({ cli, keys }, name: string, amount: string, flags: LimitFlags) => {
  const limit = await parseLimit(cli.client, amount, flags);
  await keys.setLimit(name, limit);
  cli.done({ message: `${name} may now spend ${await limitText(cli.client, limit)}.`, fields: { name } });
});

const listCommand = databaseCommand("integrations key list", {
  summary: "List the API keys",
  examples: ["integrations key list --as mia"],
  csv: true,
  onAnyReplica: true,
}).onOpen(async ({ cli, db, keys, library }) => {
  const jobs = new library.CaptureJobs(db);
  const rows = (await keys.list()).map(async (it) => ({
    ...it,
    limit: it.limit && (await limitText(cli.client, it.limit)),
    scopes: cli.out.items(it.scopes, " "),
    capturedBytes: jobs.usedBytes(it.name),
  }));
  cli.out.list(
    ["name", "scopes", "limit", "created", "capturedBytes", "captureQuotaBytes"],
    await Promise.all(rows),
    "No API keys. Create one with `touchmark integrations key create`.",
  );
});

const revokeCommand = databaseCommand("integrations key revoke <name>", {
  summary: "Revoke an API key, and end its webhooks and pending approvals",
  examples: ["integrations key revoke erp --as mia"],
  onAnyReplica: true,
}).onOpen(async ({ cli, keys }, name: string) => {
  await keys.revoke(name);
  cli.done({ message: `Revoked the API key ${name}.`, fields: { name } });
});

const auditCommand = databaseCommand("integrations audit", {
  summary: "List the tasks that API keys have requested, newest first",
  examples: ["integrations audit --caller erp --as mia"],
  flags: [
    ["--caller <name>", "Only the requests of this API key"],
    ["--limit <count>", "How many requests to list (default and maximum: 100)"],
    ["--cursor <cursor>", "Only the requests before this one"],
  ],
  csv: true,
  onAnyReplica: true,
}).onOpen(async ({ cli, shared, library }, flags: AuditQuery) => {
  const requests = await library.RequestStore.open(shared);
  const { items, next } = await library.readAuditLog(requests, flags);
  const rows = items.map((it) => ({ ...it, transactions: cli.out.items(it.transactions, " ") }));
  cli.out.list(
    ["cursor", "created", "caller", "task", "status", "transactions", "input"],
    rows,
    "No requests.",
  );
  if (next !== undefined && !cli.session.isJson) {
    cli.session.io.err(`For older requests, add --cursor ${next}.\n`);
  }
});

const readmitCommand = databaseCommand("integrations readmit <account>", {
  summary: "Let a person whose account has ended sign in again, with a new account and limit",
  examples: ["integrations readmit acct1… --as mia"],
  onAnyReplica: true,
}).onOpen(async ({ cli, shared, library }, account: string) => {
  const store = await library.SignOnStore.open(shared);
  const isReadmitted = await store.readmit(account);
  if (!isReadmitted) {
    throw usageError(`nobody signs in as ${account}`, "Use the full id that the refused sign-in shows.");
  }
  cli.done({ message: "The person can sign in again.", fields: { account } });
});

const promoteCommand = databaseCommand("integrations promote", {
  summary: "Make this replica the primary, after the primary's data directory is lost",
  details: "Stop the old primary first. Its webhooks and its EPCIS, bank and sign-up data are not copied.",
  examples: ["integrations promote --as mia"],
  onAnyReplica: true,
}).onOpen(async ({ cli, shared, db, library }) => {
  await library.promote(shared, db);
  cli.done({
    message: "This replica is now the primary. Remove `secondary` from its configuration, and restart it.",
  });
});

export const addIntegrationCommands = commands(
  addInitCommands,
  serveCommand,
  createCommand,
  setQuotaCommand,
  setLimitCommand,
  listCommand,
  revokeCommand,
  auditCommand,
  readmitCommand,
  promoteCommand,
  addWebhookCommands,
  addBankCommands,
  eraseCommand,
);
