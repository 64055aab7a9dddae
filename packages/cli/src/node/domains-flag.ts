import { DOMAIN_CHOICES, genesisDomains } from "@touchmark/client";
import type { Prompt } from "@touchmark/tasks";
import type { Session } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { collect } from "../terminal/flags.ts";
import { ask } from "../terminal/prompts.ts";

const PRESETS = DOMAIN_CHOICES.presets.map(({ name, domains }) => ({
  name,
  contents: domains.join(", ") || "only the required domains",
}));

const PROMPT: Prompt = {
  text: `Which optional domains does the network need? ${DOMAIN_CHOICES.warning}`,
  flag: "domains",
  prefix: "",
  choices: PRESETS.map(({ name, contents }) => ({ value: name, label: `${name}: ${contents}` })),
  allowsOtherValues: true,
};

function domainsFlag(note: string) {
  const names = PRESETS.map((it) => it.name).join(", ");
  return [
    "--domains <list>",
    `Optional domains: ${names}, or a list such as factory,finance (repeatable, ${note})`,
    collect,
  ] as const;
}

export const DOMAINS_FLAG = domainsFlag("asked for if omitted");
export const DEVNET_DOMAINS_FLAG = domainsFlag("default: all");

export function parseDomains(lists: readonly string[] | undefined): readonly string[] | undefined {
  return lists && genesisDomains(lists.join());
}

/** L-60: a new network has no default, because its founders can never remove a domain. */
export async function chooseDomains(
  { io, isJson }: Session,
  lists: readonly string[] | undefined,
): Promise<readonly string[]> {
  const given = parseDomains(lists);
  if (given !== undefined) return given;

  const answer = isJson ? undefined : await ask(io, PROMPT);
  if (answer !== undefined) return genesisDomains(answer);

  const width = Math.max(...PRESETS.map((it) => it.name.length));
  const advice = [
    "Repeat the command with a preset, or with a list such as --domains factory,finance:",
    ...PRESETS.map(({ name, contents }) => `  --domains ${name.padEnd(width)}  ${contents}`),
    DOMAIN_CHOICES.warning,
  ];
  throw usageError("a new network needs a choice of optional domains", advice.join("\n"));
}
