import { escapeHtml } from "@touchmark/report";
import {
  type CutSpan,
  type Mark,
  MESSAGE_COLORS,
  type MessageLine,
  type NetworkSpan,
  type Span,
  SYMBOLS,
} from "./timeline-model.ts";

/**
 * The input of the drawing. Horizontal positions are percentages, so the page zooms by changing the picture's
 * width. Lines go into a stretched SVG, and symbols and text are laid over it.
 */
export interface PictureParts {
  readonly marks: readonly Mark[];
  readonly spans: readonly Span[];
  readonly network: readonly NetworkSpan[];
  readonly messages: readonly MessageLine[];
  readonly cuts: readonly CutSpan[];
  readonly hosts: number;
  /** The end of the run, in milliseconds. */
  readonly last: number;
}

export interface Picture {
  readonly body: string;
  readonly height: number;
  /** For each message kind, how many lines are drawn and how many messages were received. */
  readonly drawn: ReadonlyMap<string, { readonly lines: number; readonly of: number }>;
  /** The median message delay, in milliseconds. */
  readonly delay: number;
}

/** Maximum number of message lines. More would be unreadable and slow to render. */
export const LINES_MAX = 15_000;
/** Limit for arrival and sighting marks. Other marks are always drawn. */
const DOTS_MAX = 10_000;
/** The number of axis labels that fit at the widest zoom. */
const TICKS = 200;

const AXIS = 20;
const NETWORK = 24;
const CUTS = 22;
const TOP = AXIS + NETWORK + CUTS + 6;
const ROW = 92;
const VIEW = 14;
/** Vertical offset within a row at which message lines start and end. */
const LINE = 50;

function rowOf(host: number): number {
  return TOP + host * ROW;
}

function lineOf(host: number): number {
  return rowOf(host) + LINE;
}

/** Selects lines up to the limit, rarest kinds first. */
function chooseLines(messages: readonly MessageLine[]): readonly MessageLine[] {
  const chosen: MessageLine[] = [];
  for (const kind of MESSAGE_COLORS.keys()) {
    const ofKind = messages.filter((it) => it.kind === kind);
    chosen.push(...ofKind.slice(0, LINES_MAX - chosen.length));
  }
  return chosen;
}

function chooseMarks(marks: readonly Mark[]): readonly Mark[] {
  let dots = 0;
  return marks.filter(({ css }) => {
    if (!SYMBOLS.has(css)) return css === "adopted" || css === "equivocation";
    if (css !== "arrived" && css !== "sighted") return true;
    dots += 1;
    return dots <= DOTS_MAX;
  });
}

function medianDelay(messages: readonly MessageLine[]): number {
  const delays = messages.map((it) => it.receivedAt - it.sentAt).sort((a, b) => a - b);
  return delays[delays.length >> 1] ?? 1;
}

class Drawing {
  private readonly last: number;

  constructor(last: number) {
    this.last = last;
  }

  /** As a percentage of the width. */
  private x(at: number): string {
    return ((100 * Math.min(at, this.last)) / this.last).toFixed(4);
  }

  bar(
    css: string,
    from: number,
    until: number | undefined,
    y: number,
    height: number,
    text: string,
    label = "",
  ) {
    const end = until ?? this.last;
    const width = (Number(this.x(end)) - Number(this.x(from))).toFixed(4);
    const style = `left:${this.x(from)}%;width:${width}%;top:${y}px;height:${height}px`;
    return `<div class="bar ${css}" style="${style}" title="${escapeHtml(text)}"><span>${escapeHtml(label)}</span></div>`;
  }

  symbol(css: string, at: number, y: number, text: string, symbol: string, label = ""): string {
    const style = `left:${this.x(at)}%;top:${y}px`;
    const name = label === "" ? "" : `<small>${escapeHtml(label)}</small>`;
    return `<i class="${css}" style="${style}" title="${escapeHtml(text)}">${symbol}${name}</i>`;
  }

  line({ kind, from, to, sentAt, receivedAt, text }: MessageLine): string {
    const ends = `x1="${this.x(sentAt)}" y1="${lineOf(from)}" x2="${this.x(receivedAt)}" y2="${lineOf(to)}"`;
    return `<line class="${kind}" ${ends}><title>${escapeHtml(text)}</title></line>`;
  }

