/** What an import asks when a file can be read in several ways. Each answer is one of the import's options. */
import { InputError } from "@touchmark/client";
import type { Prompt, TaskClient } from "../runtime/client.ts";
import { DATE_ORDERS, DECIMAL_MARKS, type Notation } from "./notation.ts";

export const QUESTION_ROUNDS_MAX = 16;

export const QUANTITY_USES = ["skip", "add", "quarantine", "ignore"] as const;
export type QuantityUse = (typeof QUANTITY_USES)[number];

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
  /** COLUMN=USE, for the further columns of a stock list that have numbers. */
  readonly otherQuantities?: readonly string[] | undefined;
  /** Conditions such as Status=Active. */
  readonly where?: readonly string[] | undefined;
}

export interface Question extends Omit<Prompt, "flag" | "prefix"> {
  readonly option: "sheet" | "decimal" | "dates" | "columns" | "defaults" | "units" | "otherQuantities";
  /** The left side of the answer, if the option is a list of assignments and the choices do not include it. */
  readonly subject?: string;
}

export function withAnswer<T extends Answers>(answers: T, question: Question, value: string): T {
  const { option } = question;
  if (option === "sheet") return { ...answers, sheet: value };
  if (option === "decimal") return { ...answers, decimal: DECIMAL_MARKS.find((it) => it === value) };
  if (option === "dates") return { ...answers, dates: DATE_ORDERS.find((it) => it === value) };
  return { ...answers, [option]: [...(answers[option] ?? []), prefixOf(question) + value] };
}

const OPTION_NAMES: Partial<Record<Question["option"], string>> = {
  columns: "column",
  defaults: "default",
  units: "unit",
  otherQuantities: "other-quantity",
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

function promptOf(question: Question): Prompt {
  return { ...question, flag: OPTION_NAMES[question.option] ?? question.option, prefix: prefixOf(question) };
}

/** Answers each round with its first choices, so that one error can list the questions of all rounds. */
async function laterQuestions<T extends Answers>(
  given: T,
  first: readonly Question[],
  questionsAfter: (answers: T) => Promise<readonly Question[]>,
): Promise<readonly Question[]> {
  const all = [...first];
  const keyOf = (it: Question) => `${it.option} ${it.subject}`;
  let answers = given;
  let open = first;
  for (let round = 0; round < QUESTION_ROUNDS_MAX && open.length > 0; round++) {
    answers = open.reduce((sum, it) => withAnswer(sum, it, it.choices[0]?.value ?? "VALUE"), answers);
    const next = await questionsAfter(answers).catch((error: unknown) => {
      // An assumed answer may have caused the error. If not, the next run reports it.
      if (error instanceof InputError) return [];
      throw error;
    });
    open = next.filter((it) => !all.some((asked) => keyOf(asked) === keyOf(it)));
    all.push(...open);
  }
  return all.slice(first.length);
}

/** Asks the user, or fails with the options that answer these questions and the later ones. */
export async function askAll<T extends Answers>(
  client: TaskClient,
  answers: T,
  questions: readonly Question[],
  questionsAfter: (answers: T) => Promise<readonly Question[]>,
): Promise<T> {
  const findLater = () => laterQuestions(answers, questions, questionsAfter);
  const values = await client.options.ask?.(questions.map(promptOf), async () =>
    (await findLater()).map(promptOf),
  );
  if (values !== undefined) {
    return questions.reduce((sum, it, at) => withAnswer(sum, it, values[at] ?? ""), answers);
  }
  const all = [...questions, ...(await findLater())];
  const lines = all.map((question) => {
    const choices = [
      ...question.choices.map(({ value, label }) => (label === value ? value : `${value} (${label})`)),
      ...(question.allowsOtherValues ? ["VALUE"] : []),
    ];
    return `${question.text} Set the option "${question.option}" to one of: ${choices.map((it) => prefixOf(question) + it).join("; ")}.`;
  });
  throw new InputError(
    `the file leaves ${all.length === 1 ? "a question" : `${all.length} questions`} open, so nothing was written`,
    lines.join("\n"),
  );
}
