/** Parses a story into rows. Names and values in the cells are resolved later, when the story runs. */
import type { IdKind } from "@touchmark/core";
import { catalog, derived } from "../../src/records/all.ts";
import { type Fail, headAndFields, type LiteralFields, StoryError, splitTopLevel } from "./literals.ts";

/** Delegations have ids, but are stored by their two parties. */
const idKinds = derived(() => [...catalog.entities.flatMap((it) => it.idKind ?? []), "dlgt"]);

/** The name of an expected event, timer or refusal, and the fields that it must have. */
export interface Pattern {
  readonly name: string;
  readonly fields: LiteralFields;
}

/** One item of the result column. An event belongs to the preceding timer or transaction. */
export type Outcome = { readonly is: "ok" } | ({ readonly is: "refused" | "event" | "runs" } & Pattern);

/** An operation, repeated `times` times. */
export interface StoryOperation {
  readonly line: number;
  readonly kind: string;
  readonly times: number;
  readonly fields: LiteralFields;
  /** The entities that it creates, in order, and their names in the story. */
  readonly creates: readonly { readonly kind: IdKind; readonly name: string }[];
}

export interface Row {
  readonly line: number;
  readonly who: string;
  /** Empty for a clock row. */
  readonly operations: StoryOperation[];
  readonly outcomes: { readonly line: number; readonly operationIndex: number; readonly outcome: Outcome }[];
}

export type Step =
  | { readonly is: "block"; readonly line: number; readonly when: string; readonly rows: Row[] }
  | { readonly is: "epoch"; readonly line: number }
  | { readonly is: "expect"; readonly line: number; readonly text: string };

interface Header {
  readonly line: number;
  readonly name: string;
  readonly items: readonly string[];
}

export interface Story {
  readonly file: string;
  readonly title: string;
  readonly rules: readonly string[];
  /** The file name of the story that this one continues. */
  readonly after: string | undefined;
  readonly headers: readonly Header[];
  readonly steps: readonly Step[];
}

const HEADERS = ["rules", "after", "participants", "balances", "parameters", "times", "validators", "chain"];
/** The headers allowed together with `after`. The others are inherited. */
const HEADERS_AFTER = ["rules", "after", "times"];
const COLUMNS = ["when", "who", "action", "result"];
const OPERATION = /^(?:(\d+) x )?([a-z]\w*(?:\.[A-Za-z]\w*)?)$/;

class Parser {
  private readonly file: string;
  private title: string | undefined;
  private readonly headers: Header[] = [];
  private readonly steps: Step[] = [];
  private hasColumns = false;
  private line = 0;

  constructor(file: string) {
    this.file = file;
  }

  private readonly fail: Fail = (message) => {
    throw new StoryError(this.file, this.line, message);
  };

