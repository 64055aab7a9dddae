/** Commands that only group other commands, such as `production lot`. */
import { derived, MANIFESTS } from "@touchmark/state";
import type { Command } from "commander";
import { TOP_LEVEL_SUMMARIES } from "./top-level.ts";

/** The group of each of the ledger's nouns. */
const NOUN_GROUPS: readonly string[] = [
  "certification accreditation",
  "certification assessor",
  "certification audit",
  "certification certificate",
  "certification programme",
  "certification standard",
  "channel",
  "channel disclosure",
  "design",
  "design kit",
  "design licence",
  "file",
  "finance advance",
  "finance invoice",
  "finance receivable",
  "finance reward",
  "governance arbiter",
  "governance proposal",
  "node custodian",
  "node validator",
  "order",
  "part",
  "participant",
  "participant approval",
  "participant application",
  "participant credential",
  "participant delegation",
  "participant notification",
  "participant session",
  "pay",
  "pay currency",
  "production batch",
  "production job",
  "production lot",
  "production machine",
  "purchase",
  "service",
  "service core",
  "service meter",
  "service recall",
  "service warranty",
  "shipment",
  "shop review",
  "trade bid",
  "trade contract",
  "trade offer",
  "trade rfq",
  "unit",
  "unit code",
  "unit gtin",
  "unit seal",
];

/** The summaries of the groups that are not named after a noun of the ledger. */
const SUMMARIES: Readonly<Record<string, string>> = {
  "chain proof": "Export and verify state proofs",
  "chain tx": "Sign, send and inspect transactions",
  "channel module": "Inspect and install the custom modules of a channel",
  "design contest": "Contest the authorship of a design",
  "design sale": "Sell a design with all its versions",
  "governance follower": "Show the followers that the validators have admitted",
  "governance parameter": "Show the network's governance parameters",
  "governance proposal create": "Open a proposal and vote for it, as a validator's operator",
  "governance timer": "Show the timers that a bug in the ledger has parked",
  "integrations bank": "Import bank statements and review their entries, as an issuer",
  "integrations key": "Manage the API keys of the integration server",
  "integrations webhook": "Send ledger events to other systems",
  "node admin": "Control the running node in --home or --channel (same host, same user)",
  "node admin api-key": "Manage API keys, which can read every record on this node",
  "node admin file": "Inspect, verify and block the files that this node stores",
  "node audit": "Audit a stopped node's data",
  "node genesis": "Build a genesis file entry by entry, for scripts",
  "node service": "Run a node as a systemd service",
  "node setup": "Found a network with other organisations, or join a running one",
  "part bill": "Set and show a part's bill of materials",
  "participant auditor": "Let an auditor read your records for a limited time",
  "participant staff": "Let people work for your company, with roles and limits",
  "pay hold": "Set money aside, and release it later",
  "shop card": "Publish your prices as a maker, or withdraw them",
  "unit chip": "Manage software chips, which `touchmark unit seal` uses as seals",
  "unit ntag": "Use NTAG 424 DNA tags, which phones can read, as seals",
};

const nouns = derived(() => new Map(MANIFESTS.flatMap((it) => Object.entries(it.commands))));

export function describeNoun(noun: string): string {
  return nouns().get(noun) ?? "";
}

/** For example "production lot" for "lot". The nouns of custom modules are under `chain`. */
export function groupOfNoun(noun: string): string | undefined {
  // Nodes submit evidence themselves, so it has commands only under `chain op`.
  if (!nouns().has(noun) || noun === "evidence") return undefined;
  return NOUN_GROUPS.find((it) => it.split(" ").at(-1) === noun) ?? `chain ${noun}`;
}

/** The command at this path, which is created if necessary. */
export function group(program: Command, path: string): Command {
  const words = path.split(" ");
  return words.reduce((parent, name, at) => {
    const prefix = words.slice(0, at + 1).join(" ");
    const summary = TOP_LEVEL_SUMMARIES.get(prefix) ?? SUMMARIES[prefix] ?? describeNoun(name);
    return parent.commands.find((it) => it.name() === name) ?? parent.command(name).description(summary);
  }, program);
}
