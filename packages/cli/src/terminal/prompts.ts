/** Asks a task's questions on the terminal. Without one, the error has the flag for each answer. */
import { printable, shellQuote } from "@touchmark/client/text";
import type { Prompt } from "@touchmark/tasks";
import { usageError } from "./errors.ts";
import type { Io } from "./io.ts";

function describe({ text, flag, prefix, choices, allowsOtherValues }: Prompt, hasNumbers: boolean): string {
  const lines = choices.map(({ value, label }, at) => {
    const option = `--${flag} ${shellQuote(prefix + value)}`;
    if (hasNumbers) return `  ${at + 1}) ${label} (${option})`;
    return label === value ? `  ${option}` : `  ${option}  (${label})`;
  });
  if (allowsOtherValues) {
    lines.push(`  ${hasNumbers ? "Or type a value, as in " : ""}--${flag} ${shellQuote(`${prefix}VALUE`)}`);
  }
  return [text, ...lines].map(printable).join("\n");
}

/** Resolves to undefined if there is no terminal, or if the answer is empty. */
export async function ask(io: Pick<Io, "prompt">, prompt: Prompt): Promise<string | undefined> {
  const answer = await io.prompt?.(`${describe(prompt, true)}\nAnswer: `);
  if (!answer) return undefined;
  const choice =
    prompt.choices.find((_, at) => answer === String(at + 1)) ??
    prompt.choices.find((it) => it.value === answer);
  return choice?.value ?? (prompt.allowsOtherValues ? answer : await ask(io, prompt));
}

export async function askPrompts(
  io: Pick<Io, "prompt">,
  prompts: readonly Prompt[],
  findLater: () => Promise<readonly Prompt[]>,
  mayAsk: boolean,
): Promise<readonly string[]> {
  const answers: string[] = [];
  for (const prompt of prompts) {
    const answer = mayAsk ? await ask(io, prompt) : undefined;
    if (answer === undefined) {
      const all = [...prompts, ...(await findLater())];
      throw usageError(
        `${all.length === 1 ? "a question is" : `${all.length} questions are`} open, so nothing was written`,
        [...all.map((it) => describe(it, false)), "Repeat the command with one flag for each question."].join(
          "\n",
        ),
      );
    }
    answers.push(answer);
  }
  return answers;
}
