/** Reads the commands of a guide from its `sh` blocks. It understands only the shell syntax that guides need. */

export interface ShellCommand {
  /** The command as written. */
  readonly source: string;
  readonly words: readonly string[];
  /** The file after `>`. */
  readonly output: string | undefined;
  /** The body of a here-document. */
  readonly input: string;
  /** Set by the comment `# fails`. */
  readonly mustFail: boolean;
}

export interface Block {
  readonly commands: readonly ShellCommand[];
  /** The lines of the `text` block that follows the commands. */
  readonly expected: readonly string[];
}

const FENCE = /^```(\w*)\n(.*?)^```$/gms;
const HERE_DOCUMENT = / ?<<'?EOF'?/;
const WORD = /#.*|(?:[^\s"']|"[^"]*"|'[^']*')+|\S/g;
/** Outside quotes, a real shell would treat these differently. */
const UNSUPPORTED = /[|&;$`()*<"']/;

export function parsePage(markdown: string): readonly Block[] {
  const fences = [...markdown.matchAll(FENCE)];
  return fences.flatMap(([, language, body = ""], at) => {
    if (language !== "sh") return [];
    const [, nextLanguage, next = ""] = fences[at + 1] ?? [];
    const expected = nextLanguage === "text" ? next.split("\n").filter((it) => it.trim() !== "") : [];
    return [{ commands: parseScript(body), expected }];
  });
}

function parseScript(script: string): readonly ShellCommand[] {
  const lines = script.replaceAll(/\\\n\s*/g, "").split("\n");
  const commands: ShellCommand[] = [];
  for (let source = lines.shift(); source !== undefined; source = lines.shift()) {
    const body = HERE_DOCUMENT.test(source) ? lines.splice(0, lines.indexOf("EOF") + 1).slice(0, -1) : [];
    const tokens: readonly string[] = source.replace(HERE_DOCUMENT, "").match(WORD) ?? [];
    const words = tokens.filter((it) => !it.startsWith("#")).map(unquote);
    const redirection = tokens.indexOf(">");
    const output = redirection < 0 ? undefined : words.splice(redirection, 2)[1];
    const mustFail = tokens.some((it) => it.startsWith("# fails"));
    const input = body.map((it) => `${it}\n`).join("");
    if (words.length > 0) commands.push({ source, words, output, input, mustFail });
  }
  return commands;
}

function unquote(token: string): string {
  const quoted = /"([^"]*)"|'([^']*)'/g;
  if (UNSUPPORTED.test(token.replaceAll(quoted, ""))) throw new Error(`unsupported shell syntax: ${token}`);
  return token.replaceAll(quoted, "$1$2");
}

/** The expected lines that the output lacks. `…` matches anything within a line, and spacing is ignored. */
export function missingLines(output: string, expected: readonly string[]): readonly string[] {
  const collapse = (text: string) => text.replaceAll(/[ \t]+/g, " ").trim();
  const actual = collapse(output);
  return expected.filter((line) => {
    const parts = line.split("…").map((it) => collapse(it).replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
    return !new RegExp(parts.join(".*")).test(actual);
  });
}
