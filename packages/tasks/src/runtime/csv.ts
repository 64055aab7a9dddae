/** Parses CSV in slices, so that a large file does not freeze a server or a page. */
import type { Options } from "csv-parse/browser/esm";

/** Up to 8,192 code points, because the parser cannot join the halves of a surrogate pair. */
const SLICE = /.{1,8192}/gsu;

/** Lets other work run. A timer would take a second or more in a hidden browser tab. */
export async function yieldToEventLoop(): Promise<void> {
  const { port1, port2 } = new MessageChannel();
  await new Promise((resolve) => {
    port1.addEventListener("message", resolve);
    port1.start();
    port2.postMessage(0);
  });
  port1.close();
}

interface CsvRecord {
  readonly cells: readonly string[];
  /** The line on which the record ends, from 1. */
  readonly line: number;
}

/** Rejects with the parser's error. */
export async function parseCsv(text: string, options: Options): Promise<readonly CsvRecord[]> {
  // The parser throws if it is ended without any input.
  if (text === "") return [];

  const { Parser } = await import("csv-parse/browser/esm");
  const records: CsvRecord[] = [];
  const parser: InstanceType<typeof Parser> = new Parser({
    ...options,
    // Records that wait in the stream would make it queue the slices, and then parse them all at once.
    on_record: (cells, { lines }) => {
      records.push({ cells, line: lines });
      // The parser builds a costly error for each record whose length differs from the first, even if that is allowed.
      // With its count at zero, it treats every record as the first.
      if (options.relax_column_count) Object.assign(parser.info, { records: 0 });
      return undefined;
    },
  });
  const ended = new Promise<Error | undefined>((resolve) => {
    parser
      .on("error", resolve)
      .on("end", () => resolve(undefined))
      .resume();
  });

  for (const [slice] of text.matchAll(SLICE)) {
    parser.write(slice);
    await yieldToEventLoop();
  }
  parser.end();

  const error = await ended;
  if (error !== undefined) throw Object.assign(error, { records: records.length });
  return records;
}
