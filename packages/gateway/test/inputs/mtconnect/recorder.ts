/** Runs the MTConnect input without the rest of the gateway, and keeps what it commits. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ConfigSection } from "@touchmark/client";
import { onTestFinished, vi } from "vitest";
import { configureMtconnect } from "../../../src/inputs/mtconnect/input.ts";
import type { Input, InputContext, Item } from "../../../src/machine-data/input.ts";

export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-mtconnect-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export function configure(settings: Readonly<Record<string, string>>): Input {
  const section = ConfigSection.parse("gateway.yaml", JSON.stringify(settings), "");
  const input = configureMtconnect(section);
  section.rejectUnknownKeys();
  return input;
}

function describeItem(item: Item): string {
  if (item.kind === "observation") return `${item.name}=${item.value}`;
  if (item.kind === "condition") return `${item.level} ${item.code} ${item.message}`.trim();
  if (item.kind === "gap" || item.kind === "malformed") return `${item.kind}: ${item.reason}`;
  return item.kind === "step-end" ? item.outcome : item.kind;
}

export class Recorder {
  readonly items: Item[] = [];
  private position: string | undefined;
  private readonly input: Input;
  private taken = 0;

  constructor(settings: Readonly<Record<string, string>>) {
    this.input = configure(settings);
  }

  /** The items since the last call, as text. */
  take(): readonly string[] {
    const items = this.items.slice(this.taken);
    this.taken = this.items.length;
    return items.map(describeItem);
  }

  /** Starts from the saved position, as after a restart. */
  async run(signal: AbortSignal = new AbortController().signal): Promise<readonly string[]> {
    const context: InputContext = {
      position: this.position,
      commit: ({ items, position }) => {
        this.items.push(...items);
        this.position = position;
        return Promise.resolve();
      },
      get ledger(): never {
        throw new Error("the input must not use the ledger");
      },
      directory: "",
      log: console,
      signal,
    };
    await this.input.run(context).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
    return this.take();
  }

  async runUntil(isDone: () => boolean): Promise<readonly string[]> {
    const stop = new AbortController();
    const running = this.run(stop.signal);
    await Promise.race([running, vi.waitUntil(isDone, { interval: 5, timeout: 60_000 })]);
    stop.abort();
    return await running;
  }
}
