/** What an import asks when a file can be read in several ways. Each answer is one of the import's options. */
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

export interface Question {
  readonly text: string;
  readonly option: "sheet" | "decimal" | "dates" | "columns" | "defaults" | "units";
  /** The left side of the answer, if the option is a list of assignments. */
  readonly subject?: string;
  /** The most likely choice is first. */
  readonly choices: readonly { readonly value: string; readonly label: string }[];
  readonly allowsOtherValues?: boolean;
}

export function withAnswer<T extends Answers>(answers: T, { option, subject }: Question, value: string): T {
  if (option === "sheet") return { ...answers, sheet: value };
  if (option === "decimal") return { ...answers, decimal: DECIMAL_MARKS.find((it) => it === value) };
  if (option === "dates") return { ...answers, dates: DATE_ORDERS.find((it) => it === value) };
  return { ...answers, [option]: [...(answers[option] ?? []), `${subject}=${value}`] };
}
