/** The top-level commands. This file imports only declarations, so `touchmark --help` loads nothing else. */
import { DOMAINS } from "./domains.ts";
import type { TopLevelCommand } from "./session/domain.ts";

/** The commands that belong to no domain. */
const SHARED_COMMANDS = [
  { name: "inbox", position: 100, summary: "Show what waits for you" },
  { name: "search", position: 105, summary: "Find designs" },
  { name: "label", position: 220, summary: "Labels for pieces, units and pallets" },
  { name: "integrations", position: 235, summary: "EPCIS, Digital Link, passports and webhooks" },
  { name: "key", position: 315, summary: "Your signing keys" },
  { name: "network", position: 320, summary: "Your saved networks" },
  { name: "devnet", position: 325, summary: "Run a local test network" },
  { name: "node", position: 330, summary: "Set up, run, back up and recover a node" },
  { name: "doctor", position: 335, summary: "Check a node, and print each problem with its fix" },
  { name: "top", position: 340, summary: "Watch the network live" },
  { name: "chain", position: 345, summary: "Status, blocks, events, proofs and raw transactions" },
  { name: "load", position: 350, summary: "Run a load test" },
  { name: "completion", position: 355, summary: "Print a completion script for bash, zsh or fish" },
] as const satisfies readonly TopLevelCommand[];

export type SharedCommandName = (typeof SHARED_COMMANDS)[number]["name"];

function headingOf({ position }: TopLevelCommand): string {
  if (position < 200) return "Buying and selling";
  return position < 300 ? "Making and servicing" : "Members and networks";
}

/** With the topic "c", "A and b" becomes "A, b and c". */
function summaryOf({ name, summary }: TopLevelCommand, disabled: readonly string[]): string {
  const topics = DOMAINS.filter((it) => !disabled.includes(it.name)).flatMap((it) => it.topics?.[name] ?? []);
  return topics.reduce((text, topic) => `${text.replace(" and ", ", ")} and ${topic}`, summary);
}

const COMMANDS: readonly (TopLevelCommand & { readonly domain?: string })[] = [
  ...SHARED_COMMANDS,
  ...DOMAINS.flatMap(({ name, topLevel = [] }) => topLevel.map((it) => ({ ...it, domain: name }))),
].sort((a, b) => a.position - b.position);

export const TOP_LEVEL_NAMES = COMMANDS.map((it) => it.name);

/** Every command. The summaries omit the topics of the `disabled` domains. */
export function topLevelCommands(disabled: readonly string[]) {
  return COMMANDS.map((it) => ({ ...it, heading: headingOf(it), summary: summaryOf(it, disabled) }));
}
