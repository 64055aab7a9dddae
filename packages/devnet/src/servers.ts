/** The integration servers of the registrar, the issuer and the demo's maker. They run in the devnet's process. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ConfigSection } from "@touchmark/client";
import { writeDurably } from "@touchmark/client/native";
import { Amount, Duration, MINUTE } from "@touchmark/core";
import type { ServerPlan } from "@touchmark/integrations";
import { sessionOperations } from "@touchmark/state";
import { serverOf } from "@touchmark/tasks/internal";
import {
  appointServer,
  createSession,
  findServer,
  requestAppointment,
  sessionOfKey,
  setServer,
} from "@touchmark/tasks/internal/identity";
import type { Actors } from "./actors.ts";
import { CURRENCY, servicePort, webUrl } from "./devnet-home.ts";
import { MAIL_HOST, startMail } from "./mail.ts";

/** The session with which the registrar's server admits customers. */
const ADMISSION_KEY = "registrar-server";
const BANK_KEY = "bank-server";
/** Every request comes from the same address. */
const CODES_PER_HOUR = 1_000;

const MAKER = "mia";
const MAKER_KEY = "mia-erp";
const MAKER_LIMIT = Amount.of(500_000);
/** The receiver of examples/erp-tryton. */
const WEBHOOK_ORIGIN = "http://127.0.0.1:8000";

export interface MakerServer {
  readonly url: string;
  readonly apiKey: string;
}

interface ServerOptions {
  /** Names the data directory and the log. */
  readonly name: string;
  /** Selects the two ports. */
  readonly service: "registrar" | "issuer" | "maker";
  /** The features' sections of the configuration file. */
  readonly sections: object;
  /** The name of the key that the server signs with. The default is `name`. */
  readonly key?: string;
}

async function createApiKey(settings: ServerPlan["settings"]): Promise<string> {
  const { ApiKeys, openSharedDatabase } = await import("@touchmark/integrations");
  await using shared = await openSharedDatabase(settings);
  const apiKeys = await ApiKeys.open(shared);
  // A name is never reused, and the file of an earlier key may have been deleted.
  return await apiKeys.create(`demo-${Date.now()}`, ["tasks:read", "tasks:write", "webhooks"]);
}

/**
 * `start` runs the registrar's and the issuer's servers, with their mail server and test bank. The maker's
 * server starts on demand. `stop` closes everything in reverse order.
 */
export class DevnetServers {
  private readonly actors: Actors;
  private readonly cleanups: (() => unknown)[] = [];
  private starting: Promise<void> | undefined;

  constructor(actors: Actors) {
    this.actors = actors;
  }

  /** Starts the servers, unless they have been started already. */
  start(): Promise<void> {
    this.starting ??= this.startRegistrar().then(() => this.startIssuer());
    return this.starting;
  }

  async stop(): Promise<void> {
    await this.starting?.catch(() => undefined);
    for (const cleanup of this.cleanups.splice(0).toReversed()) await cleanup();
    this.starting = undefined;
  }

  /** Its configuration is in no file. To manage it, pass `--as mia-erp` to `touchmark integrations`. */
  async startMaker(): Promise<MakerServer> {
    const { actors } = this;
    const client = await actors.as(MAKER);
    const { publicKey } = await actors.signer(MAKER_KEY);
    if ((await findServer(client, publicKey)) === undefined) actors.deleteKey(MAKER_KEY);
    const request = await requestAppointment(client, await actors.signer(MAKER_KEY), actors.account(MAKER));
    const { endorsement } = await appointServer(client, { request, limit: MAKER_LIMIT, currency: CURRENCY });
    const sections = { endorsement, webhooks: { "allowed-origins": [WEBHOOK_ORIGIN] } };
    const settings = await this.serve({ name: MAKER_KEY, service: "maker", sections });
    const file = join(actors.devnet.directory, "api-key");
    if (!existsSync(file)) writeDurably(file, await createApiKey(settings));
    return { url: settings.privateUrl, apiKey: readFileSync(file, "utf8") };
  }

  private async startRegistrar(): Promise<void> {
    const { devnet } = this.actors;
    this.cleanups.push(await startMail(devnet));
    await this.renewSession("registrar", ADMISSION_KEY, ["participant.admit"]);
    const registrar = {
      "smtp-host": MAIL_HOST,
      "smtp-port": servicePort(devnet, "smtp"),
      from: "Touchmark devnet <registrar@devnet.test>",
      "app-origins": Array.from({ length: devnet.validators }, (_, index) => webUrl(devnet, index)),
      "codes-per-client-per-hour": CODES_PER_HOUR,
    };
    await this.publish({
      name: "registrar",
      service: "registrar",
      sections: { registrar },
      key: ADMISSION_KEY,
    });
  }

  /** A key can have only one session, so a session that ends soon is replaced together with its key. */
  private async renewSession(grantor: string, key: string, operations: readonly string[]): Promise<void> {
    const { actors } = this;
    const client = await actors.as(grantor);
    const validFor = await client.parameter("sessionMax");
    const current = await actors.signer(key);
    const session = await sessionOfKey(client, current.publicKey);
    if (session?.status === "active" && session.record.until - client.now() > validFor / 2n) return;
    actors.deleteKey(key);
    const signer = await actors.signer(key);
    const scope = { operations, validFor: Duration.of(validFor - MINUTE) };
    await createSession(client, { ...scope, mayRead: true, signer });
  }

  private async startIssuer(): Promise<void> {
    const { TestBank } = await import("./test-bank.ts");
    const { serveTestBank } = await import("./test-bank-http.ts");
    const bank = new TestBank(this.actors);
    this.cleanups.push(() => bank.stop());
    this.cleanups.push(await serveTestBank(bank, servicePort(this.actors.devnet, "testBank")));
    await this.renewSession("bank", BANK_KEY, sessionOperations("bank"));
    await this.publish({
      name: "bank",
      service: "issuer",
      sections: { bank: bank.issuerSettings() },
      key: BANK_KEY,
    });
  }

  /** Starts the server of the participant `name`, and lists its address on the ledger. */
  private async publish(options: ServerOptions): Promise<void> {
    const { publicUrl: url } = await this.serve(options);
    const client = await this.actors.as(options.name);
    if ((await serverOf(client, await client.me())) !== url) await setServer(client, { url });
  }

  /** The data directory is the default of `touchmark integrations --as NAME`, so those commands work on it. */
  private async serve({
    name,
    service,
    sections,
    key = name,
  }: ServerOptions): Promise<ServerPlan["settings"]> {
    // Imported only now, so that other commands start quickly.
    const { INTEGRATIONS, planServer, startServer } = await import("@touchmark/integrations");
    const { actors } = this;
    const { directory } = actors.devnet;

    const ports = {
      port: servicePort(actors.devnet, service),
      "private-port": servicePort(actors.devnet, `${service}Private`),
    };
    const config = ConfigSection.parse(
      `${name}.yaml`,
      JSON.stringify({ ...ports, history: "none", ...sections }),
      "",
    );
    const dataDirectory = join(directory, "integrations", name);
    const plan = planServer(INTEGRATIONS, config, { nodeUrl: webUrl(actors.devnet, 0), dataDirectory });

    const logAt = (level: string) => (message: string) =>
      appendFileSync(join(directory, "logs", `${name}-server.log`), `${level}  ${message}\n`);
    const log = { info: logAt("info"), warn: logAt("warn") };

    const { options } = await actors.as(key);
    const server = await startServer(plan, { ...options, onWarning: log.warn }, log);
    this.cleanups.push(() => server.stop());
    return plan.settings;
  }
}
