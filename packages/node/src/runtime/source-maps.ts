/**
 * Translates positions in bundles to source files. A map is read when it is needed and left to the garbage
 * collector, because `--enable-source-maps` would keep every map in the memory of every thread.
 */
import { readFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { SourceMap } from "node:module";

const STACK_POSITION = /(file:\/\/\S+\.mjs):(\d+):(\d+)/g;

const recentMaps = new Map<string, WeakRef<SourceMap>>();

function mapOf(url: string): SourceMap | undefined {
  const recent = recentMaps.get(url)?.deref();
  if (recent !== undefined || !url.endsWith(".mjs")) return recent;
  try {
    const map = new SourceMap(JSON.parse(readFileSync(new URL(`${url}.map`), "utf8")));
    recentMaps.set(url, new WeakRef(map));
    return map;
  } catch {
    // The position in the bundle is still useful.
    return undefined;
  }
}

/** Lines and columns count from 0. */
function sourcePosition(url: string, lineNumber: number, columnNumber: number) {
  const entry = mapOf(url)?.findEntry(lineNumber, columnNumber);
  return entry !== undefined && "originalSource" in entry
    ? { url: entry.originalSource, lineNumber: entry.originalLine, columnNumber: entry.originalColumn }
    : { url, lineNumber, columnNumber };
}

export function stackWithSources(stack: string): string {
  return stack.replaceAll(STACK_POSITION, (_, bundle: string, line: string, column: string) => {
    const { url, lineNumber, columnNumber } = sourcePosition(bundle, Number(line) - 1, Number(column) - 1);
    return `${url}:${lineNumber + 1}:${columnNumber + 1}`;
  });
}

export function profileWithSources(profile: Profiler.Profile): Profiler.Profile {
  const nodes = profile.nodes.map(({ callFrame, positionTicks = [], ...node }) => {
    const { url, lineNumber, columnNumber } = callFrame;
    const sourceLine = (line: number) =>
      sourcePosition(url, line - 1, Number.MAX_SAFE_INTEGER).lineNumber + 1;
    return {
      ...node,
      callFrame: { ...callFrame, ...sourcePosition(url, lineNumber, columnNumber) },
      positionTicks: positionTicks.map(({ line, ticks }) => ({ line: sourceLine(line), ticks })),
    };
  });
  return { ...profile, nodes };
}