  /** Draws the time axis, with a step of 1, 2 or 5 times a power of ten. */
  axis(height: number): string {
    const minStep = this.last / TICKS;
    let step = 0.001;
    for (let round = 0; step < minStep; round++) step *= round % 3 === 1 ? 2.5 : 2;

    const ticks: string[] = [];
    for (let tick = 0; tick * step <= this.last; tick++) {
      const at = tick * step;
      const css = tickClass(tick);
      const label = at >= 1_000 ? `${Number((at / 1_000).toFixed(4))} s` : `${Number(at.toFixed(3))} ms`;
      ticks.push(`<div class="${css}" style="left:${this.x(at)}%;height:${height}px">${label}</div>`);
    }
    return ticks.join("\n");
  }
}

/** The lowest zoom shows every 50th label, and the next every 10th. */
function tickClass(tick: number): string {
  if (tick % 50 === 0) return "tick first";
  return tick % 10 === 0 ? "tick second" : "tick third";
}

/** Vertical offset of each symbol in a host's row. Transaction events are drawn below block events. */
const SYMBOL_TOPS: ReadonlyMap<string, number> = new Map([
  ["delivered", LINE],
  ["proposed", LINE],
  ["final", LINE + 11],
  ["sighted", LINE + 24],
  ["arrived", LINE + 31],
]);
const OTHER_SYMBOL_TOP = LINE - 22;

function drawMark(drawing: Drawing, { at, host, css, text, label }: Mark): string {
  const [symbol] = SYMBOLS.get(css) ?? ["*"];
  const y = rowOf(host) + (SYMBOL_TOPS.get(css) ?? OTHER_SYMBOL_TOP);
  return drawing.symbol(css, at, y, text, symbol, label);
}

function conditionLabel(css: string, text: string): string {
  if (css === "up") return "";
  return css === "up byzantine" ? "byzantine" : text;
}

function drawSpan(drawing: Drawing, { strip, host, from, until, css, text }: Span): string {
  const y = rowOf(host);
  if (strip === "view") return drawing.bar(css, from, until, y, VIEW, text, text);
  const label = conditionLabel(css, text);
  return drawing.bar(`condition ${css}`, from, until, y + VIEW, ROW - VIEW - 8, text, label);
}

function drawCut(drawing: Drawing, { height, from, until, transactions }: CutSpan): string {
  const text = `cut ${height} orders ${from.toFixed(3)} to ${until.toFixed(3)} ms: ${transactions} transactions`;
  const css = height % 2 === 0 ? "cut even" : "cut odd";
  return drawing.bar(css, from, until, AXIS + NETWORK + 2, CUTS - 4, text, `h${height}`);
}

function countDrawn(messages: readonly MessageLine[], lines: readonly MessageLine[]): Picture["drawn"] {
  const drawn = new Map<string, { lines: number; of: number }>();
  for (const { kind } of messages) {
    const of = (drawn.get(kind)?.of ?? 0) + 1;
    drawn.set(kind, { lines: 0, of });
  }
  for (const { kind } of lines) {
    const counts = drawn.get(kind);
    if (counts !== undefined) counts.lines += 1;
  }
  return drawn;
}

export function drawTimeline(parts: PictureParts): Picture {
  const drawing = new Drawing(parts.last);
  const height = TOP + parts.hosts * ROW + 8;
  const lines = chooseLines(parts.messages);

  // Both directions of a partition start together, so alternate the label rows.
  const bands = parts.network.map(({ from, until, css, text }, i) => {
    const top = AXIS + (i % 2) * (NETWORK / 2);
    return drawing.bar(`network ${css}`, from, until, top, height - top, text, text);
  });
  const names = Array.from(
    { length: parts.hosts },
    (_, host) => `<b style="top:${lineOf(host) - 8}px">host ${host}</b>`,
  );

  const svg = `<svg viewBox="0 0 100 ${height}" preserveAspectRatio="none" height="${height}">`;
  const body = [
    drawing.axis(height),
    ...parts.spans.map((it) => drawSpan(drawing, it)),
    ...bands,
    ...parts.cuts.map((it) => drawCut(drawing, it)),
    svg,
    ...lines.map((it) => drawing.line(it)),
    "</svg>",
    ...chooseMarks(parts.marks).map((it) => drawMark(drawing, it)),
    `<div class="names"><b style="top:${AXIS + NETWORK + 3}px">cuts</b>${names.join("")}</div>`,
  ].join("\n");
  return { body, height, drawn: countDrawn(parts.messages, lines), delay: medianDelay(parts.messages) };
}
