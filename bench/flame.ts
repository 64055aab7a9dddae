import { readFileSync, writeFileSync } from "node:fs";
import { assert } from "@touchmark/core";
import { escapeHtml } from "@touchmark/report";

/** The V8 CPU profile format, as written by `touchmark node admin profile` and `node --cpu-prof`. */
interface Profile {
  readonly nodes: readonly {
    readonly id: number;
    readonly callFrame: { readonly functionName: string; readonly url: string };
    readonly children?: readonly number[];
  }[];
  readonly samples: readonly number[];
  readonly timeDeltas: readonly number[];
}

/** One function at one position in the call tree. */
interface Frame {
  readonly name: string;
  readonly kind: "ours" | "library" | "runtime";
  micros: number;
  readonly callees: Map<string, Frame>;
}

const [WIDTH, ROW, LETTER] = [1_200, 16, 6.2] as const;
/** Narrower frames are not drawn. */
const WIDTH_MIN = 2;
const COLOURS = { ours: "#ffb74d", library: "#aed581", runtime: "#b0bec5" } as const;
/** Pseudo-frames for time in which no JavaScript ran. */
const IDLE = new Set(["(idle)", "(program)"]);

function kindOf(url: string): Frame["kind"] {
  if (url === "" || url.startsWith("node:")) return "runtime";
  return url.includes("/node_modules/") ? "library" : "ours";
}

/** Builds the call tree, optionally limited to calls inside one function. */
function treeOf({ nodes, samples, timeDeltas }: Profile, within: string | undefined): Frame {
  const byId = new Map(nodes.map((it) => [it.id, it]));
  const selfMicros = new Map<number, number>();
  for (const [i, id] of samples.entries())
    selfMicros.set(id, (selfMicros.get(id) ?? 0) + (timeDeltas[i] ?? 0));
  const enter = (into: Frame, id: number): number => {
    const node = byId.get(id);
    if (node === undefined || IDLE.has(node.callFrame.functionName)) return 0;
    const { functionName, url } = node.callFrame;
    const name = `${functionName || "(anonymous)"} ${url.slice(url.lastIndexOf("/") + 1)}`.trim();
    const frame = into.callees.get(name) ?? { name, kind: kindOf(url), micros: 0, callees: new Map() };
    into.callees.set(name, frame);
    let micros = selfMicros.get(id) ?? 0;
    for (const child of node.children ?? []) micros += enter(frame, child);
    frame.micros += micros;
    return micros;
  };
  const root: Frame = { name: "all", kind: "runtime", micros: 0, callees: new Map() };
  const enterBelow = (id: number): void => {
    const node = byId.get(id);
    for (const child of node?.children ?? []) {
      const isWanted = within === undefined || byId.get(child)?.callFrame.functionName === within;
      if (isWanted) root.micros += enter(root, child);
      else enterBelow(child);
    }
  };
  const top = nodes[0];
  assert(top !== undefined, "a profile has a root");
  enterBelow(top.id);
  return root;
}

/** Draws callees below their callers, longest first. */
function toSvg(root: Frame): string {
  const boxes: string[] = [];
  let deepest = 0;
  const draw = (frame: Frame, left: number, row: number): void => {
    const width = (WIDTH * frame.micros) / root.micros;
    if (width < WIDTH_MIN) return;
    deepest = Math.max(deepest, row);
    const share = ((100 * frame.micros) / root.micros).toFixed(1);
    const label = escapeHtml(frame.name.slice(0, Math.floor(width / LETTER)));
    const [x, y] = [left.toFixed(1), row * ROW];
    boxes.push(
      `<g><title>${escapeHtml(frame.name)}: ${share} %</title><rect x="${x}" y="${y}" width="${(width - 0.5).toFixed(1)}" height="${ROW - 1}" fill="${COLOURS[frame.kind]}"/>${label.length > 2 ? `<text x="${(left + 2).toFixed(1)}" y="${y + 11}">${label}</text>` : ""}</g>`,
    );
    let from = left;
    for (const callee of [...frame.callees.values()].sort((a, b) => b.micros - a.micros)) {
      draw(callee, from, row + 1);
      from += (WIDTH * callee.micros) / root.micros;
    }
  };
  draw(root, 0, 0);
  const height = (deepest + 1) * ROW;
  return `<svg xmlns="http://www.w3.org/2000/svg" role="img" aria-label="CPU flame graph" viewBox="0 0 ${WIDTH} ${height}" font-family="monospace" font-size="10">\n${boxes.join("\n")}\n</svg>\n`;
}

function isProfile(value: unknown): value is Profile {
  return (
    typeof value === "object" &&
    value !== null &&
    ["nodes", "samples", "timeDeltas"].every((part) => Array.isArray(Reflect.get(value, part)))
  );
}

/** Renders a CPU profile as an SVG flame graph. */
export function drawFlame(profile: string, output: string, within: string | undefined): void {
  const read: unknown = JSON.parse(readFileSync(profile, "utf8"));
  if (!isProfile(read)) throw new Error(`${profile} is not a CPU profile.`);
  const tree = treeOf(read, within);
  if (tree.micros === 0)
    throw new Error(`${profile} has no samples${within === undefined ? "" : ` within ${within}`}.`);
  writeFileSync(output, toSvg(tree));
}
