/** The top-level commands. This file imports only declarations, so `touchmark --help` loads nothing else. */
import { DOMAINS } from "./domains.ts";
import type { TopLevelCommand } from "./session/domain.ts";

/** The commands that belong to no domain. */
const SHARED_COMMANDS = [
  { name: "inbox", position: 100, summary: "Show what waits for you" },
  { name: "dispute", position: 160, summary: "Open and decide disputes" },
  { name: "integrations", position: 235, summary: "EPCIS, Digital Link, passports and webhooks" },
  { name: "key", position: 315, summary: "Your signing keys" },
  { name: "config", position: 320, summary: "Your saved networks, and shell completion" },
  { name: "devnet", position: 325, summary: "Run a local test network" },
  { name: "node", position: 330, summary: "Set up, run, check, load-test and recover a node" },
  { name: "chain", position: 345, summary: "Status, blocks, events, proofs and raw transactions" },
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
