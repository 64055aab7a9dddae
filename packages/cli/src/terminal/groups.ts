/** Commands that only group other commands, such as `production lot`. */
import { catalog, derived } from "@touchmark/state";
import type { Command } from "commander";

const nouns = derived(() => new Map(catalog.manifests.flatMap((it) => Object.entries(it.commands))));

export function describeNoun(noun: string): string {
  return nouns().get(noun) ?? "";
}

/** For example "production lot" for "lot". The nouns of custom modules are under `chain`. */
export function groupOfNoun(noun: string, groups: readonly string[]): string | undefined {
  // Nodes submit evidence themselves, so it has commands only under `chain op`.
  if (!nouns().has(noun) || noun === "evidence") return undefined;
  return groups.find((it) => it.split(" ").at(-1) === noun) ?? `chain ${noun}`;
}

/** The command at this path, which is created if necessary. `describeGroups` adds its summary. */
export function group(program: Command, path: string): Command {
  const child = (parent: Command, name: string) =>
    parent.commands.find((it) => it.name() === name) ?? parent.command(name);
  return path.split(" ").reduce(child, program);
}

/** `summaries` are by path. Any other group is described as the noun that it is named after. */
export function describeGroups(parent: Command, summaries: ReadonlyMap<string, string>, prefix = ""): void {
  for (const child of parent.commands) {
    const path = prefix + child.name();
    if (child.description() === "") child.description(summaries.get(path) ?? describeNoun(child.name()));
    describeGroups(child, summaries, `${path} `);
  }
}

/** The deepest command that the first words name, and the remaining words. */
export function findCommand(
  command: Command,
  words: readonly string[],
): { readonly command: Command; readonly rest: readonly string[] } {
  const child = command.commands.find((it) => it.name() === words[0]);
  return child === undefined ? { command, rest: words } : findCommand(child, words.slice(1));
}
