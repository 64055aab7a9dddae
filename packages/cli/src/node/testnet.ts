import { join, resolve } from "node:path";
import { command } from "../session/command.ts";
import { checkHost, PORT_BASE_FLAG, parsePortBase } from "../session/node-address.ts";
import { usageError } from "../terminal/errors.ts";
import { chooseDomains, DOMAINS_FLAG, parseDomains } from "./domains-flag.ts";

const HOSTS_MAX = 31;

interface TestnetFlags {
  readonly portBase: string;
  readonly domains?: readonly string[];
}

export const addTestnetCommand = command("node testnet <directory> <hosts...>", {
  summary: "Create the node homes of a test network, one for each host. For containers and tests only",
  details:
    "The homes are node-0, node-1 and so on. The keys are unencrypted, and anyone can read the API over plain HTTP. The directory also holds the devnet's participants, for use with --home. A repeated command changes nothing.",
  examples: ["node testnet net node-0 node-1 node-2 node-3 --domains factory"],
  flags: [PORT_BASE_FLAG, DOMAINS_FLAG],
}).onSession(async (session, path: string, hosts: readonly string[], flags: TestnetFlags) => {
  for (const host of hosts) checkHost(host, "host");
  if (hosts.length > HOSTS_MAX || new Set(hosts).size < hosts.length) {
    throw usageError("invalid list of hosts", `Name up to ${HOSTS_MAX} hosts, each once.`);
  }

  // The devnet and its demos are large, and no other `node` command needs them.
  const { findDevnet, openTestnet } = await import("@touchmark/devnet");
  const directory = resolve(path);
  const plan = { directory, portBase: parsePortBase(flags.portBase), access: "public" } as const;

  // An existing network keeps its domains, so a repeated command needs no choice.
  const isNew = findDevnet({ ...plan, validators: hosts.length }) === undefined;
  const domains = isNew ? await chooseDomains(session, flags.domains) : parseDomains(flags.domains);

  const { chainId } = await openTestnet(session.io, { ...plan, domains }, hosts);
  session.out.record({ chainId, homes: hosts.map((_, index) => join(directory, `node-${index}`)) });
});
