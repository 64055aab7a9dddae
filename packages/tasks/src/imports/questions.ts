/** What an import asks when a file can be read in several ways. Each answer is one of the import's options. */
import { InputError } from "@touchmark/client";
import type { Prompt, TaskClient } from "../runtime/client.ts";
import { DATE_ORDERS, DECIMAL_MARKS, type Notation } from "./notation.ts";

export interface Answers extends Notation {
  readonly sheet?: string | undefined;
  /** 0 means that the file has no header. */
  readonly headerRow?: number | undefined;
  /** FIELD=COLUMN. The column "-" turns a field off. */
  readonly columns?: readonly string[] | undefined;
  /** FIELD=VALUE */
  readonly defaults?: readonly string[] | undefined;
  /** SPELLING=UNIT */
  readonly units?: readonly string[] | undefined;
  /** Conditions such as Status=Active. */
  readonly where?: readonly string[] | undefined;
}

export interface Question extends Omit<Prompt, "flag" | "prefix"> {
  readonly option: "sheet" | "decimal" | "dates" | "columns" | "defaults" | "units";
  /** The left side of the answer, if the option is a list of assignments. */
  readonly subject?: string;
}

export function withAnswer<T extends Answers>(answers: T, { option, subject }: Question, value: string): T {
  if (option === "sheet") return { ...answers, sheet: value };
  if (option === "decimal") return { ...answers, decimal: DECIMAL_MARKS.find((it) => it === value) };
  if (option === "dates") return { ...answers, dates: DATE_ORDERS.find((it) => it === value) };
  return { ...answers, [option]: [...(answers[option] ?? []), `${subject}=${value}`] };
}

const OPTION_NAMES: Partial<Record<Question["option"], string>> = {
  columns: "column",
  defaults: "default",
  units: "unit",
};
export const UNIT_CHOICES = ["pcs", "kg", "g", "t", "m", "mm", "l", "ml"].map((value) => ({
  value,
  label: value,
}));

export function defaultQuestion(subject: string, text: string, values: readonly string[]): Question {
  const choices = values.map((value) => ({ value, label: value }));
  return { text, option: "defaults", subject, choices, allowsOtherValues: true };
}

function prefixOf({ subject }: Question): string {
  return subject === undefined ? "" : `${subject}=`;
}

/** Asks the user, or fails with the options that answer the questions. */
export async function askAll<T extends Answers>(
  client: TaskClient,
  answers: T,
  questions: readonly Question[],
): Promise<T> {
  const prompts = questions.map(
    (it): Prompt => ({ ...it, flag: OPTION_NAMES[it.option] ?? it.option, prefix: prefixOf(it) }),
  );
  const values = await client.options.ask?.(prompts);
  if (values !== undefined)
    return questions.reduce((all, it, at) => withAnswer(all, it, values[at] ?? ""), answers);
  const lines = questions.map((question) => {
    const choices = [
      ...question.choices.map((it) => it.value),
      ...(question.allowsOtherValues ? ["VALUE"] : []),
    ];
    return `${question.text} Set the option "${question.option}" to one of: ${choices.map((it) => prefixOf(question) + it).join(", ")}.`;
  });
  throw new InputError("the file leaves a question open, so nothing was written", lines.join("\n"));
}
