/** The text of a story as its rows. What the words in the cells mean is only known while it runs. */
import { type IdKind } from "@touchmark/core";
import { ENTITIES } from "../../src/records/all.ts";
import { type Complain, headAndFields, partsOf, StoryError, type WrittenFields } from "./written.ts";

/** Delegations have ids, but are stored by their two parties. */
const ID_KINDS = [...ENTITIES.flatMap((it) => it.idKind ?? []), "dlgt"];

/** A thing named with what must be true of its fields: an event, a timer, a refusal. */
export interface Claim {
  readonly name: string;
  readonly facts: WrittenFields;
}

/** What must come out, in this order. Events belong to the timer before them, or to the transaction. */
export type Outcome = { readonly is: "ok" } | ({ readonly is: "refused" | "event" | "runs" } & Claim);

/** One operation, as often as it says. */
export interface Deed {
  readonly line: number;
  readonly kind: string;
  readonly times: number;
  readonly fields: WrittenFields;
  /** The ids that it makes, in this order, and their names in the story. */
  readonly makes: readonly { readonly kind: IdKind; readonly name: string }[];
}

export interface Act {
  readonly line: number;
  readonly who: string;
  /** None: only time passes. */
  readonly deeds: Deed[];
  readonly outcomes: { readonly line: number; readonly deed: number; readonly outcome: Outcome }[];
}

export type Scene =
  | { readonly is: "block"; readonly line: number; readonly when: string; readonly acts: Act[] }
  | { readonly is: "epoch"; readonly line: number }
  | { readonly is: "look"; readonly line: number; readonly text: string };

interface Header {
  readonly line: number;
  readonly name: string;
  readonly items: readonly string[];
}

export interface Story {
  readonly file: string;
  readonly title: string;
  readonly rules: readonly string[];
  /** The story that has happened before: the name of its file. */
  readonly after: string | undefined;
  readonly headers: readonly Header[];
  readonly scenes: readonly Scene[];
}

const HEADERS = ["rules", "after", "cast", "money", "parameters", "moments", "validators"];
/** A story that goes on has these of its own; the rest is that of the one before. */
const HEADERS_AFTER = ["rules", "after", "moments"];
const COLUMNS = ["when", "who", "does", "comes out"];
const DEED = /^(?:(\d+) x )?([a-z]\w*(?:\.[A-Za-z]\w*)?)$/;

class Parser {
  private readonly file: string;
  private title: string | undefined;
  private readonly headers: Header[] = [];
  private readonly scenes: Scene[] = [];
  private hasColumns = false;
  private line = 0;

  constructor(file: string) {
    this.file = file;
  }

  private readonly complain: Complain = (message) => {
    throw new StoryError(this.file, this.line, message);
  };

  parse(text: string): Story {
    for (const [i, line] of joined(text.split("\n"))) {
      this.line = i;
      if (line.trim() !== "" && !line.startsWith("#")) this.read(line.trim());
    }
    const rules = this.itemsOf("rules") ?? [];
    const [after, ...more] = this.itemsOf("after") ?? [];
    if (this.title === undefined) this.complain("a story has a title");
    if (rules.length === 0) this.complain("a story names the rules that it shows");
    const wrong = rules.find((it) => !/^[A-Z]{1,2}-\d+$/.test(it));
    if (wrong !== undefined) this.complain(`"${wrong}" is no rule`);
    const second = this.headers.find((it) => !HEADERS_AFTER.includes(it.name));
    if (after !== undefined && second !== undefined) this.complain(`"${second.name}" is that of ${after}`);
    if (more.length > 0) this.complain("a story goes on after one other");
    if (!this.scenes.some((it) => it.is === "block")) this.complain("nothing happens");
    const { file, title = "", headers, scenes } = this;
    return { file, title, rules, after, headers, scenes };
  }

  private itemsOf(header: string): readonly string[] | undefined {
    return this.headers.find((it) => it.name === header)?.items;
  }

  private read(line: string): void {
    if (this.title === undefined) this.title = line;
    else if (!line.includes("|")) this.readHeader(line);
    else if (this.hasColumns) this.readRow(line.split("|").map((it) => it.trim()));
    else {
      if (line.split("|").some((it, i) => it.trim() !== COLUMNS[i]))
        this.complain(`the columns are ${COLUMNS.join(" | ")}, not ${line}`);
      this.hasColumns = true;
    }
  }

  private readHeader(line: string): void {
    const [, name = "", items = ""] = /^(\w+): *(.*)$/.exec(line) ?? [];
    if (this.hasColumns) this.complain(`not a row: ${line}`);
    if (!HEADERS.includes(name)) this.complain(`"${line}" is none of ${HEADERS.join(", ")}`);
    if (this.headers.some((it) => it.name === name)) this.complain(`"${name}" stands twice`);
    this.headers.push({ line: this.line, name, items: partsOf(items, ",", this.complain) });
  }

