/** Structured logging with pino, as JSON lines or in a short format for terminals. */
import { type Logger, pino } from "pino";
import { stackWithSources } from "../runtime/source-maps.ts";

export type LogFields = Readonly<Record<string, string | number | boolean | undefined>>;

export const LOG_LEVELS = ["trace", "debug", "info", "warn", "error"] as const;

const RECENT_LINES = 500;

export interface LogOptions {
  /** One of `LOG_LEVELS`, or `silent`. */
  readonly level: string;
  readonly format: string;
  /** Must write synchronously, or the last lines before a crash are lost. */
  write(line: string): void;
  /** Unix time in milliseconds. */
  now(): number;
}

/** Keep messages constant and put variable data in fields, so that logs can be searched. */
export class Log {
  /** The most recent lines, for `debug dump`. */
  readonly lines: string[] = [];
  private readonly logger: Logger;

  constructor({ level, format, write, now }: LogOptions) {
    const options = {
      level,
      base: null,
      timestamp: () => `,"time":"${new Date(now()).toISOString()}"`,
      formatters: { level: (label: string) => ({ level: label }) },
    };
    this.logger = pino(options, {
      write: (json) => {
        const line = format === "pretty" ? toPretty(json) : json;
        this.lines.push(line);
        if (this.lines.length > RECENT_LINES) this.lines.shift();
        write(line);
      },
    });
  }

  setLevel(level: string): void {
    this.logger.level = level;
  }

  debug(message: string, fields?: LogFields): void {
    this.logger.debug({ message, ...fields });
  }

  info(message: string, fields?: LogFields): void {
    this.logger.info({ message, ...fields });
  }

  warn(message: string, fields?: LogFields): void {
    this.logger.warn({ message, ...fields });
  }

  error(message: string, fields?: LogFields): void {
    const stack = fields?.["stack"];
    this.logger.error({
      message,
      ...fields,
      stack: typeof stack === "string" ? stackWithSources(stack) : stack,
    });
  }
}

function toPretty(json: string): string {
  const { time, level, message, ...fields }: LogFields = JSON.parse(json);
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${value}`);
  return `${`${time}`.slice(11, 23)} ${`${level}`.padEnd(5)} ${[message, ...pairs].join(" ")}\n`;
}
