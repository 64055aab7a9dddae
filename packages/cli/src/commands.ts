/** Loads the code of one top-level command, so that a command does not pay for the others' start-up. */
import { domainsOf, loadTasks } from "@touchmark/importer/internal/catalog";
import { listsOf, readsOf } from "@touchmark/tasks/internal/reads";
import type { Command } from "commander";
import { addRecordCommands } from "./chain/nouns.ts";
import { BETA_DOMAINS, DOMAINS } from "./domains.ts";
import { readCommand } from "./session/read-command.ts";
import type { SessionOf } from "./session/session.ts";
import { commandOf } from "./session/suggestions.ts";
import { addTaskCommands } from "./session/task-command.ts";
import { addSignInFlag } from "./settings/auth.ts";
import { describeGroups, findCommand } from "./terminal/groups.ts";
import { inDomain } from "./terminal/hidden.ts";
import { type SharedCommandName, topLevelCommands } from "./top-level.ts";

interface Host {
  readonly sessionOf: SessionOf;
  readonly setExit: (code: number) => void;
  /** The domains that the network does not run. */
  readonly disabled: readonly string[];
  /** Whether to build the commands under `chain op NOUN`. They are half of the tree. */
  readonly needsVerbs: (noun: string) => boolean;
}

/** The summaries of the groups that belong to no domain. */
const SHARED_GROUPS = {
  "chain proof": "Export and verify state proofs",
  "chain tx": "Sign, send and inspect transactions",
  "config network": "Your saved networks",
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
};

type Add = (program: Command, host: Host) => Promise<void>;

const OTHER_COMMANDS: Readonly<Record<SharedCommandName | "design" | "production", Add>> = {
  inbox: async (program, { sessionOf }) => {
    (await import("./views/inbox.ts")).addInboxCommands(program, sessionOf);
  },
  dispute: async (program, { sessionOf, disabled }) => {
    const { addDisputeCommands } = await import("./views/disputes.ts");
    await addDisputeCommands(program, sessionOf, { disabled, beta: BETA_DOMAINS });
  },
  design: async (program, { sessionOf }) => {
    const { loadSharedReads } = await import("@touchmark/tasks/internal/views");
    readCommand((await loadSharedReads()).searchCatalogue)(program, sessionOf);
  },
  production: async (program, { sessionOf }) => {
    (await import("./views/labels.ts")).addLabelCommand(program, sessionOf);
  },
  integrations: async (program, { sessionOf }) => {
    (await import("./integrations/integrations.ts")).addIntegrationCommands(program, sessionOf);
    (await import("./domains/units/unit-export.ts")).addDidDocumentCommands(program, sessionOf);
  },
  key: async (program, { sessionOf }) => {
    (await import("./settings/key.ts")).addKeyCommands(program, sessionOf);
    (await import("./settings/auth.ts")).addAuthCommands(program, sessionOf);
  },
  config: async (program, { sessionOf }) => {
    (await import("./completion.ts")).addCompletionCommand(program, sessionOf);
    (await import("./settings/network.ts")).addNetworkCommands(program, sessionOf);
  },
  devnet: async (program, { sessionOf, setExit }) => {
    (await import("./devnet/command.ts")).addDevnetCommand(program, sessionOf, setExit);
  },
  node: async (program, { sessionOf, setExit }) => {
    (await import("./node/node.ts")).addNodeCommands(program, sessionOf, setExit);
    (await import("./node/node.ts")).addAuditCommand(program, sessionOf, setExit);
    (await import("./node/admin.ts")).addAdminCommands(program, sessionOf);
    (await import("./node/genesis.ts")).addGenesisCommands(program, sessionOf);
    (await import("./setup/index.ts")).addSetupCommands(program, sessionOf);
    (await import("./node/testnet.ts")).addTestnetCommand(program, sessionOf);
    (await import("./node/validator.ts")).addValidatorCommands(program, sessionOf);
    (await import("./node/validator-request.ts")).addValidatorRequestCommand(program, sessionOf);
    (await import("./node/custodian.ts")).addCustodianCommands(program, sessionOf);
    (await import("./monitoring/doctor.ts")).addDoctorCommand(program, sessionOf, setExit);
    (await import("./load/command.ts")).addLoadCommand(program, sessionOf, setExit);
  },
  chain: async (program, { disabled, needsVerbs, sessionOf }) => {
    (await import("./monitoring/top.ts")).addTopCommand(program, sessionOf);
    (await import("./chain/queries.ts")).addQueryCommands(program, sessionOf);
    (await import("./monitoring/network-commands.ts")).addNetworkCommands(program, sessionOf);
    (await import("./chain/queries.ts")).addEventsCommand(program, sessionOf);
    (await import("./chain/proof.ts")).addProofCommands(program, sessionOf);
    (await import("./chain/tx.ts")).addTransactionCommands(program, sessionOf);
    (await import("./chain/operations.ts")).addOperationCommands(program, sessionOf, needsVerbs, disabled);
  },
};

/** These commands do not read from a node. */
const LOCAL_COMMANDS: readonly string[] = ["config", "devnet", "key", "node"];

/** Adds these top-level commands with all their subcommands. */
export async function addTopLevelCommands(
  program: Command,
  names: readonly string[],
  host: Host,
): Promise<void> {
  const { sessionOf } = host;
  const domains = [...new Set(names.flatMap(domainsOf))];

  for (const { name, load } of DOMAINS) {
    if (!domains.some((it) => it.name === name)) continue;
    const loaded = await load?.();
    loaded?.addCommands(program, sessionOf);
  }
  for (const domain of domains) {
    for (const read of await readsOf(domain)) readCommand(read)(program, sessionOf);
  }
  for (const domain of domains) addTaskCommands(program, await loadTasks(domain), sessionOf);

  for (const [name, add] of Object.entries(OTHER_COMMANDS)) {
    if (names.includes(name)) await add(program, host);
  }

  const nouns = DOMAINS.flatMap((it) => it.nouns ?? []);
  const lists = await listsOf(domains);
  for (const name of names) addRecordCommands(program, sessionOf, name, nouns, lists);

  const groups = DOMAINS.flatMap((it) => Object.entries(it.groups ?? {}));
  const summaries = topLevelCommands(host.disabled).map((it) => [it.name, it.summary] as const);
  describeGroups(program, new Map([...summaries, ...Object.entries(SHARED_GROUPS), ...groups]));

  for (const command of program.commands) {
    if (!LOCAL_COMMANDS.includes(command.name())) addSignInFlag(command);
  }

  for (const domain of domains) {
    if (!BETA_DOMAINS.includes(domain.name)) continue;
    const tasks = await loadTasks(domain);
    const reads = await readsOf(domain);
    markCommands(program, domain.name, [...tasks, ...reads]);
  }
}

/** A domain's commands are its tasks, its reads, and everything in its groups. */
function markCommands(program: Command, domain: string, declared: readonly { name: string }[]): void {
  const {
    topLevel = [],
    nouns = [],
    groups = {},
    commands = [],
  } = DOMAINS.find((it) => it.name === domain) ?? {};
  const names = [...topLevel, ...declared].map((it) => commandOf(it.name));
  for (const path of [...names, ...nouns, ...commands, ...Object.keys(groups)]) {
    const { command, rest } = findCommand(program, path.split(" "));
    if (rest.length === 0) inDomain(domain, command);
  }
}