  parse(text: string, needsRules: boolean): Story {
    for (const [i, line] of joinContinuations(text.split("\n"))) {
      this.line = i;
      if (line.trim() !== "" && !line.startsWith("#")) this.read(line.trim());
    }
    const rules = this.itemsOf("rules") ?? [];
    const [after, ...more] = this.itemsOf("after") ?? [];
    if (this.title === undefined) this.fail("missing title");
    if (needsRules && rules.length === 0) this.fail("missing rules header");
    const wrong = rules.find((it) => !/^[A-Z]{1,2}-\d+$/.test(it));
    if (wrong !== undefined) this.fail(`invalid rule id "${wrong}"`);
    const inherited = this.headers.find((it) => !HEADERS_AFTER.includes(it.name));
    if (after !== undefined && inherited !== undefined)
      this.fail(`"${inherited.name}" is inherited from ${after} and cannot be set here`);
    if (more.length > 0) this.fail('"after" takes exactly one story');
    if (!this.steps.some((it) => it.is === "block")) this.fail("the story has no transaction or clock rows");
    const { file, title = "", headers, steps } = this;
    return { file, title, rules, after, headers, steps };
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
        this.fail(`expected the columns ${COLUMNS.join(" | ")}, got ${line}`);
      this.hasColumns = true;
    }
  }

  private readHeader(line: string): void {
    const [, name = "", items = ""] = /^(\w+): *(.*)$/.exec(line) ?? [];
    if (this.hasColumns) this.fail(`expected a table row, got: ${line}`);
    if (!HEADERS.includes(name)) this.fail(`unknown header "${line}", expected one of ${HEADERS.join(", ")}`);
    if (this.headers.some((it) => it.name === name)) this.fail(`duplicate header "${name}"`);
    this.headers.push({ line: this.line, name, items: splitTopLevel(items, ",", this.fail) });
  }

  private readRow(cells: readonly string[]): void {
    const [when = "", who = "", action = "", outcome = ""] = cells;
    if (cells.length > COLUMNS.length) this.fail("a row has at most four cells");
    const { line } = this;
    if (who === "expect") {
      if (when !== "" || outcome !== "") this.fail("an expect row cannot have a time or a result");
      this.steps.push({ is: "expect", line, text: action });
    } else if (who === "and") this.readAnd(when, action, outcome);
    else if (who === "clock" && action === "epoch") {
      if (when !== "" || outcome !== "") this.fail("an epoch row cannot have a time or a result");
      this.steps.push({ is: "epoch", line });
    } else this.readAction(when, who, action, outcome);
  }

  private readAction(when: string, who: string, action: string, outcome: string): void {
    const { line } = this;
    if (when === "") this.fail("missing time: write = for the same time as the previous row");
    if (who === "") this.fail("missing sender");
    const row: Row = { line, who, operations: [], outcomes: [] };
    if (who !== "clock") row.operations.push(this.parseOperation(action));
    else if (action !== "waits") this.fail(`the clock's action must be waits or epoch, got ${action}`);
    else if (outcome === "") this.fail("missing result: list the timers that run, or write nothing");
    this.addOutcomes(row, outcome);
    if (when !== "=") {
      this.steps.push({ is: "block", line, when, rows: [row] });
      return;
    }
    const last = this.steps.at(-1);
    if (last?.is !== "block") return this.fail("= must directly follow a transaction or clock row");
    last.rows.push(row);
  }

  /** Reads an `and` row, which adds an operation to the previous transaction. */
  private readAnd(when: string, action: string, outcome: string): void {
    const last = this.steps.at(-1);
    const row = last?.is === "block" ? last.rows.at(-1) : undefined;
    if (row === undefined || row.operations.length === 0 || when !== "")
      return this.fail('an "and" row must follow a transaction and cannot have a time');
    row.operations.push(this.parseOperation(action));
    this.addOutcomes(row, outcome);
  }

  private parseOperation(text: string): StoryOperation {
    const [action = "", createdEntity, ...more] = text.split("->");
    const { head, fields } = headAndFields(action.trim(), this.fail);
    const [, times = "1", kind] = OPERATION.exec(head) ?? [];
    if (kind === undefined) return this.fail(`invalid operation "${head}"`);
    if (more.length > 0 || createdEntity?.trim() === "")
      this.fail("expected one -> followed by the names of the created entities");
    const creates = splitTopLevel(createdEntity ?? "", ",", this.fail).map((it) => this.createdEntity(it));
    return { line: this.line, kind, times: Number(times), fields, creates };
  }

  private createdEntity(text: string): StoryOperation["creates"][number] {
    const [word, name, ...more] = text.split(/\s+/);
    const kind = idKinds().find((it) => it === word);
    if (kind === undefined || name === undefined || more.length > 0)
      return this.fail(`invalid "${text}" after ->: expected an id kind (${idKinds()}) and a name`);
    return { kind, name };
  }

  private addOutcomes(row: Row, text: string): void {
    const { line } = this;
    for (const part of text === "nothing" ? [] : splitTopLevel(text, ";", this.fail)) {
      const outcome = this.outcome(part);
      const isResult = outcome.is === "ok" || outcome.is === "refused";
      if (isResult && row.operations.length === 0) this.fail("a clock row can only expect timers");
      if (isResult && row.outcomes.some((it) => it.outcome.is === "refused" || it.outcome.is === "ok"))
        this.fail("a transaction has only one result");
      row.outcomes.push({ line, operationIndex: Math.max(0, row.operations.length - 1), outcome });
    }
  }

  private outcome(text: string): Outcome {
    if (text === "ok") return { is: "ok" };
    const { head, fields } = headAndFields(text, this.fail);
    if (/^[A-Z][A-Z_]+$/.test(head)) return { is: "refused", name: head, fields };
    const [, runs, name] = /^(runs )?([a-z]\w*\.[A-Za-z]\w*)$/.exec(head) ?? [];
    if (name === undefined)
      return this.fail(`invalid result "${head}": expected ok, a refusal code, an event or runs TIMER`);
    return { is: runs === undefined ? "event" : "runs", name, fields };
  }
}

/** Returns numbered lines. A line that starts with `...` is appended to the previous one. */
function joinContinuations(lines: readonly string[]): readonly (readonly [number: number, text: string])[] {
  const rows: [number: number, text: string][] = [];
  for (const [i, line] of lines.entries()) {
    const [, more] = /^\s*\.\.\.\s*(.*)$/.exec(line) ?? [];
    const last = rows.at(-1);
    if (more === undefined || last === undefined) rows.push([i + 1, line]);
    else last[1] = `${last[1].trimEnd()} ${more}`;
  }
  return rows;
}

/** The stories of custom modules need no `rules` header, because the specification does not cover them. */
export function parseStory(file: string, text: string, { needsRules = true } = {}): Story {
  return new Parser(file).parse(text, needsRules);
}
