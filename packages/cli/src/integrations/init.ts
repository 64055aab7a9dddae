/** Creates the integration server's key and configuration. */

import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { newKey } from "@touchmark/client/keys";
import { nativeSignerOf, writeDurably } from "@touchmark/client/native";
import { bytesToHex, type Id, idToText } from "@touchmark/core";
import { performTask } from "@touchmark/tasks";
import { appointServer, requestAppointment } from "@touchmark/tasks/internal/identity";
import { printKeyRequest } from "../domains/identity/key-request-output.ts";
import { command, commands } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { type NewKeyFlags, PLAIN_KEYS_FLAG } from "../session/new-keys.ts";
import { taskCommand } from "../session/task-command.ts";
import { DEFAULT_CONFIG, defaultDataDirectory, parseConfig } from "./settings.ts";

interface InitFlags extends NewKeyFlags {
  readonly config?: string;
  readonly port?: string;
}

const FLAGS = [
  ["--config <file>", `The configuration file to create or update (default: ${DEFAULT_CONFIG})`],
  ["--port <port>", "The public port. The private port is the next one (default: 7800)"],
  PLAIN_KEYS_FLAG,
] as const;

/** Sets top-level keys, and keeps the other lines with their comments. */
function withSettings(text: string, settings: Readonly<Record<string, string | undefined>>): string {
  let result = text;
  for (const [key, value] of Object.entries(settings)) {
    if (value === undefined) continue;
    const line = `${key}: ${/^[\w/.-]+$/.test(value) ? value : JSON.stringify(value)}`;
    const old = new RegExp(`^${key}:.*`, "m");
    result = old.test(result) ? result.replace(old, () => line) : `${result.trimEnd()}\n${line}\n`;
  }
  return result.trimStart();
}

/**
 * Signs the server's request for an appointment, and returns it with a function that saves the configuration. It
 * reuses the key of an earlier run, so that repeating the command renews the same appointment.
 */
async function prepare({ session, client }: Invocation, company: Id<"acct">, name: string, flags: InitFlags) {
  const { readSettings } = await import("@touchmark/integrations");
  const { config: file = DEFAULT_CONFIG, port } = flags;
  const text = withSettings(existsSync(file) ? readFileSync(file, "utf8") : "", { port });
  const defaults = { nodeUrl: session.firstApi.url, dataDirectory: defaultDataDirectory(session, name) };
  const config = parseConfig(file, text);
  const settings = readSettings(config, defaults);

  // The key is outside the data directory, so that backups of the data do not contain it.
  const keyFile = settings.keyFile ?? `${resolve(settings.dataDirectory)}.key`;
  if (!existsSync(keyFile)) {
    await session.keys.writeFile(keyFile, newKey(), { isPlain: flags.insecurePlainKeys === true });
  }
  const signer = nativeSignerOf(await session.keys.readFile(keyFile));
  const request = await requestAppointment(client, signer, company);

  const paths = Object.entries({ data: settings.dataDirectory, "key-file": keyFile });
  const added = Object.fromEntries(paths.filter(([key]) => !config.has(key)));
  const save = (endorsement?: string) => writeDurably(file, withSettings(text, { ...added, endorsement }));
  return { request, file, save };
}

const initCommand = taskCommand(
  {
    ...appointServer,
    name: "integrations.init",
    summary: "Create the server's key, appoint it for your company, and write its configuration",
    examples: ["--limit 1000 --as mia", "--may-grant buyer --people 200 --cap 5000 --as mia"],
  },
  {
    note: "If the company's key is on another computer, use `touchmark integrations request`.",
    omit: ["request"],
    flags: FLAGS,
    async run(cli, entries, flags: InitFlags) {
      const { session, client } = cli;
      const name = session.keyName(session.options.as);
      const { request, file, save } = await prepare(cli, await client.me(), name, flags);
      const { result, report } = await performTask(client, appointServer, entries, { request });
      save(result.endorsement);
      const { endorsement: _, ...fields } = session.isJson ? report.fields : report.details;
      const config = flags.config === undefined ? "" : ` --config ${file}`;
      const next = ["key create erp --scope tasks:read --scope tasks:write", "serve"];
      cli.done({
        message: `Appointed the server, and wrote ${file}.`,
        fields,
        next: next.map((it) => `integrations ${it}${config}`),
      });
    },
  },
);

const requestCommand = command("integrations request <company>", {
  summary: "Create the server's key and configuration, and print a request for the company's key",
  examples: ["integrations request mia > server.json"],
  argument: "The company's name or id",
  flags: FLAGS,
}).onRead(async (cli, name: string, flags: InitFlags) => {
  const company = await cli.participant(name);
  const { request, file, save } = await prepare(cli, company, idToText("acct", company), flags);
  save();
  printKeyRequest(
    cli,
    request,
    `Wrote ${file}. The server's key is ${bytesToHex(request.key)}.`,
    "On the computer that has the company's key, run `touchmark participant staff appoint-server FILE`.",
  );
});

export const addInitCommands = commands(initCommand, requestCommand);
