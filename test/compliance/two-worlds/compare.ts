/** Compares what one outsider learns in the two worlds. */
import { parseToken } from "@touchmark/state";
import { Outsider, type Reader } from "./outsider.ts";
import { ID_PATTERN, type World } from "./world.ts";

/** Hashes that cover salted or signed data. */
const OPAQUE =
  /\.(?:stateRoot|receiptsRoot|txidsDigest|siblings|peaks|anchor|salt|signature|header\.parent|refusal\.details)$|(?:units|unitDetails)\b.*\.head$|\/thread .*\.items\.digest$/;

/** These follow the host's clock. */
const WALL_CLOCK = /^\w+ GET \/v1\/(?:activity|auth\/challenge) |\/overview .*\.activity$/;

/**
 * What may differ, as listed under "What stays visible" in docs/spec/manufacturing/visibility.md. Each
 * pattern is matched against the reader, the request and the path of a field.
 */
const EXCEPTIONS = {
  "Anyone can count events and timers":
    /\.(?:eventCount|receiptCount|included|cursor|receipt\.events)$|\/proofs\/receipts.*\.index$/,
  "Anyone can see when a reputation changes": /neighbours reputation /,
  "Businesses see the current reputation": /^rival (?!.*height).*reputation /,
  "Businesses see published offers":
    /^rival .*\/(?:offers|events|transactions|proofs\S* offers)\b.*\.unitPrice$/,
  "Businesses see published offers in searches and histories":
    /^rival .*(?:\.record\.offers|\/history\S* {"id":"offer".*)\.unitPrice$/,
};

const IGNORED = new RegExp(
  [OPAQUE, WALL_CLOCK, ...Object.values(EXCEPTIONS)].map((it) => it.source).join("|"),
);
const ID_OR_HEX = new RegExp(`${ID_PATTERN.source}|\\b[0-9a-f]{40,64}\\b`, "g");

/** One line for each value. Lists are ordered by id, so a line has no position. */
function linesOf(json: unknown, path: string): readonly string[] {
  if (json === undefined || IGNORED.test(path)) return [];
  if (typeof json !== "object" || json === null) return [`${path} = ${json}`];
  if (Array.isArray(json)) return json.flatMap((it) => linesOf(it, path));
  // The proof of a block has one such placeholder for each hidden event and each timer.
  if ("kind" in json && (json.kind === "withheld" || json.kind === "timer")) return [];
  return Object.entries(json).flatMap(([name, it]) => linesOf(it, `${path}.${name}`));
}

/** Most answers are errors, and their stack traces are slow to capture. */
async function withoutStackTraces<T>(work: () => Promise<T>): Promise<T> {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return await work();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

export interface Comparison {
  /** The lines that one world has more often than the other. */
  readonly differences: readonly string[];
  /** The names of the records whose ids the reader knows in the end. */
  readonly known: readonly string[];
}

export async function compare(worlds: readonly World[], reader: Reader, only = /./): Promise<Comparison> {
  const surplus = new Map<string, number>();
  const known = new Set<string>();
  const transcripts: ReadonlyMap<string, string>[] = [];
  for (const world of worlds) {
    const { answers, ids } = await withoutStackTraces(() => new Outsider(world, reader).explore(only));
    const aliases = new Map(
      [...world.aliases].flatMap(([id, name]) => [
        [id, name],
        [world.hexOf(id), name],
      ]),
    );
    const rename = (text: string) =>
      text
        .replaceAll(ID_OR_HEX, (it) => aliases.get(it) ?? it)
        .replaceAll(/piece1\w+/g, (it) => `piece ${parseToken(it)?.position}`);
    for (const id of ids) known.add(rename(id));
    transcripts.push(
      new Map([...answers].map(([request, it]) => [rename(request), rename(JSON.stringify(it))])),
    );
  }
  for (const [at, transcript] of transcripts.entries())
    for (const [request, answer] of transcript) {
      if (transcripts.every((it) => it.get(request) === answer)) continue;
      for (const line of linesOf(JSON.parse(answer), `${reader} ${request} `))
        surplus.set(line, (surplus.get(line) ?? 0) + (at === 0 ? 1 : -1));
    }
  const differences = [...surplus].flatMap(([line, count]) => (count === 0 ? [] : line));
  return { differences: differences.sort(), known: [...known].sort() };
}
