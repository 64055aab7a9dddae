/**
 * A field is one input of a task or a read. It is declared once, and commands, forms and the HTTP API all derive their
 * input from it. This file has the model. `fields/` has the kinds of field, and `input.ts` evaluates them.
 *
 * An entry is what a user supplies: text or a file. A value is what the task receives, such as an id or an amount in
 * minor units. An SDK caller passes values, so `parse` does not run for them.
 *
 *   entries --parse--> value --prepare--> value for the task --display--> text in the report
 *                                                            --identify--> part of the run's id
 *
 * A field has a kind and options. The kind has the functions above and a control, which tells a user interface what to
 * ask for. A form can replace the control with a richer editor, such as a table of rows, but still produces entries for
 * the same `parse`. The options have the label, the default and the field's place in a command or form.
 *
 * Fields are immutable, because tasks share them. Each modifier, such as `optional`, returns a copy.
 *
 * The same entries must identify the same request when a user repeats an interrupted task. If they did not, the repeat
 * would start a new run (`run.ts`) instead of resuming, and could pay twice. So the result of `identify` must not
 * depend on the time or the ledger, and a kind that resolves a name whose meaning can change must do so through
 * `FieldContext.lookUp`.
 */
import { InputError } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import type { CurrencyFormat } from "@touchmark/client/text";
import type { Id, Nanos } from "@touchmark/core";
import type { DomainName, Entity, Role } from "@touchmark/state";
import type { TaskClient } from "./client.ts";
import type { SummaryLine } from "./summary.ts";

/** What a user enters for a field. A checkbox that is set has the text "true". */
export type Entry = string | FileInput;

/** The participant for whom a record is looked up, or to whom a button is shown. */
export interface Viewer {
  readonly client: TaskClient;
  readonly now: Nanos;
  isMe(id: Id<"acct"> | undefined): boolean;
}

export interface RecordControl {
  readonly kind: "record";
  readonly entity: Entity;
  /** A picker lists designs first, because a company can have thousands of parts. */
  readonly prefersDesigns?: boolean | undefined;
  /** The task takes a lot for its whole batch, so a picker lists each batch once. */
  readonly isWholeBatch?: boolean | undefined;
  /** An id means one lot, but a batch number means all lots of the batch, so a picker offers that number. */
  readonly takesBatchNumber?: boolean | undefined;
  /** Replaces the picker's search, for a field that accepts only a few known records. */
  onlyOptions?(client: TaskClient): Promise<readonly ControlOption[]>;
  /** Further values that a picker offers, which are not records of the entity. */
  otherOptions?(client: TaskClient, text: string): Promise<readonly ControlOption[]>;
  /** Whether the viewer can use this record in the field. */
  fits(record: unknown, viewer: Viewer, id: Uint8Array): boolean | Promise<boolean>;
}

export interface ControlOption {
  readonly value: string;
  readonly label: string;
}

/** How the CLI and the web app ask for a value. */
export type Control =
  | { readonly kind: "text" | "paragraph" | "number" | "money" | "currency" | "flag" }
  | { readonly kind: "duration"; readonly acceptsDate?: boolean }
  | { readonly kind: "choice"; readonly choices: readonly string[]; readonly isFlags: boolean }
  /** A form lists the values that `load` returns. A command takes text. */
  | {
      readonly kind: "options";
      load(client: TaskClient): readonly ControlOption[] | Promise<readonly ControlOption[]>;
    }
  | { readonly kind: "participant"; readonly role: Role | undefined; readonly acceptsOutside?: boolean }
  | {
      readonly kind: "file";
      readonly accept: string | undefined;
      /** Words that the user can enter instead of a file. */
      readonly presets?: readonly string[];
      /** Whether a command's argument names a record instead of a file. */
      readonly isName?: (word: string) => boolean;
    }
  | RecordControl
  /** The caller passes the value. Users cannot enter it. */
  | { readonly kind: "provided" };

export interface Column {
  /** Precedes the cell in the entry, such as "=". */
  readonly prefix: string;
  readonly label: string;
  readonly editor: Editor;
  readonly example?: string;
  readonly isOptional?: boolean;
}

