/** Runs the integration server and manages its API keys. */

import { once } from "node:events";
import { Journal } from "@touchmark/client/native";
import { formatSize, SIZE_FORMAT, sizeFromText } from "@touchmark/client/text";
import { command, commands } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { collect } from "../terminal/flags.ts";
import { printable } from "../terminal/output.ts";
import { INTEGRATION_FLAGS, type IntegrationFlags, loadIntegrations, withDatabase } from "./settings.ts";
import { addWebhookCommands } from "./webhook.ts";

function logTo({ io, isJson }: Session, level: "info" | "warn"): (message: string) => void {
  return (message) => {
    const time = new Date().toISOString();
    io.out(
      `${isJson ? JSON.stringify({ time, level, message }) : `${time}  ${level}  ${printable(message)}`}\n`,
    );
  };
}

const serveCommand = command("integrations serve", {
  summary: "Run the integration server until interrupted",
  details:
    "The server provides EPCIS, GS1 Digital Link, product passports, NFC tag checks, invoices and webhooks for one organisation. Routes that need an API key read the ledger with your key. Public routes read it anonymously.",
  examples: ["integrations serve --as mia", "integrations serve --config integrations.yaml --as mia"],
  flags: [["--check", "Check the configuration and exit"], ...INTEGRATION_FLAGS],
}).onRead(async (cli, flags: IntegrationFlags & { check?: true }) => {
  const { session, client } = cli;
  const { library, plan } = await loadIntegrations(session, flags);
  if (flags.check) return cli.done({ message: "The configuration is valid." });
  const log = { info: logTo(session, "info"), warn: logTo(session, "warn") };
  const { apis, trusted, crypto, key, spool, timeoutMs } = client.options;
  const store = Journal.unattendedStore(plan.settings.dataDirectory);
  const options = { apis, trusted, crypto, key, spool, timeoutMs, store, onWarning: log.warn };
  const server = await library.startServer(plan, options, log);
  log.info(`The integration server is running at ${plan.settings.publicUrl}. Press Ctrl-C to stop it.`);
  if (!session.io.interrupted.aborted) await once(session.io.interrupted, "abort");
  await server.stop();
});

function parseQuota(text: string): number {
  const bytes = sizeFromText(text);
  if (bytes === undefined) throw usageError(`invalid quota ${JSON.stringify(text)}`, `Use ${SIZE_FORMAT}.`);
  return bytes;
}

type Flags = IntegrationFlags & { readonly scope?: readonly string[]; readonly captureQuota?: string };

const createCommand = command("integrations key create <name>", {
  summary: "Create an API key and print it once",
  details: "Run it without --scope to see the scopes.",
  examples: ["integrations key create erp --scope webhooks --as mia"],
  flags: [
    ["--scope <scope>", "What the key may do, repeatable", collect],
    [
      "--capture-quota <size>",
      "The total size of the EPCIS documents that the key may capture (default: 1GiB)",
    ],
    ...INTEGRATION_FLAGS,
  ],
}).onRead(({ session }, name: string, flags: Flags) =>
  withDatabase(session, flags, (db, { library }) => {
    const known = new Map(library.INTEGRATIONS.flatMap((it) => Object.entries(it.scopes)));
    const scopes = flags.scope ?? [];
    const unknown = scopes.find((it) => !known.has(it));
    if (unknown !== undefined || scopes.length === 0)
      throw usageError(
        unknown === undefined ? "an API key needs a scope" : `unknown scope ${unknown}`,
        ["Pass --scope with one of these:", ...[...known].map(([it, text]) => `  ${it}: ${text}`)].join("\n"),
      );
    const quota = flags.captureQuota === undefined ? undefined : parseQuota(flags.captureQuota);
    const secret = new library.ApiKeys(db).create(name, scopes, quota);
    if (session.isJson) return session.out.record({ name, scopes, key: secret });
    session.io.err("Store this API key now. It cannot be shown again.\n");
    session.io.out(`${secret}\n`);
  }),
);

const setQuotaCommand = command("integrations key set-quota <name> <size>", {
  summary: "Change the total size of the EPCIS documents that an API key may capture",
  examples: ["integrations key set-quota acme 2GiB --as mia"],
  flags: INTEGRATION_FLAGS,
}).onRead((cli, name: string, size: string, flags: IntegrationFlags) =>
  withDatabase(cli.session, flags, (db, { library }) => {
    const captureQuotaBytes = parseQuota(size);
    new library.ApiKeys(db).setCaptureQuota(name, captureQuotaBytes);
    const message = `The capture quota of ${name} is now ${formatSize(captureQuotaBytes)}.`;
    cli.done({ message, fields: { name, captureQuotaBytes } });
  }),
);

const listCommand = command("integrations key list", {
  summary: "List the API keys",
  examples: ["integrations key list --as mia"],
  flags: INTEGRATION_FLAGS,
  csv: true,
}).onRead(({ session, out }, flags: IntegrationFlags) =>
  withDatabase(session, flags, (db, { library }) => {
    const jobs = new library.CaptureJobs(db);
    const rows = new library.ApiKeys(db)
      .list()
      .map((it) => ({ ...it, scopes: it.scopes.join(" "), capturedBytes: jobs.usedBytes(it.name) }));
    out.list(
      ["name", "scopes", "created", "capturedBytes", "captureQuotaBytes"],
      rows,
      "No API keys. Create one with `touchmark integrations key create`.",
    );
  }),
);

const revokeCommand = command("integrations key revoke <name>", {
  summary: "Revoke an API key and stop its webhooks",
  examples: ["integrations key revoke erp --as mia"],
  flags: INTEGRATION_FLAGS,
}).onRead((cli, name: string, flags: IntegrationFlags) =>
  withDatabase(cli.session, flags, (db, { library }) => {
    new library.ApiKeys(db).revoke(name);
    cli.done({ message: `Revoked the API key ${name}.`, fields: { name } });
  }),
);

export const addIntegrationCommands = commands(
  serveCommand,
  createCommand,
  setQuotaCommand,
  listCommand,
  revokeCommand,
  addWebhookCommands,
);
