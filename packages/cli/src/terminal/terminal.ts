/** Colour and progress. Both appear only on a terminal. */
import { styleText } from "node:util";
import type { Progress } from "@touchmark/tasks";
import type { Io } from "./io.ts";
import { printable } from "./output.ts";

type Terminal = Pick<Io, "isTerminal" | "env">;

export const WARNING_STYLE: Parameters<typeof styleText>[0] = ["bold", "yellow"];

export function paint(
  { isTerminal, env }: Terminal,
  style: Parameters<typeof styleText>[0],
  text: string,
): string {
  const hasColour = isTerminal && (env["NO_COLOR"] ?? "") === "" && env["TERM"] !== "dumb";
  return hasColour ? styleText(style, text, { validateStream: false }) : text;
}

const CLEAR_LINE = "\r\u001b[2K";
const BAR_WIDTH = 24;
/** Keeps the line within 80 columns. A line that wraps cannot be cleared. */
const MESSAGE_WIDTH_MAX = 46;

/** One line on standard error that shows the current activity. */
export class ProgressLine {
  private readonly io: Terminal & Pick<Io, "err">;
  private shown = "";

  constructor(io: Terminal & Pick<Io, "err">) {
    this.io = io;
  }

  show({ message, done, total }: Progress): void {
    if (!this.io.isTerminal || this.io.env["TERM"] === "dumb") return;
    const label = printable(message).slice(0, MESSAGE_WIDTH_MAX);
    const line = done === undefined || total === undefined ? `${label}…` : `${label} ${bar(done, total)}`;
    if (line !== this.shown) this.io.err(`${CLEAR_LINE}${line}`);
    this.shown = line;
  }

  clear(): void {
    if (this.shown !== "") this.io.err(CLEAR_LINE);
    this.shown = "";
  }
}

function bar(done: number, total: number): string {
  const fraction = total <= 0 ? 1 : Math.min(1, Math.max(0, done / total));
  const filled = "█".repeat(Math.floor(fraction * BAR_WIDTH));
  return `${filled.padEnd(BAR_WIDTH, "░")} ${Math.floor(fraction * 100)}%`;
}
