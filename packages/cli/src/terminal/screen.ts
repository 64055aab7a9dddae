/** A full-screen display that leaves the terminal as it found it. */
import type { ReadStream, WriteStream } from "node:tty";

export interface ScreenListener {
  resized(): void;
  /** The user pressed q or Ctrl-C. */
  quit(): void;
}

export interface Screen {
  readonly columns: number;
  readonly rows: number;
  draw(lines: readonly string[]): void;
  close(): void;
}

const CSI = "\u001b[";
/** The alternate screen, no cursor, and no wrapping, so that wide characters cannot push lines down. */
const ENTER = `${CSI}?1049h${CSI}?25l${CSI}?7l`;
const LEAVE = `${CSI}?7h${CSI}?25h${CSI}?1049l`;
/** In raw mode, Ctrl-C arrives as a character instead of a signal. */
const QUIT_KEYS = ["q", "Q", "\u0003"];
/** For a terminal that reports no size. */
const DEFAULT_COLUMNS = 80;
const DEFAULT_ROWS = 24;

export function openScreen(
  input: ReadStream,
  output: WriteStream,
  { resized, quit }: ScreenListener,
): Screen {
  const onKeys = (keys: Buffer): void => {
    if (QUIT_KEYS.some((it) => keys.includes(it))) quit();
  };
  input.setRawMode(true).on("data", onKeys).on("end", quit);
  output.on("resize", resized).write(ENTER);
  return {
    get columns() {
      return output.columns || DEFAULT_COLUMNS;
    },
    get rows() {
      return output.rows || DEFAULT_ROWS;
    },
    draw(lines) {
      // Overwriting each row, instead of clearing the screen first, avoids flicker.
      const rows = Array.from({ length: this.rows }, (_, at) => `${CSI}${at + 1}H${CSI}K${lines[at] ?? ""}`);
      output.write(rows.join(""));
    },
    close() {
      output.off("resize", resized).write(LEAVE);
      input.off("data", onKeys).off("end", quit).setRawMode(false).pause();
    },
  };
}
