/** The registrar's and the issuer's integration servers. They run in the devnet's process. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { ConfigSection } from "@touchmark/client";
import { Duration, MINUTE } from "@touchmark/core";
import { serverOf } from "@touchmark/tasks";
import { createSession, sessionOfKey, setServer } from "@touchmark/tasks/identity";
import type { Actors } from "./actors.ts";
import { servicePort, webUrl } from "./devnet-home.ts";
import { MAIL_HOST, startMail } from "./mail.ts";

/** The session with which the registrar's server admits customers. */
const ADMISSION_KEY = "registrar-server";
/** Every request comes from the same address. */
const CODES_PER_HOUR = 1_000;

interface ServerOptions {
  /** The participant that runs the server. */
  readonly owner: string;
  readonly port: number;
  /** The features' sections of the configuration file. */
  readonly sections: object;
  /** The name of the key that the server signs with. The default is the owner's. */
  readonly key?: string;
}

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

  private async startRegistrar(): Promise<void> {
    const port = servicePort(this.actors.devnet, "registrar");
    const { devnet } = this.actors;
    this.cleanups.push(await startMail(devnet));
    await this.renewAdmissionKey();
    const registrar = {
      "smtp-host": MAIL_HOST,
      "smtp-port": servicePort(devnet, "smtp"),
      from: "Touchmark devnet <registrar@devnet.test>",
      "app-origins": Array.from({ length: devnet.validators }, (_, index) => webUrl(devnet, index)),
      "codes-per-client-per-hour": CODES_PER_HOUR,
    };
    await this.serve({ owner: "registrar", port, sections: { registrar }, key: ADMISSION_KEY });
  }

  /** A key can have only one session, so a session that ends soon is replaced together with its key. */
  private async renewAdmissionKey(): Promise<void> {
    const { actors } = this;
    const client = await actors.as("registrar");
    const validFor = await client.parameter("sessionMax");
    const session = await sessionOfKey(client, (await actors.signer(ADMISSION_KEY)).publicKey);
    if (session?.status === "active" && session.record.until - client.now() > validFor / 2n) return;
    actors.deleteKey(ADMISSION_KEY);
    const signer = await actors.signer(ADMISSION_KEY);
    const scope = { operations: ["participant.admit"], validFor: Duration.of(validFor - MINUTE) };
    await createSession(client, { ...scope, mayRead: true, signer });
  }

  private async startIssuer(): Promise<void> {
    const port = servicePort(this.actors.devnet, "issuer");
    const { TestBank } = await import("./test-bank.ts");
    const { serveTestBank } = await import("./test-bank-http.ts");
    const bank = new TestBank(this.actors);
    this.cleanups.push(() => bank.stop());
    this.cleanups.push(await serveTestBank(bank, servicePort(this.actors.devnet, "testBank")));
    await this.serve({ owner: "bank", port, sections: { bank: bank.issuerSettings() } });
  }

  /** The data directory is the default of `touchmark integrations --as OWNER`, so those commands work on it. */
  private async serve({ owner, port, sections, key = owner }: ServerOptions): Promise<void> {
    // Imported only now, so that other commands start quickly.
    const { INTEGRATIONS, planServer, startServer } = await import("@touchmark/integrations");
    const { actors } = this;
    const { directory } = actors.devnet;
    const config = ConfigSection.parse(
      `${owner}.yaml`,
      JSON.stringify({ port, history: "none", ...sections }),
      "",
    );
    const dataDirectory = join(directory, "integrations", owner);
    const plan = planServer(INTEGRATIONS, config, { nodeUrl: webUrl(actors.devnet, 0), dataDirectory });
    const logAt = (level: string) => (message: string) =>
      appendFileSync(join(directory, "logs", `${owner}-server.log`), `${level}  ${message}\n`);
    const log = { info: logAt("info"), warn: logAt("warn") };
    const { options } = await actors.as(key);
    const server = await startServer(plan, { ...options, onWarning: log.warn }, log);
    this.cleanups.push(() => server.stop());
    const [client, url] = [await actors.as(owner), plan.settings.publicUrl];
    if ((await serverOf(client, actors.account(owner))) !== url) await setServer(client, { url });
  }
}
