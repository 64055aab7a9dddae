/** Starts the integration server for one organisation. */
import { Api, type ConfigSection, InputError } from "@touchmark/client";
import { boolean, idToText, list, text, toJson, tuple } from "@touchmark/core";
import { TaskClient, type TaskClientOptions } from "@touchmark/tasks";
import { ApiKeys } from "./api-keys.ts";
import { Background } from "./background.ts";
import { Database, lockDirectory } from "./database.ts";
import { followEvents } from "./event-follower.ts";
import { EventLog } from "./event-log.ts";
import { pruneEvents } from "./event-retention.ts";
import { HttpServer } from "./http.ts";
import type { Integration, Logger, ServerContext } from "./integration.ts";
import { requireOwner, requirePrimary } from "./replicas.ts";
import { RUN_ENTRIES_TABLE, sharedRunStore } from "./run-store.ts";
import { readSettings, type ServerSettings, type SettingDefaults } from "./settings.ts";
import { openSharedDatabase } from "./shared-database.ts";
import { requireDelegatedKey, watchExpiry } from "./signing-key.ts";
import { fetchInTurn } from "./turns.ts";

export interface ServerPlan {
  readonly settings: ServerSettings;
  readonly features: readonly ReturnType<Integration["configure"]>[];
}

interface RunningServer {
  readonly client: TaskClient;
  stop(): Promise<void>;
  reloadCertificate(): void;
}

const EVENTS_TASK = "ledger events";
const BACKGROUND_TASKS_MAX = 64;
const health = tuple({
  isHealthy: boolean,
  failing: list(text(1, 64), 0, BACKGROUND_TASKS_MAX),
  isKeyExpiring: boolean,
});

/** Reads and checks the whole configuration. */
export function planServer(
  integrations: readonly Integration[],
  config: ConfigSection,
  defaults: SettingDefaults,
): ServerPlan {
  const settings = readSettings(config, defaults);
  const features = integrations.flatMap((it) => {
    const start = it.configure(config.section(it.name), settings);
    return settings.isSecondary && !it.isReplicated ? [] : [start];
  });
  config.rejectUnknownKeys();
  return { settings, features };
}

/** Ties the database to one chain and one organisation. Returns the cursor at which its event log starts. */
function claimDatabase(db: Database, owner: string, start: string, directory: string): string {
  db.define("CREATE TABLE IF NOT EXISTS server (owner TEXT NOT NULL, start TEXT NOT NULL)");
  db.run("INSERT INTO server SELECT ?, ? WHERE NOT EXISTS (SELECT * FROM server)", [owner, start]);
  const row = db.get("SELECT * FROM server");
  if (row?.["owner"] === owner) return String(row["start"]);
  throw new InputError(
    `${directory} holds the data of ${row?.["owner"]}, not of ${owner}`,
    "Set `data` to another directory, or choose the right key and network.",
  );
}

async function createClients(options: TaskClientOptions, signal: AbortSignal) {
  const { apis, trusted, crypto } = options;
  const key = await new TaskClient(options).signer();
  // If signing in fails, reads must fail too. Anonymous reads would silently skip the organisation's events.
  const signedIn = apis.map(
    ({ url, timeoutMs }) => new Api({ url, timeoutMs, credentials: { signer: key }, fetch: fetchInTurn }),
  );

  const base = { ...options, apis: signedIn, key, signal, preview: false };
  const authority = await requireDelegatedKey(new TaskClient(base));
  const clientWith = (more: Partial<TaskClientOptions>) =>
    new TaskClient({ ...base, for: authority.company, ...more });

  const anonymous = new TaskClient({
    apis: apis.map(({ url, timeoutMs }) => new Api({ url, timeoutMs, fetch: fetchInTurn })),
    trusted,
    crypto,
    signal,
  });
  return { client: clientWith({}), clientWith, anonymous };
}

async function addCore(context: ServerContext, background: Background, head: number): Promise<void> {
  const { shared, db, events, client, settings, organisation } = context;
  const owner = `${idToText("acct", organisation)} on ${client.chainId}`;
  const wanted = settings.history === "all" ? "0.0" : `${head + 1}.0`;
  const start = claimDatabase(db, owner, wanted, settings.dataDirectory);
  await requireOwner(shared, owner);

  if (!settings.isSecondary) {
    await requirePrimary(shared, db);
    const onDisconnect = (cause: unknown) => background.report(EVENTS_TASK, cause);
    context.background(EVENTS_TASK, (signal) =>
      followEvents({ client, log: events, start, signal, onDisconnect }),
    );
  }

  addHealthRoute(context, background);
}

function addHealthRoute(context: ServerContext, background: Background): void {
  const isKeyExpiring = watchExpiry(context);
  context.route({
    method: "GET",
    path: "/health",
    listener: "public",
    access: "anonymous",
    description: {
      summary: "Whether the background tasks work",
      responses: { 200: [health], 503: [health] },
    },
    handle({ reply }) {
      const { failing } = background;
      reply.code(failing.length === 0 ? 200 : 503);
      return toJson(health, { isHealthy: failing.length === 0, failing, isKeyExpiring: isKeyExpiring() });
    },
  });
}

/** `options` must have the server's key. The shared database replaces its `store`. */
export async function startServer(
  { settings, features }: ServerPlan,
  options: TaskClientOptions,
  log: Logger,
): Promise<RunningServer> {
  const background = new Background(log);
  const db = new Database(settings.dataDirectory);
  const cleanups: (() => unknown)[] = [() => db.close()];
  const stop = async () => {
    for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
  };
  try {
    cleanups.push(lockDirectory(settings.dataDirectory).release);
    const shared = await openSharedDatabase(settings);
    cleanups.push(
      () => shared.close(),
      () => background.stop(),
    );
    await shared.define(RUN_ENTRIES_TABLE);
    const keys = await ApiKeys.open(shared);
    const store = sharedRunStore(shared);
    const { client, clientWith, anonymous } = await createClients({ ...options, store }, background.signal);
    const organisation = await client.me();
    const { header } = await client.light.readHead();
    const http = new HttpServer({ settings, keys, log, anonymous, organisation: client });
    cleanups.push(() => http.close());
    const context: ServerContext = {
      settings,
      shared,
      keys,
      db,
      log,
      organisation,
      client,
      clientWith,
      events: new EventLog(db),
      route: (route) => http.add(route),
      routes: http.routes,
      host: (app) => http.host(app),
      pageUrl: (path) => http.pageUrl(path),
      onStop: (release) => void cleanups.unshift(release),
      background: (name, task) => background.start(name, task),
    };
    await addCore(context, background, header.height);
    for (const start of features) await start(context);
    // Pruning starts last, when every feature has registered as a reader of the log.
    const { eventRetentionMs } = settings;
    if (eventRetentionMs !== undefined) {
      background.start("event retention", (signal) => pruneEvents(context.events, eventRetentionMs, signal));
    }
    await http.listen();
    return { client, stop, reloadCertificate: () => http.reloadCertificate() };
  } catch (error) {
    await stop();
    throw error;
  }
}