export interface RowEditor {
  readonly kind: "row";
  /** Completes "Add a". */
  readonly noun: string;
  readonly columns: readonly Column[];
}

/** How a form asks for a value. It has more controls than a command, which takes the others as text. */
export type Editor =
  Control | RowEditor | { readonly kind: "quantity" | "measurement" | "percent" | "date" | "time" };

/** A function chooses by the texts of the form's other fields. */
type EditorChoice = Editor | ((textOf: (field: string) => string) => Editor | undefined);

export interface FieldContext {
  readonly client: TaskClient;
  /** The value of another field of the same task. */
  valueOf<V>(field: Field<V, boolean>): Promise<V>;
  /** The currency of the task's amounts: the one that the user names, the record's, or the network's only one. */
  currency(): Promise<CurrencyFormat>;
  /** Looks up a name. While the task is unfinished, a retry gets the first answer, whatever the name means by then. */
  lookUp(name: string, find: () => Promise<string>): Promise<string>;
  /** The records that fields have chosen among several with one name. The user confirms them before the first signature. */
  readonly choices: SummaryLine[];
}

export interface FieldKind<V> {
  readonly control: Control;
  /** Names the value in the help, such as "amount" in `--price <amount>`. */
  readonly argument: string;
  /** `entries` has one item unless the field is a list. Throws `InputError`. */
  parse(entries: readonly Entry[], context: FieldContext): V | Promise<V>;
  /** The value for a message, such as "2.50 EUR". The default is an empty string. */
  display?(value: V, context: FieldContext): string | Promise<string>;
  /** Completes a value before the task runs, for example with a file's digest. */
  prepare?(value: V, context: FieldContext): Promise<V>;
  /** The currency that the value implies, if the user names none. */
  currencyOf?(value: V, context: FieldContext): Promise<string | undefined>;
  /** What identifies the value when a task resumes. It must not depend on the time or the ledger. The default is the value. */
  identify?(value: V): unknown;
}

interface Member {
  readonly hint: string;
  /** Precedes the member in the text, such as "=". */
  readonly prefix?: string;
  readonly isOptional?: boolean;
  readonly isList?: boolean;
}

/** The members of a string such as "PIN-8=500 at 0.12", in order. Over HTTP, the entry is a JSON object. */
export interface Structure {
  /** The name of its class in generated clients. */
  readonly name: string;
  readonly members: Readonly<Record<string, Member>>;
}

export interface FieldOptions {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly isRequired: boolean;
  /** Parsed if the value is left out. */
  readonly defaultText?: string;
  /** A currency field that is left out gets the currency of the task, unless it is optional. */
  readonly isInferred?: boolean;
  readonly isList?: boolean;
  readonly structure?: Structure;
  readonly editor?: EditorChoice;
  readonly isPositional?: boolean;
  /** The command's flag, without dashes. The default is the field's name with hyphens. */
  readonly flag?: string;
  /** The heading under which the help lists the field. A form shows these sections collapsed. */
  readonly section?: string;
  /** A form hides the field if its page has fixed one of these fields. */
  readonly hiddenBy?: readonly string[];
  /** Help, forms and OpenAPI omit the field unless the network runs this optional domain. */
  readonly domain?: DomainName;
  /** The field applies only if another field has one of these texts. */
  readonly condition?: { readonly field: string; readonly texts: readonly string[] };
}

export class Field<V, IsRequired extends boolean = true> {
  readonly kind: FieldKind<NonNullable<V>>;
  readonly options: FieldOptions & { readonly isRequired: IsRequired };

  constructor(kind: FieldKind<NonNullable<V>>, options: FieldOptions & { readonly isRequired: IsRequired }) {
    this.kind = kind;
    this.options = options;
  }

  /** The value is undefined if it is left out. Say in the hint what that means. */
  optional(): Field<V | undefined, false> {
    return new Field<V | undefined, false>(this.kind, {
      ...this.options,
      isRequired: false,
      isInferred: false,
    });
  }

  default(defaultText: string): Field<V, false> {
    return new Field<V, false>(this.kind, { ...this.options, isRequired: false, defaultText });
  }

