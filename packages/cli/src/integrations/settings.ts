/** The configuration and the database that the `integrations` commands share. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { ConfigSection } from "@touchmark/client";
import type * as Integrations from "@touchmark/integrations";
import { type CommandDeclaration, command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import type { Session } from "../session/session.ts";
import { readText } from "../terminal/files.ts";
import type { Flag } from "../terminal/flags.ts";

export interface IntegrationFlags {
  readonly config?: string;
  readonly as?: string;
}

interface LoadedIntegrations {
  readonly library: typeof Integrations;
  readonly config: ConfigSection;
  readonly plan: Integrations.ServerPlan;
}

export const DEFAULT_CONFIG = "integrations.yaml";
const ADVICE = "See docs/guide/integrations/README.md for the settings.";

export const INTEGRATION_FLAGS: readonly Flag[] = [
  ["--config <file>", `Configuration file (default: ${DEFAULT_CONFIG}, if it exists)`],
  ["--as <key>", "The server's key, unless the configuration has key-file (env: TOUCHMARK_AS)"],
];

export function parseConfig(file: string, text: string): ConfigSection {
  return ConfigSection.parse(file, text, ADVICE);
}

export function defaultDataDirectory(session: Session, name: string): string {
  return join(session.journalHome, "integrations", name);
}

async function dataDirectoryOfKey(session: Session, name: string): Promise<string> {
  // Fails for an unknown key, before its name becomes part of a path.
  await session.publicKey(name);
  return defaultDataDirectory(session, name);
}

/** Imports the server only now, so that other commands start quickly. */
export async function loadIntegrations(
  session: Session,
  flags: IntegrationFlags,
): Promise<LoadedIntegrations> {
  const library = await import("@touchmark/integrations");
  const file = flags.config ?? DEFAULT_CONFIG;
  const text = flags.config === undefined && !existsSync(file) ? "" : await readText(session.io, file);
  const config = parseConfig(file, text);
  const dataDirectory = config.has("key-file")
    ? (config.path("data") ?? config.missing("data"))
    : await dataDirectoryOfKey(session, session.keyName(flags.as));
  const defaults = { nodeUrl: session.firstApi.url, dataDirectory };
  return { library, config, plan: library.planServer(library.INTEGRATIONS, config, defaults) };
}

/** What a command that opens the server's database receives. */
interface DatabaseContext extends LoadedIntegrations {
  readonly cli: Invocation;
  readonly db: Integrations.Database;
  readonly shared: Integrations.SharedDatabase;
  readonly keys: Integrations.ApiKeys;
}

interface DatabaseCommand extends CommandDeclaration {
  /** The command does not need the primary replica's data directory. */
  readonly onAnyReplica?: true;
}

/** Declares a command that opens the server's databases, whether or not the server is running. */
export function databaseCommand(
  usage: string,
  { flags = [], onAnyReplica, ...declaration }: DatabaseCommand,
) {
  const declared = command(usage, { ...declaration, flags: [...flags, ...INTEGRATION_FLAGS] });
  return {
    onOpen: <Args extends unknown[]>(handler: (context: DatabaseContext, ...args: Args) => unknown) =>
      declared.onRead(async (cli, ...args: Args) => {
        const loaded = await loadIntegrations(cli.session, cli.session.options);
        const { library, plan, config } = loaded;
        if (plan.settings.isSecondary && !onAnyReplica) {
          config.fail("secondary", "this command needs the primary replica's data", "Run it on the primary.");
        }
        await using shared = await library.openSharedDatabase(plan.settings);
        using db = new library.Database(plan.settings.dataDirectory);
        if (!onAnyReplica) await library.requirePrimary(shared, db);
        await handler({ ...loaded, cli, db, shared, keys: await library.ApiKeys.open(shared) }, ...args);
      }),
  };
}
