/** A real Mosquitto broker, with an open listener and one that needs TLS, a client certificate and a password. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { connectAsync, type MqttClient } from "mqtt";
import { claimPorts } from "../../../support/ports.ts";
import { eventually } from "./command.ts";

const MOSQUITTO = process.env["MOSQUITTO"] ?? "/usr/sbin/mosquitto";
export const BROKER_USER = { username: "gateway", password: "correct horse" } as const;

export class Mosquitto {
  readonly port: number;
  readonly tlsPort: number;
  /** The broker's self-signed certificate, for `localhost`. Clients present it too. */
  readonly certificate: string;
  readonly key: string;
  private readonly config: string;
  private running: { readonly process: ChildProcess; readonly publisher: MqttClient } | undefined;

  private constructor(directory: string, port: number) {
    this.port = port;
    this.tlsPort = port + 1;
    this.certificate = join(directory, "cert.pem");
    this.config = join(directory, "mosquitto.conf");
    this.key = join(directory, "key.pem");
    const passwords = join(directory, "passwords");
    const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost".split(
      " ",
    );
    const files = ["-keyout", this.key, "-out", this.certificate];
    execFileSync("openssl", [...request, "-addext", "subjectAltName=DNS:localhost", ...files], {
      stdio: "pipe",
    });
    execFileSync("mosquitto_passwd", ["-b", "-c", passwords, BROKER_USER.username, BROKER_USER.password]);
    writeFileSync(
      this.config,
      `user ${userInfo().username}
per_listener_settings true
max_queued_messages 0
listener ${this.port} 127.0.0.1
allow_anonymous true
listener ${this.tlsPort} 127.0.0.1
password_file ${passwords}
certfile ${this.certificate}
keyfile ${this.key}
cafile ${this.certificate}
require_certificate true
`,
    );
  }

  static async start(directory: string): Promise<Mosquitto> {
    if (!existsSync(MOSQUITTO))
      throw new Error(`${MOSQUITTO} does not exist. Install Mosquitto, or set MOSQUITTO to its path.`);
    mkdirSync(directory, { recursive: true });
    // The first port of a range holds its reservation.
    const broker = new Mosquitto(directory, (await claimPorts()) + 1);
    await broker.restart();
    return broker;
  }

  /** The broker has no persistence, so it loses all sessions. */
  async restart(): Promise<void> {
    await this.stop();
    const child = spawn(MOSQUITTO, ["-c", this.config], { stdio: "ignore" });
    const url = `mqtt://127.0.0.1:${this.port}`;
    this.running = {
      process: child,
      publisher: await eventually(() => connectAsync(url, { reconnectPeriod: 0 }, false)),
    };
  }

  /** Resolves once the broker has the message. */
  async publish(topic: string, payload: string | Buffer | object): Promise<void> {
    const bytes = typeof payload === "string" || Buffer.isBuffer(payload) ? payload : JSON.stringify(payload);
    await this.running?.publisher.publishAsync(topic, bytes, { qos: 1 });
  }

  async stop(): Promise<void> {
    const { running } = this;
    this.running = undefined;
    await running?.publisher.endAsync(true);
    if (running?.process.kill() === true) await once(running.process, "close");
  }
}
