/** The observations of a period, which become one file in the JSON Lines format. */
import type { Nanos } from "@touchmark/core";
import type { Value } from "../machine-data/input.ts";
import { formatTimestamp } from "../machine-data/time.ts";
import type { Database } from "./database.ts";
import type { Period } from "./queue.ts";

export const TELEMETRY_MEDIA_TYPE = "application/jsonl";
export const TELEMETRY_BYTES_MAX = 16 * 2 ** 20;
const FORMAT = "touchmark-telemetry/1";

export type Sample = { readonly time: Nanos } & (
  | { readonly name: string; readonly value: Value }
  | { readonly gap: string }
);

export class Telemetry {
  private readonly database: Database;
  private readonly series: string;

  constructor(database: Database, series: string) {
    this.database = database;
    this.series = series;
  }

  /** Returns the bytes that the sample adds, which is 0 for a repeated one. */
  add({ time, ...fields }: Sample): number {
    const line = `${JSON.stringify({ time: formatTimestamp(time), ...fields })}\n`;
    const sql = "INSERT OR IGNORE INTO samples (series, line) VALUES (?, ?)";
    return this.database.run(sql, [this.series, line]) * Buffer.byteLength(line);
  }

  /** Removes the samples and returns their file. */
  take({ from, to }: Period, details: Readonly<Record<string, unknown>>): Uint8Array {
    const header = { format: FORMAT, from: formatTimestamp(from), to: formatTimestamp(to), ...details };
    const rows = this.database.all("SELECT line FROM samples WHERE series = ? ORDER BY id", [this.series]);
    this.database.run("DELETE FROM samples WHERE series = ?", [this.series]);
    return new TextEncoder().encode(
      `${JSON.stringify(header)}\n${rows.map((it) => String(it["line"])).join("")}`,
    );
  }
}
