import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { idToText, Nanos, SECOND, toId } from "@touchmark/core";
import { onTestFinished } from "vitest";
import { Database } from "../src/buffer/database.ts";
import { Queue } from "../src/buffer/queue.ts";
import { type GatewayConfig, readGatewayConfig } from "../src/config.ts";
import { Intake } from "../src/intake.ts";
import type { Item, Observation, Value } from "../src/machine-data/input.ts";

export const UNIT = idToText("unit", toId("unit", new Uint8Array(20).fill(7)));

export function at(seconds: number): Nanos {
  return Nanos.of(BigInt(seconds) * SECOND);
}

export function observed(seconds: number, name: string, value: Value): Observation {
  return { kind: "observation", time: at(seconds), name, value };
}

/** A configuration with one MQTT input that has these further keys, and a buffer that ends with the test. */
export function configWith(keys = "", bufferSize = "1GiB"): Promise<GatewayConfig> {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-gateway-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const text = `buffer: { directory: ${directory}, max-size: ${bufferSize} }
inputs:
  - type: mqtt
    url: mqtt://broker
    client-id: mill
    topics: [{ topic: mill/# }]
${keys.replaceAll(/^/gm, "    ")}`;
  return readGatewayConfig("gateway.yaml", text);
}

/** The rules of one input, on a real buffer. */
export async function openIntake(keys = "", bufferSize?: string, isLog = false) {
  const { buffer, inputs } = await configWith(keys, bufferSize);
  const [input] = inputs;
  if (input === undefined) throw new Error("expected an input");
  const database = Database.open(buffer.directory);
  onTestFinished(() => database.close());
  const warnings: string[] = [];
  const intake = new Intake(
    database,
    buffer,
    { ...input, input: { ...input.input, isFinite: isLog } },
    {
      info: () => undefined,
      warn: (it) => warnings.push(it),
    },
  );
  const queue = new Queue(database);
  return {
    buffer,
    database,
    intake,
    queue,
    warnings,
    /** One batch per item, so that all state passes through the buffer. */
    feed(...items: readonly Item[]) {
      for (const item of items) intake.commit({ items: [item] });
    },
    /** The pending events except job starts, with times in seconds. */
    events: () =>
      queue
        .list("pending", -1)
        .filter((it) => it.body.kind !== "jobStart")
        .map(({ id, from, to, body }) => ({
          ...body,
          period: [Number(from / SECOND), Number(to / SECOND)],
          lines: new TextDecoder()
            .decode(queue.telemetry(id))
            .split("\n")
            .slice(0, -1)
            .map((it) => JSON.parse(it)),
        })),
  };
}
