/** A factory whose machine publishes to a real Mosquitto. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { scratchDirectory } from "../../../support/devnet.ts";
import type { Ending } from "./command.ts";
import { Factory } from "./gateway.ts";
import { Mosquitto } from "./mosquitto.ts";
import { TcpProxy } from "./tcp-proxy.ts";

const SEED = Number(process.env["SEED"] ?? 1);

export class MqttFactory {
  readonly factory: Factory;
  readonly broker: Mosquitto;
  private readonly brokerLink: TcpProxy;

  private constructor(factory: Factory, broker: Mosquitto, brokerLink: TcpProxy) {
    this.factory = factory;
    this.broker = broker;
    this.brokerLink = brokerLink;
  }

  static async start(): Promise<MqttFactory> {
    const broker = await Mosquitto.start(join(scratchDirectory(), "broker"));
    const factory = await Factory.start();
    await factory.publish("Bracket", "--policy open --step mill");
    return new MqttFactory(factory, broker, await TcpProxy.start(broker.port));
  }

  async stop(): Promise<void> {
    await this.factory.stop();
    await this.broker.stop();
    await this.brokerLink.stop();
  }

  /** Each name has its own buffer, session and topics. */
  configure(name: string, keys = "", url = `mqtt://127.0.0.1:${this.brokerLink.port}`): string {
    return this.factory.write(
      `${name}/gateway.yaml`,
      `inputs:
  - type: mqtt
    url: ${url}
    client-id: ${name}
    topics:
      - topic: ${name}/json
      - { topic: ${name}/text/+, format: text }
${keys.replaceAll(/^/gm, "    ")}`,
    );
  }

  /** Publishes steps between outages and restarts. The first gateway gets kill -9, and the others `ending`. */
  async expectNoLoss(stepCount: number, ending: Ending): Promise<void> {
    const { factory, broker, brokerLink } = this;
    const [job, samplesPerStep] = [await factory.openJob("Bracket"), 30];
    const config = this.configure("chaos");
    let gateway = factory.startGateway(config, "kill");
    await gateway.logged("subscribed to");
    // Plain messages have no timestamp, so only the session can tell a redelivery from a new message.
    const messages = Array.from({ length: stepCount }, (_, step) => [
      ["state", "running"],
      ...Array.from({ length: samplesPerStep }, (__, at) => ["count", `${step * samplesPerStep + at}`]),
      ["state", "idle"],
    ]).flat();
    let seed = SEED;
    const random = (max: number) => {
      seed = (seed * 48_271) % 2_147_483_647;
      return seed % max;
    };
    for (let round = 0; messages.length > 0; round++) {
      const published = Promise.all(
        messages
          .splice(0, 20 + random(30))
          .map(([topic, value]) => broker.publish(`chaos/text/${topic}`, `${value}`)),
      );
      await sleep(random(2) === 0 ? random(40) : random(900));
      if (round % 3 === 2) brokerLink.cut();
      else await gateway.stop();
      await published;
      brokerLink.restore();
      if (round % 6 === 0) factory.network.cut();
      if (round % 6 === 2) factory.network.restore();
      if (round % 3 !== 2) gateway = factory.startGateway(config, ending);
      await gateway.logged("subscribed to");
    }
    factory.network.restore();
    await factory.waitForStatus(config, { recorded: stepCount, pending: 0, refused: [], malformed: [] });
    await gateway.stop();

    const steps = await factory.stepsOf(job);
    const counts: unknown[] = [];
    for (const { telemetryRoot } of steps)
      for (const it of await factory.telemetry(telemetryRoot))
        if (it["name"] === "count") counts.push(Number(it["value"]));
    expect(steps, `SEED=${SEED}`).toHaveLength(stepCount);
    expect(counts, `SEED=${SEED}`).toEqual([...new Array(stepCount * samplesPerStep).keys()]);
    const digests = (await factory.events("file.registered")).flatMap((it) => it.plainDigest ?? []);
    expect(new Set(digests).size).toBe(digests.length);
    await factory.run(`production job cancel ${job} --as mia`);
  }
}
