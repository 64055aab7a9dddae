/** Applies an input's rules to its batches, and stores the result together with the input's position. */
import type { Database } from "./buffer/database.ts";
import { keepMalformed } from "./buffer/malformed.ts";
import { Queue } from "./buffer/queue.ts";
import { TELEMETRY_BYTES_MAX } from "./buffer/telemetry.ts";
import type { BufferConfig, InputConfig } from "./config.ts";
import { ImportCheck } from "./import-check.ts";
import type { Batch, Log } from "./machine-data/input.ts";
import type { RuleContext, RuleRun } from "./rules/rule.ts";

/** A smaller buffer has smaller files, so that it holds at least this many. */
const FILES_PER_BUFFER_MIN = 4;
const WARNINGS_PER_BATCH_MAX = 20;

export class Intake {
  /** The malformed items of this run. */
  malformed = 0;
  private readonly check: ImportCheck;
  private readonly database: Database;
  private readonly config: InputConfig;
  private readonly log: Log;
  private readonly telemetryBytesMax: number;

  constructor(database: Database, buffer: BufferConfig, config: InputConfig, log: Log) {
    this.database = database;
    this.config = config;
    this.log = log;
    this.check = new ImportCheck(database, config);
    this.telemetryBytesMax = Math.min(TELEMETRY_BYTES_MAX, buffer.bytesMax / FILES_PER_BUFFER_MIN);
  }

  get position(): string | undefined {
    return this.database.setting(this.positionName);
  }

  commit({ items, position }: Batch): void {
    this.withRules((runs, context) => {
      for (const run of runs) run.preview?.(items);
      for (const item of items) {
        if (item.kind === "malformed") context.reject(item);
        else for (const run of runs) run.apply(item);
      }
      if (this.config.input.isFinite) this.check.note(items);
      if (position !== undefined) this.database.setSetting(this.positionName, position);
    });
  }

  /** Queues the events whose interval has passed, or with `isEnd` all that are still open. */
  flush(isEnd: boolean): void {
    this.withRules((runs) => {
      for (const run of runs) run.flush?.(isEnd);
    });
  }

  /** Ends a finite input. If it was not usable, returns why, and the next run reads it from its start. */
  finish(): string | undefined {
    this.flush(true);
    const problem = this.check.problem();
    if (problem !== undefined) this.database.setSetting(this.positionName, undefined);
    return problem && `${this.config.input.source} ${problem}`;
  }

  /** Another type of input could not parse the position. */
  private get positionName(): string {
    return `position ${this.config.type} ${this.config.name}`;
  }

  private withRules(body: (runs: readonly RuleRun[], context: RuleContext) => void): void {
    const { database, config, telemetryBytesMax } = this;
    const warnings: string[] = [];
    let malformed = 0;
    const context: RuleContext = {
      input: config.name,
      isFinite: config.input.isFinite,
      database,
      queue: new Queue(database),
      telemetryBytesMax,
      warn: (message) => warnings.push(message),
      reject(item) {
        malformed++;
        keepMalformed(database, config.name, { kind: "malformed", ...item });
        warnings.push(`malformed input: ${item.reason}`);
      },
    };
    database.transaction(() => {
      const runs = config.rules.map((rule) => rule(context));
      body(runs, context);
      for (const run of runs) run.save?.();
    });
    this.malformed += malformed;
    for (const message of warnings.slice(0, WARNINGS_PER_BATCH_MAX)) this.log.warn(message);
    if (warnings.length > WARNINGS_PER_BATCH_MAX) {
      this.log.warn(
        `${warnings.length - WARNINGS_PER_BATCH_MAX} more warnings. See \`touchmark production gateway status\``,
      );
    }
  }
}
