import { closestMatch, propertiesOf } from "@touchmark/core";
import { UsageError } from "./flags.ts";

/** An error quotes this much of a wrong value. */
const QUOTED_CHARS_MAX = 60;

/** A value in a JSON file. Each getter checks it, and its error names the file, the field and the valid values. */
export class JsonField {
  readonly value: unknown;
  private readonly file: string;
  /** Such as `regions[0].name`. Empty for the whole file. */
  private readonly path: string;

  constructor(file: string, path: string, value: unknown) {
    this.file = file;
    this.path = path;
    this.value = value;
  }

  /** This field, or undefined if the file lacks it. */
  get optional(): JsonField | undefined {
    return this.value === undefined ? undefined : this;
  }

  fail(message: string): never {
    throw new UsageError(`${this.file}: ${this.path === "" ? "the file" : this.path} ${message}`);
  }

  text(): string {
    const { value } = this;
    return typeof value === "string" && value !== "" ? value : this.expected("a string that is not empty");
  }

  choice<Choice extends string>(choices: readonly Choice[]): Choice {
    const choice = choices.find((it) => it === this.value);
    return choice ?? this.expected(choices.map((it) => `"${it}"`).join(" or "));
  }

  number(min: number, max: number, advice?: string): number {
    const { value } = this;
    if (typeof value === "number" && value >= min && value <= max) return value;
    return this.expected(`a number from ${min} to ${max}`, advice);
  }

  integer(min: number, max: number, advice?: string): number {
    const { value } = this;
    if (typeof value === "number" && Number.isInteger(value) && value >= min && value <= max) return value;
    return this.expected(`an integer from ${min} to ${max}`, advice);
  }

  /** `items` describes the items in the plural. */
  list(lengthMin: number, lengthMax: number, items: string): readonly JsonField[] {
    const { value } = this;
    if (Array.isArray(value) && value.length >= lengthMin && value.length <= lengthMax) {
      return value.map((item, at) => new JsonField(this.file, `${this.path}[${at}]`, item));
    }

    const length = lengthMin === lengthMax ? lengthMin : `${lengthMin} to ${lengthMax}`;
    return this.expected(`a list of ${length} ${items}`);
  }

  /** An object whose keys the user chooses. */
  entries(lengthMax: number, example: string): readonly (readonly [key: string, field: JsonField])[] {
    const keys = this.keys ?? [];
    if (keys.length > 0 && keys.length <= lengthMax) return keys.map((key) => [key, this.child(key)]);
    return this.expected(`an object with 1 to ${lengthMax} entries, such as ${example}`);
  }

  /** An object that has no other keys than these. Returns a function that looks up its fields. */
  object<Key extends string>(known: readonly Key[]): (key: Key) => JsonField {
    const keys = this.keys ?? this.expected(`an object with the fields ${known.join(", ")}`);
    const unknown = keys.find((key) => !known.some((it) => it === key));
    if (unknown !== undefined) {
      const match = closestMatch(unknown, known) ?? known[0];
      this.child(unknown).fail(`is not a field. Did you mean ${match}? The fields are ${known.join(", ")}.`);
    }
    return (key) => this.child(key);
  }

  private get keys(): readonly string[] | undefined {
    const { value } = this;
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    return isObject ? Object.keys(value) : undefined;
  }

  private child(key: string): JsonField {
    const path = this.path === "" ? key : `${this.path}.${key}`;
    return new JsonField(this.file, path, propertiesOf(this.value)[key]);
  }

  private expected(description: string, advice?: string): never {
    if (this.value === undefined) return this.fail(`is missing. Add it as ${description}.`);

    const actual = JSON.stringify(this.value).slice(0, QUOTED_CHARS_MAX);
    return this.fail(`must be ${description}, got ${actual}.${advice === undefined ? "" : ` ${advice}`}`);
  }
}
