/** YAML configuration files. Every error names the file, the line and the key. */
import {
  closestMatch,
  DURATION_FORMAT,
  type Duration,
  durationFromText,
  durationToText,
} from "@touchmark/core";
import { isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from "yaml";
import { InputError } from "./errors.ts";

interface ConfigFile {
  readonly name: string;
  readonly lines: LineCounter;
  readonly advice: string;
}

interface Entry {
  readonly name: unknown;
  readonly value: unknown;
}

/** A key that differs more is probably valid, and has not been read yet. */
const MISSPELLING_EDITS_MAX = 2;
const ABSOLUTE_PATH = /^(?:[/\\]|[A-Za-z]:)/;

function placeOf({ name, lines }: ConfigFile, node: unknown): string {
  return `${name}:${lines.linePos(isNode(node) ? (node.range?.[0] ?? 0) : 0).line}`;
}

function textOf(node: unknown): string | undefined {
  return isScalar(node) && node.value !== "" ? String(node.value) : undefined;
}

function isEmpty(node: unknown): boolean {
  return node === undefined || node === null || (isScalar(node) && node.value === "");
}

/**
 * A mapping in a configuration file. A getter returns undefined for a missing key, so a required key is read as
 * `section.text("url") ?? section.missing("url")`. Call `rejectUnknownKeys` on the root after reading.
 */
export class ConfigSection {
  private readonly file: ConfigFile;
  private readonly prefix: string;
  private readonly node: unknown;
  private readonly entries = new Map<string, Entry>();
  private readonly known = new Set<string>();
  private readonly children = new Map<string, ConfigSection>();

  private constructor(file: ConfigFile, prefix: string, node: unknown) {
    this.file = file;
    this.prefix = prefix;
    this.node = node;
    for (const { key, value } of isMap(node) ? node.items : []) {
      const text = textOf(key) ?? "";
      if (this.entries.has(text)) {
        throw new InputError(`${placeOf(file, key)}: Map keys must be unique`, file.advice);
      }
      this.entries.set(text, { name: key, value });
    }
  }

  /** `advice` is shown with errors that have no advice of their own, and should say where the format is described. */
  static parse(fileName: string, text: string, advice: string): ConfigSection {
    const lines = new LineCounter();
    // The failsafe schema keeps every value as text, so that `007` and `2.50` stay as they are written.
    const { errors, contents } = parseDocument(text, {
      schema: "failsafe",
      lineCounter: lines,
      prettyErrors: false,
      // The library's check takes quadratic work.
      uniqueKeys: false,
    });
    const [error] = errors;
    if (error !== undefined) {
      throw new InputError(`${fileName}:${lines.linePos(error.pos[0]).line}: ${error.message}`, advice);
    }
    if (!isEmpty(contents) && !isMap(contents)) {
      throw new InputError(`${fileName}: expected lines such as "key: value"`, advice);
    }
    return new ConfigSection({ name: fileName, lines, advice }, "", contents);
  }

  /** For a section whose keys the user chooses. */
  keys(): readonly string[] {
    return [...this.entries.keys()];
  }

  has(key: string): boolean {
    this.known.add(key);
    return this.entries.has(key);
  }

  /** For a key that takes either one value or a section. */
  isValue(key: string): boolean {
    return this.has(key) && textOf(this.entries.get(key)?.value) !== undefined;
  }

  text(key: string): string | undefined {
    if (!this.has(key)) return undefined;
    return textOf(this.entries.get(key)?.value) ?? this.fail(key, "expected one value");
  }

  /** A list, or one value. */
  texts(key: string): readonly string[] | undefined {
    if (!this.has(key)) return undefined;
    const value = this.entries.get(key)?.value;
    const items = isSeq(value) ? value.items : [value];
    return items.map((it) => textOf(it) ?? this.fail(key, "expected a list of values"));
  }

  /** `parse` returns undefined for invalid text. `expected` describes valid text, such as "an HTTP URL". */
  parsed<T>(key: string, expected: string, parse: (text: string) => T | undefined): T | undefined {
    const text = this.text(key);
    if (text === undefined) return undefined;
    return parse(text) ?? this.fail(key, `expected ${expected}, got ${JSON.stringify(text)}`);
  }

  choice<Choice extends string>(key: string, choices: readonly Choice[]): Choice | undefined {
    return this.parsed(key, `one of ${choices.join(", ")}`, (text) => choices.find((it) => it === text));
  }

  boolean(key: string): boolean | undefined {
    const choice = this.choice(key, ["true", "false"]);
    return choice === undefined ? undefined : choice === "true";
  }

  integer(key: string, min: number, max: number): number | undefined {
    return this.parsed(key, `a whole number from ${min} to ${max}`, (text) => {
      const value = /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
      return value >= min && value <= max ? value : undefined;
    });
  }

  duration(key: string, min: Duration, max: Duration): Duration | undefined {
    const value = this.parsed(key, `a ${DURATION_FORMAT}`, durationFromText);
    if (value === undefined || (value >= min && value <= max)) return value;
    return this.fail(key, `expected a duration from ${durationToText(min)} to ${durationToText(max)}`);
  }

  /** An HTTP or HTTPS URL without a final slash. */
  url(key: string): string | undefined {
    return this.parsed(key, "an http:// or https:// URL", (text) =>
      /^https?:\/\//.test(text) && URL.canParse(text) ? text.replace(/\/+$/, "") : undefined,
    );
  }

  /** A relative path starts from the directory of the configuration file. */
  path(key: string): string | undefined {
    const text = this.text(key);
    if (text === undefined || ABSOLUTE_PATH.test(text)) return text;
    return this.file.name.replace(/[^/\\]*$/, "") + text;
  }

  /** A missing section is empty. */
  section(key: string): ConfigSection {
    this.known.add(key);
    return this.child(key, key, this.entries.get(key)?.value);
  }

  /** A list of sections. A missing list is empty. */
  sections(key: string): readonly ConfigSection[] {
    const value = this.has(key) ? this.entries.get(key)?.value : undefined;
    if (isEmpty(value)) return [];
    if (!isSeq(value)) return this.fail(key, 'expected a list whose items start with "- "');
    return value.items.map((item, at) => this.child(key, `${key}[${at}]`, item));
  }

  /** The place of a key, such as `gateway.yaml:12: mqtt.url`. */
  sourceOf(key: string): string {
    return `${placeOf(this.file, this.entries.get(key)?.name ?? this.node)}: ${this.prefix}${key}`;
  }

  fail(key: string, message: string, advice = this.file.advice): never {
    throw new InputError(`${this.sourceOf(key)}: ${message}`, advice);
  }

  missing(key: string, advice = this.file.advice): never {
    const others = this.keys().filter((it) => !this.known.has(it));
    const misspelt = closestMatch(key, others, MISSPELLING_EDITS_MAX);
    if (misspelt !== undefined) return this.fail(misspelt, "unknown key", `Did you mean ${key}?`);
    return this.fail(key, "this key is required", advice);
  }

  /** Throws for the first key, at any depth, that no getter has asked for. */
  rejectUnknownKeys(): void {
    for (const key of this.keys().filter((it) => !this.known.has(it))) {
      const match = closestMatch(key, [...this.known]);
      this.fail(key, "unknown key", match === undefined ? this.file.advice : `Did you mean ${match}?`);
    }
    for (const child of this.children.values()) child.rejectUnknownKeys();
  }

  private child(key: string, name: string, node: unknown): ConfigSection {
    if (!isEmpty(node) && !isMap(node)) this.fail(key, 'expected indented lines such as "key: value"');
    const child = this.children.get(name) ?? new ConfigSection(this.file, `${this.prefix}${name}.`, node);
    this.children.set(name, child);
    return child;
  }
}