  /** An argument of the command instead of a flag. */
  positional(): Field<V, IsRequired> {
    return this.with({ isPositional: true });
  }

  flag(flag: string): Field<V, IsRequired> {
    return this.with({ flag });
  }

  structured(structure: Structure): Field<V, IsRequired> {
    return this.with({ structure });
  }

  /** Replaces the control that a form derives from the field's notation. */
  inForm(editor: EditorChoice): Field<V, IsRequired> {
    return this.with({ editor });
  }

  under(section: string): Field<V, IsRequired> {
    return this.with({ section });
  }

  inDomain(domain: DomainName): Field<V, IsRequired> {
    return this.with({ domain });
  }

  /** For a field that only helps to find the value of other fields, or that replaces them. */
  hiddenBy(...fields: readonly string[]): Field<V, IsRequired> {
    return this.with({ hiddenBy: fields });
  }

  /** Shows and accepts the field only if the field named `field` has one of these texts. Call it last. */
  onlyIf(field: string, ...texts: readonly string[]): Field<V | undefined, false>;
  onlyIf(field: string, ...texts: readonly string[]): Field<V | undefined, boolean> {
    return this.with({ condition: { field, texts } });
  }

  /** One or more values. A list above `itemsMax` is refused before any value is looked up. */
  list(itemsMax = Number.POSITIVE_INFINITY): Field<readonly NonNullable<V>[], IsRequired> {
    const { kind, options } = this;
    const each = async <T, U>(items: readonly T[], map: (item: T) => U | Promise<U>): Promise<U[]> => {
      const results: U[] = [];
      for (const it of items) results.push(await map(it));
      return results;
    };
    return new Field<readonly NonNullable<V>[], IsRequired>(
      {
        control: kind.control,
        argument: kind.argument,
        async parse(entries, context) {
          if (entries.length > itemsMax) {
            throw new InputError(
              `"${options.label}" has ${entries.length} values`,
              `Give at most ${itemsMax}.`,
            );
          }
          return await each(entries, (it) => kind.parse([it], context));
        },
        display: async (values, context) =>
          (await each(values, (it) => kind.display?.(it, context) ?? "")).join(", "),
        prepare: (values, context) => each(values, (it) => kind.prepare?.(it, context) ?? it),
        ...(kind.currencyOf && {
          currencyOf: async ([first], context) =>
            first === undefined ? undefined : await kind.currencyOf?.(first, context),
        }),
        identify: (values) => values.map((it) => (kind.identify ? kind.identify(it) : it)),
      },
      { ...options, isList: true },
    );
  }

  private with(options: Omit<Partial<FieldOptions>, "isRequired">): Field<V, IsRequired> {
    return new Field(this.kind, { ...this.options, ...options });
  }
}

/** A field whose value type is not known. */
export interface AnyField {
  readonly kind: FieldKind<unknown>;
  readonly options: FieldOptions;
}

export type Fields = Readonly<Record<string, AnyField>>;

type ValueOfField<F> = F extends Field<infer V, boolean> ? V : never;
type RequiredNames<F> = {
  [Name in keyof F]: F[Name] extends { options: { isRequired: true } } ? Name : never;
}[keyof F];

/** The values that a task's body receives. Defaults have been applied. */
export type Values<F> = { readonly [Name in keyof F]: ValueOfField<F[Name]> };

/** The values that a caller of the SDK passes. */
export type Input<F> = Pick<Values<F>, RequiredNames<F>> & {
  readonly [Name in Exclude<keyof F, RequiredNames<F>>]?: ValueOfField<F[Name]> | undefined;
};

/** Throws if one of these fields has a value, which the task would otherwise ignore for this `subject`. */
export function refuseFields<F extends Fields>(
  fields: F,
  values: Values<F>,
  names: readonly (keyof F)[],
  subject: string,
  advice = "Leave it out.",
): void {
  const given = names.find((it) => values[it] !== undefined);
  if (given !== undefined) {
    throw new InputError(
      `"${fields[given]?.options.label}" does not apply to ${subject}`,
      advice,
      "NOT_APPLICABLE",
    );
  }
}
