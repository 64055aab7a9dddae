/** OctoPrint, the ledger and the gateway's buffer in memory. The gateway can be made to crash at any call. */
import { InputError } from "@touchmark/client";
import { Amount, DAY, Nanos, portableHasher, toId } from "@touchmark/core";
import { vi } from "vitest";
import type { Printer, StoredFile, TemperatureSample } from "../../src/inputs/octoprint/api.ts";
import { CONFIRMATION_FILE } from "../../src/inputs/octoprint/bed-confirmation.ts";
import type { JobSource } from "../../src/inputs/octoprint/job-source.ts";
import { PrintController, type PrintOptions } from "../../src/inputs/octoprint/print-controller.ts";
import type { Batch, Item, MachineJob } from "../../src/machine-data/input.ts";
import { now } from "../../src/machine-data/time.ts";

const POLL_MS = 2_000;
const DIGEST = portableHasher.sha256(new Uint8Array());

function idBytes(number: number): Uint8Array {
  return new Uint8Array(20).fill(number);
}

export function jobOf(number: number, quantity: number, status: MachineJob["status"] = "OPEN"): MachineJob {
  const unset = { order: undefined, kit: undefined, licence: undefined, royaltyHold: undefined };
  const counts = { priceSeq: 0, made: 0, scrapped: 0, seq: 0, passed: 0, failed: 0 };
  return {
    ...unset,
    ...counts,
    id: toId("job", idBytes(number)),
    maker: toId("acct", idBytes(0)),
    version: toId("vers", idBytes(0)),
    machine: toId("mach", idBytes(0)),
    type: "stock",
    openedAt: Nanos.of(0n),
    region: undefined,
    currency: "EUR",
    table: [],
    fee: Amount.of(0),
    lots: [],
    stepsDone: [],
    tested: [],
    settingsDigest: DIGEST,
    head: DIGEST,
    dueBy: Nanos.of(now() + DAY),
    quantity,
    status,
  };
}

export class FakePrintShop {
  jobs: readonly MachineJob[];
  readonly files = new Map<string, StoredFile>();
  readonly items: Item[] = [];
  temperatures: TemperatureSample[] = [];
  /** The prints of job files that the printer has started, and how many of them on an occupied bed. */
  prints = 0;
  collisions = 0;
  fetches = 0;
  /** The file of the job with this number does not match its digest. */
  corruptJob: number | undefined;
  /** Each call has two crash points: before and after it takes effect. */
  crashPoints = 0;
  crashAt: number | undefined;
  selected: string | undefined;
  isPrinting = false;
  private hasProgress = false;
  private isBedOccupied = false;
  private process = new AbortController();
  private position: string | undefined;
  private controller: PrintController | undefined;
  private readonly options: PrintOptions;

  constructor(jobs: readonly MachineJob[], options: Partial<PrintOptions> = {}) {
    this.jobs = jobs;
    this.options = { step: "print", confirmsBed: true, reprintsMax: 0, ...options };
  }

  async poll(times = 1): Promise<void> {
    for (let count = 0; count < times; count++) {
      vi.advanceTimersByTime(POLL_MS);
      const time = Math.floor(Date.now() / 1000);
      this.temperatures.push({ time, values: [["bed.actual", time]] });
      this.controller ??= this.newController();
      try {
        await this.controller.poll();
      } catch (error) {
        if (!this.process.signal.aborted) throw error;
        this.restartGateway();
      }
    }
  }

  restartGateway(): void {
    this.controller = undefined;
    this.process = new AbortController();
  }

  restartOctoPrint(): void {
    this.selected = undefined;
    this.isPrinting = false;
    this.temperatures = [];
  }

  /** Does nothing unless the gateway has asked for a confirmation. */
  clearBed(): void {
    if (this.isPrinting || this.files.get(CONFIRMATION_FILE)?.successes !== 0) return;
    this.isBedOccupied = false;
    this.startPrint(CONFIRMATION_FILE);
    this.endPrint("successes");
  }

  startPrint(name: string): void {
    this.selected = name;
    this.isPrinting = true;
    this.hasProgress = true;
    if (name === CONFIRMATION_FILE) return;
    if (name.startsWith("touchmark-job-")) this.prints++;
    if (this.isBedOccupied) this.collisions++;
    this.isBedOccupied = true;
  }

  endPrint(result: "successes" | "failures"): void {
    const file = this.files.get(this.selected ?? "");
    if (this.isPrinting && file !== undefined)
      this.files.set(file.name, { ...file, [result]: file[result] + 1, lastEndedAt: Date.now() / 1000 });
    this.isPrinting = false;
  }

  /** The outcomes of the steps, and the conditions other than `normal`. */
  events(): readonly string[] {
    return this.items.flatMap((it) => {
      if (it.kind === "condition") return it.level === "normal" ? [] : [`${it.code} ${it.level}`];
      return it.kind === "observation" ? [] : [it.kind === "step-end" ? it.outcome : it.kind];
    });
  }

  private call<T>(effect: () => T): Promise<T> {
    this.passCrashPoint();
    const result = effect();
    this.passCrashPoint();
    return Promise.resolve(result);
  }

  private passCrashPoint(): void {
    if (++this.crashPoints === this.crashAt) this.process.abort();
    this.process.signal.throwIfAborted();
  }

  private newController(): PrintController {
    const commit = ({ items, position }: Batch) =>
      this.call(() => {
        this.items.push(...items);
        this.position = position ?? this.position;
      });
    const log = { info: () => undefined, warn: () => undefined };
    return new PrintController(this.printer(), this.source(), this.options, {
      position: this.position,
      commit,
      log,
      signal: this.process.signal,
    });
  }

  private printer(): Printer {
    const status = () => {
      const state = this.isPrinting ? "busy" : "ready";
      return { state, selectedFile: this.selected, hasProgress: this.hasProgress, error: undefined } as const;
    };
    return {
      status: () => this.call(status),
      files: () => this.call(() => [...this.files.values()]),
      temperatures: (limit) => this.call(() => this.temperatures.slice(-limit)),
      upload: (name) =>
        this.call(
          () => void this.files.set(name, { name, successes: 0, failures: 0, lastEndedAt: undefined }),
        ),
      select: (name, { print }) =>
        this.call(() => {
          if (this.isPrinting || !this.files.has(name)) throw new Error(`cannot select ${name}`);
          this.selected = name;
          this.hasProgress = false;
          if (print) this.startPrint(name);
        }),
      delete: (name) =>
        this.call(() => {
          if (this.selected === name && this.isPrinting) throw new Error(`${name} is in use`);
          if (this.selected === name) this.selected = undefined;
          this.files.delete(name);
        }),
    };
  }

  private source(): JobSource {
    return {
      jobs: () => this.call(() => this.jobs),
      findGcode: ({ id }) => this.call(() => ({ id: toId("file", idBytes(id[0] ?? 0)), digest: DIGEST })),
      fetch: ({ id }) =>
        this.call(() => {
          this.fetches++;
          if (id[0] === this.corruptJob) throw new InputError("wrong digest", "", "FILE_MISMATCH");
          return new Blob([]);
        }),
      start: (job) =>
        this.call(() => {
          this.jobs = this.jobs.map((it) => (it === job ? { ...it, status: "RUNNING" } : it));
        }),
    };
  }
}
