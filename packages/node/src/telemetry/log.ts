/** N-76: what a node says of itself: one JSON object a line, or a line for a person's eyes. */
export type LogFields = Readonly<Record<string, string | number | boolean | undefined>>;

export const LOG_LEVELS = ["trace", "debug", "info", "warn", "error"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

const LINES_KEPT = 500;

export interface LogOptions {
  /** What is less than this isn't said; `silent` says nothing. */
  readonly level: string;
  readonly format: string;
  write(line: string): void;
  /** Milliseconds since 1970. */
  now(): number;
}

/** The message is always the same for the same thing; what differs stands in fields, which programs can search. */
export class Log {
  private readonly options: LogOptions;
  private least = 0;
  /** N-114: the last lines, for whoever looks into a failure. */
  readonly lines: string[] = [];

  constructor(options: LogOptions) {
    this.options = options;
    this.setLevel(options.level);
  }

  /** What is less than this isn't said from now on. */
  setLevel(level: string): void {
    const at: number = LOG_LEVELS.map(String).indexOf(level);
    this.least = at < 0 ? LOG_LEVELS.length : at;
  }

  say(level: LogLevel, message: string, fields: LogFields = {}): void {
    if (LOG_LEVELS.indexOf(level) < this.least) return;
    const { write, now, format } = this.options;
    const time = new Date(now()).toISOString();
    const line = (format === "pretty" ? prettyOf : jsonOf)(time, level, message, fields);
    this.lines.push(line);
    if (this.lines.length > LINES_KEPT) this.lines.shift();
    write(line);
  }

  info(message: string, fields?: LogFields): void {
    this.say("info", message, fields);
  }

  warn(message: string, fields?: LogFields): void {
    this.say("warn", message, fields);
  }

  error(message: string, fields?: LogFields): void {
    this.say("error", message, fields);
  }
}

function jsonOf(time: string, level: LogLevel, message: string, fields: LogFields): string {
  return `${JSON.stringify({ time, level, message, ...fields })}\n`;
}

function prettyOf(time: string, level: LogLevel, message: string, fields: LogFields): string {
  const told = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${value}`],
  );
  return `${time.slice(11, 23)} ${level.padEnd(5)} ${[message, ...told].join(" ")}\n`;
}
