import { InputError } from "@touchmark/client";
import { type Control, Field, type FieldContext, type FieldKind } from "../runtime/field.ts";

interface TextKind<V> extends Pick<FieldKind<V>, "currencyOf" | "display" | "identify"> {
  readonly control?: Control;
  readonly argument?: string;
  parse(text: string, context: FieldContext): V | Promise<V>;
}

/** A value that is entered as text, such as a measurement. */
export function parsed<V extends object | string | number | bigint | boolean>(
  label: string,
  hint: string | undefined,
  { control = { kind: "text" }, argument = "text", parse, ...rest }: TextKind<NonNullable<V>>,
): Field<V> {
  const kind: FieldKind<NonNullable<V>> = {
    ...rest,
    control,
    argument,
    parse([entry], context) {
      if (typeof entry === "string") return parse(entry, context);
      throw new InputError(`"${label}" is not text`, "Enter text instead of a file.");
    },
  };
  return new Field<V>(kind, { label, hint, isRequired: true });
}