  private readRow(cells: readonly string[]): void {
    const [when = "", who = "", does = "", outcome = ""] = cells;
    if (cells.length > COLUMNS.length) this.complain("a row has no more than four cells");
    const { line } = this;
    if (who === "expect") {
      if (when !== "" || outcome !== "") this.complain("what is expected has no time, and nothing comes out");
      this.scenes.push({ is: "look", line, text: does });
    } else if (who === "and") this.readMore(when, does, outcome);
    else if (who === "clock" && does === "epoch") {
      if (when !== "" || outcome !== "") this.complain("an epoch begins with the next row");
      this.scenes.push({ is: "epoch", line });
    } else this.readAct(when, who, does, outcome);
  }

  private readAct(when: string, who: string, does: string, outcome: string): void {
    const { line } = this;
    if (when === "") this.complain("when? = is the same nanosecond as before");
    if (who === "") this.complain("who?");
    const act: Act = { line, who, deeds: [], outcomes: [] };
    if (who !== "clock") act.deeds.push(this.deed(does));
    else if (does !== "waits") this.complain(`the clock waits, and does no ${does}`);
    else if (outcome === "") this.complain("which timers run? At least: nothing");
    this.addOutcomes(act, outcome);
    if (when !== "=") {
      this.scenes.push({ is: "block", line, when, acts: [act] });
      return;
    }
    const last = this.scenes.at(-1);
    if (last?.is !== "block") return this.complain("= stands directly behind a row that does something");
    last.acts.push(act);
  }

  /** One more operation of the same transaction. */
  private readMore(when: string, does: string, outcome: string): void {
    const last = this.scenes.at(-1);
    const act = last?.is === "block" ? last.acts.at(-1) : undefined;
    if (act === undefined || act.deeds.length === 0 || when !== "")
      return this.complain("and goes on with the transaction above it, at its time");
    act.deeds.push(this.deed(does));
    this.addOutcomes(act, outcome);
  }

  private deed(text: string): Deed {
    const [does = "", made, ...more] = text.split("->");
    const { head, fields } = headAndFields(does.trim(), this.complain);
    const [, times = "1", kind] = DEED.exec(head) ?? [];
    if (kind === undefined) return this.complain(`"${head}" is no operation`);
    if (more.length > 0 || made?.trim() === "") this.complain("one -> with the names of what is made");
    const makes = partsOf(made ?? "", ",", this.complain).map((it) => this.made(it));
    return { line: this.line, kind, times: Number(times), fields, makes };
  }

  private made(text: string): Deed["makes"][number] {
    const [word, name, ...more] = text.split(/\s+/);
    const kind = ID_KINDS.find((it) => it === word);
    if (kind === undefined || name === undefined || more.length > 0)
      return this.complain(`"${text}" is not what is made and its name; what is made is one of ${ID_KINDS}`);
    return { kind, name };
  }

  private addOutcomes(act: Act, text: string): void {
    const { line } = this;
    for (const part of text === "nothing" ? [] : partsOf(text, ";", this.complain)) {
      const outcome = this.outcome(part);
      const isOver = outcome.is === "ok" || outcome.is === "refused";
      if (isOver && act.deeds.length === 0) this.complain("nobody sends anything here, so timers only");
      if (isOver && act.outcomes.some((it) => it.outcome.is === "refused" || it.outcome.is === "ok"))
        this.complain("a transaction comes to one thing");
      act.outcomes.push({ line, deed: Math.max(0, act.deeds.length - 1), outcome });
    }
  }

  private outcome(text: string): Outcome {
    if (text === "ok") return { is: "ok" };
    const { head, fields: facts } = headAndFields(text, this.complain);
    if (/^[A-Z][A-Z_]+$/.test(head)) return { is: "refused", name: head, facts };
    const [, runs, name] = /^(runs )?([a-z]\w*\.[A-Za-z]\w*)$/.exec(head) ?? [];
    if (name === undefined) return this.complain(`"${head}" is not ok, no code, no event, and no runs`);
    return { is: runs === undefined ? "event" : "runs", name, facts };
  }
}

/** Lines by their numbers; one that begins with dots goes on in the cell in which the row above it ends. */
function joined(lines: readonly string[]): readonly (readonly [number: number, text: string])[] {
  const rows: [number: number, text: string][] = [];
  for (const [i, line] of lines.entries()) {
    const [, more] = /^\s*\.\.\.\s*(.*)$/.exec(line) ?? [];
    const last = rows.at(-1);
    if (more === undefined || last === undefined) rows.push([i + 1, line]);
    else last[1] = `${last[1].trimEnd()} ${more}`;
  }
  return rows;
}

export function parseStory(file: string, text: string): Story {
  return new Parser(file).parse(text);
}
