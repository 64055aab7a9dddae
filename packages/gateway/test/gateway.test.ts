/** The gateway while no node is reachable. */
import { Api, InputError } from "@touchmark/client";
import { newKey, signerOf } from "@touchmark/client/keys";
import { trustPoint } from "@touchmark/client/light";
import { bytesToHex, fromJson, isRejection } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { discardEvents, readBufferStatus, retryEvents } from "../src/buffer-admin.ts";
import type { GatewayConfig } from "../src/config.ts";
import { runGateway } from "../src/gateway.ts";
import type { Input } from "../src/machine-data/input.ts";
import { at, configWith, openIntake } from "./support.ts";

const WAIT = { timeout: 60_000, interval: 10 };

function trustPointOf(chainId: string) {
  const validators = [bytesToHex(signerOf(newKey()).publicKey)];
  const trusted = fromJson(trustPoint, { chainId, epoch: 0, validators });
  if (isRejection(trusted)) throw new Error(`${trusted}`);
  return trusted;
}

function start(base: GatewayConfig, input: Pick<Input, "run" | "isFinite">, chainId = "test") {
  const config = { ...base, inputs: base.inputs.map((it) => ({ ...it, input: { ...it.input, ...input } })) };
  const stop = new AbortController();
  const warnings: string[] = [];
  const done = runGateway({
    config,
    client: {
      apis: [new Api({ url: "http://127.0.0.1:1" })],
      trusted: trustPointOf(chainId),
      key: signerOf(newKey()),
    },
    meterKeys: new Map(),
    logOf: () => ({ info: () => undefined, warn: (it) => warnings.push(it) }),
    untilDone: false,
    signal: stop.signal,
  });
  onTestFinished(() => stop.abort());
  const end = () => {
    stop.abort();
    return done;
  };
  return { done, warnings, stop: end };
}

/** Reports one new fault per batch, without end. */
const FAULTS: Pick<Input, "run" | "isFinite"> = {
  isFinite: false,
  async run({ position = "0", commit }) {
    for (let next = Number(position) + 1; ; next++) {
      const item = {
        kind: "condition",
        time: at(next),
        code: `E${next}`,
        level: "fault",
        message: "",
      } as const;
      await commit({ items: [item], position: `${next}` });
    }
  },
};

test("an input fills the buffer without a node, pauses, and resumes at its position", async () => {
  const config = await configWith("", "4KiB");
  const first = start(config, FAULTS);
  await vi.waitFor(() => expect(first.warnings.join()).toMatch(/reading has paused.*cannot connect/), WAIT);
  expect(readBufferStatus(config.buffer)).toMatchObject({
    pending: 4,
    problems: [expect.stringContaining("cannot connect")],
  });
  await first.stop();

  const second = start(config, FAULTS);
  await vi.waitFor(() => expect(second.warnings.join()).toContain("reading has paused"), WAIT);
  discardEvents(config.buffer, [1, 2, 3, 4]);
  await vi.waitFor(
    () => expect(readBufferStatus(config.buffer).next?.description).toBe("condition E5: fault"),
    WAIT,
  );
  await second.stop();
});

test("a buffer rejects a second gateway, and a gateway for another chain", async () => {
  const config = await configWith("", "1KiB");
  const first = start(config, FAULTS);
  await expect(start(config, FAULTS).done).rejects.toThrow("another gateway is using the buffer");
  await first.stop();
  await expect(start(config, FAULTS, "other").done).rejects.toThrow(
    "belongs to the chain test, not to other",
  );
});

test("a failed input is run again, but a finite input with an invalid source stops the gateway", async () => {
  const positions: (string | undefined)[] = [];
  const { done } = start(await configWith(), {
    isFinite: true,
    async run({ position, commit }) {
      positions.push(position);
      await commit({ items: [], position: "1" });
      throw position === undefined ? new Error("connection reset") : new InputError("no such log", "");
    },
  });
  await expect(done).rejects.toThrow("no such log");
  expect(positions).toEqual([undefined, "1"]);
});

test("a retry or a discard that names an unknown event changes nothing", async () => {
  const { buffer, feed, queue } = await openIntake();
  feed({ kind: "gap", time: at(1), reason: "lost" });
  queue.refuse(1, "refused");
  expect(() => retryEvents(buffer, [1, 2], undefined)).toThrow("no refused event 2");
  expect(() => discardEvents(buffer, [1, 2])).toThrow("event 2");
  expect(readBufferStatus(buffer).refused).toHaveLength(1);
});
