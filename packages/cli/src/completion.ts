import { Argument, type Command } from "commander";
import type { SessionOf } from "./session/session.ts";
import { withExample } from "./terminal/flags.ts";
import { group } from "./terminal/groups.ts";
import { isOffered } from "./terminal/hidden.ts";

/** The words that can follow a command path such as `pay transfer`. */
interface Candidates {
  readonly words: readonly string[];
  /** The allowed values of each flag that accepts only a fixed set. */
  readonly values: ReadonlyMap<string, readonly string[]>;
}

function buildTable(command: Command, path = ""): ReadonlyMap<string, Candidates> {
  const table = new Map<string, Candidates>();
  const subcommands = command.commands.filter((it) => it.name() !== "help" && isOffered(it));
  const options = command.options.filter(isOffered);
  const flags = [...options.flatMap((it) => it.long ?? []), "--help"];
  const values = new Map(
    options.flatMap((it) => (it.long != null && it.argChoices ? [[it.long, it.argChoices] as const] : [])),
  );
  const choices = command.registeredArguments.flatMap((it) => it.argChoices ?? []);
  table.set(path, { words: [...subcommands.map((it) => it.name()), ...choices, ...flags], values });

  for (const subcommand of subcommands) {
    for (const [subpath, candidates] of buildTable(subcommand, `${path} ${subcommand.name()}`)) {
      table.set(subpath, candidates);
    }
  }
  return table;
}

type CompletionTable = ReadonlyMap<string, Candidates>;

interface Completions {
  readonly table: CompletionTable;
  readonly globalFlags: string;
}

/** Command and flag names contain only letters, digits and hyphens, so they need no shell escaping. */
function cases(table: CompletionTable, line: (words: readonly string[]) => string): string {
  return [...table]
    .flatMap(([path, { words, values }]) => [
      ...[...values].map(([flag, choices]) => `    "${path} ${flag}") ${line(choices)} ;;`),
      `    "${path}") ${line(words)} ;;`,
    ])
    .join("\n");
}

function pathPattern(table: CompletionTable): string {
  return [...table.keys()]
    .filter((it) => it !== "")
    .map((it) => `"${it}"`)
    .join("|");
}

function bash({ table, globalFlags }: Completions): string {
  return `_touchmark() {
  local cur=\${COMP_WORDS[COMP_CWORD]} last=\${COMP_WORDS[COMP_CWORD-1]} at="" words="" i
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "$at \${COMP_WORDS[i]}" in
      ${pathPattern(table)}) at="$at \${COMP_WORDS[i]}" ;;
    esac
  done
  _touchmark_words "$at $last" || { _touchmark_words "$at"; words="$words ${globalFlags}"; }
  COMPREPLY=($(compgen -W "$words" -- "$cur"))
}
_touchmark_words() {
  case "$1" in
${cases(table, (it) => `words="${it.join(" ")}"`)}
    *) return 1 ;;
  esac
}
complete -o default -F _touchmark touchmark
`;
}

function zsh({ table, globalFlags }: Completions): string {
  return `#compdef touchmark
_touchmark() {
  local last=\${words[CURRENT-1]} at="" found="" i
  for ((i = 2; i < CURRENT; i++)); do
    case "$at \${words[i]}" in
      ${pathPattern(table)}) at="$at \${words[i]}" ;;
    esac
  done
  _touchmark_words "$at $last" || { _touchmark_words "$at"; found="$found ${globalFlags}"; }
  compadd -- \${=found} || _files
}
_touchmark_words() {
  case "$1" in
${cases(table, (it) => `found="${it.join(" ")}"`)}
    *) return 1 ;;
  esac
}
(( $+functions[compdef] )) || { autoload -U compinit && compinit; }
compdef _touchmark touchmark
`;
}

function fish({ table, globalFlags }: Completions): string {
  const lines = [...table].flatMap(([path, { words, values }]) => [
    ...[...values].map(
      ([flag, choices]) => `    case "${path} ${flag}"; string split " " -- "${choices.join(" ")}"`,
    ),
    `    case "${path}"; string split " " -- "${words.join(" ")}"`,
  ]);
  const paths = [...table.keys()].filter((it) => it !== "").map((it) => `"${it}"`);
  return `function __touchmark_words
  switch "$argv[1]"
${lines.join("\n")}
    case "*"; return 1
  end
end
function __touchmark_at
  set -l at ""
  set -l paths ${paths.join(" ")}
  set -l typed (commandline -opc)
  for word in $typed[2..]
    contains -- "$at $word" $paths; and set at "$at $word"
  end
  echo $at
end
function __touchmark_chosen
  set -l typed (commandline -opc)
  __touchmark_words (__touchmark_at)" $typed[-1]"
end
function __touchmark
  __touchmark_chosen; and return
  __touchmark_words (__touchmark_at)
  string split " " -- "${globalFlags}"
end
complete -c touchmark -f -a "(__touchmark)"
complete -c touchmark -F -n "string match -q -- '-*' (commandline -opc)[-1]; and not __touchmark_chosen >/dev/null"
`;
}

const SHELLS = { bash, zsh, fish } as const;

/** Prints a self-contained completion script, so that completing a word starts no process. */
export function addCompletionCommand(program: Command, sessionOf: SessionOf): void {
  const command = group(program, "config")
    .command("completion")
    .addArgument(new Argument("<shell>", "Target shell").choices(Object.keys(SHELLS)))
    .description("Generate a completion script for bash, zsh or fish")
    .action((shell: keyof typeof SHELLS, _: object, self: Command) => {
      const globalFlags = program.options
        .filter(isOffered)
        .flatMap((it) => it.long ?? [])
        .join(" ");
      sessionOf(self).io.out(SHELLS[shell]({ table: buildTable(program), globalFlags }));
    });
  withExample(command, "config completion bash > ~/.touchmark-completion   # then source it from ~/.bashrc");
}
