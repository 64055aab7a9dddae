/** Loads the code of one top-level command, so that a command does not pay for the others' start-up. */
import { DOMAINS, type DomainName, domainsOf } from "@touchmark/tasks/domains";
import type { Command } from "commander";
import { addRecordCommands } from "./chain/nouns.ts";
import type { SessionOf } from "./session/session.ts";
import { addTaskCommands } from "./session/task-command.ts";
import { addSignInFlag } from "./settings/auth.ts";
import type { TopLevelName } from "./terminal/top-level.ts";

interface Host {
  readonly sessionOf: SessionOf;
  readonly setExit: (code: number) => void;
  /** Whether to build the commands under `chain op NOUN`. They are half of the tree. */
  readonly needsVerbs: (noun: string) => boolean;
}

interface DomainCommands {
  addCommands(program: Command, sessionOf: SessionOf): void;
}

/** The commands of a domain that are not tasks: those that only read, and those that need a local process. */
const DOMAIN_COMMANDS: Readonly<Partial<Record<DomainName, () => Promise<DomainCommands>>>> = {
  identity: () => import("./identity/index.ts"),
  payments: () => import("./payments/index.ts"),
  files: () => import("./files/index.ts"),
  governance: () => import("./governance/index.ts"),
  designs: () => import("./designs/index.ts"),
  parts: () => import("./parts/index.ts"),
  trade: () => import("./trade/index.ts"),
  purchasing: () => import("./purchasing/index.ts"),
  shop: () => import("./shop/index.ts"),
  messages: () => import("./messages/index.ts"),
  production: () => import("./production/index.ts"),
  units: () => import("./units/index.ts"),
  service: () => import("./service/index.ts"),
  recalls: () => import("./recalls/index.ts"),
  contracts: () => import("./contracts/index.ts"),
  invoices: () => import("./invoices/index.ts"),
  remanufacture: () => import("./remanufacture/index.ts"),
  rewards: () => import("./rewards/index.ts"),
  channels: () => import("./channels/index.ts"),
};

type Add = (program: Command, host: Host) => Promise<void>;

const OTHER_COMMANDS: Readonly<Partial<Record<TopLevelName, Add>>> = {
  inbox: async (program, { sessionOf }) => {
    (await import("./views/inbox.ts")).addInboxCommands(program, sessionOf);
  },
  search: async (program, { sessionOf }) => {
    (await import("./views/search.ts")).addSearchCommands(program, sessionOf);
  },
  trade: async (program, { sessionOf }) => {
    (await import("./views/search.ts")).addMatchCommand(program, sessionOf);
  },
  production: async (program, { sessionOf }) => {
    (await import("./views/stock.ts")).addStockCommand(program, sessionOf);
  },
  label: async (program, { sessionOf }) => {
    (await import("./views/labels.ts")).addLabelCommand(program, sessionOf);
  },
  integrations: async (program, { sessionOf }) => {
    (await import("./integrations/integrations.ts")).addIntegrationCommands(program, sessionOf);
    (await import("./units/unit-export.ts")).addDidDocumentCommands(program, sessionOf);
  },
  key: async (program, { sessionOf }) => {
    (await import("./settings/key.ts")).addKeyCommands(program, sessionOf);
    (await import("./settings/auth.ts")).addAuthCommands(program, sessionOf);
  },
  network: async (program, { sessionOf }) => {
    (await import("./settings/network.ts")).addNetworkCommands(program, sessionOf);
  },
  devnet: async (program, { sessionOf, setExit }) => {
    (await import("./devnet/command.ts")).addDevnetCommand(program, sessionOf, setExit);
  },
  load: async (program, { sessionOf, setExit }) => {
    (await import("./load/command.ts")).addLoadCommand(program, sessionOf, setExit);
  },
  completion: async (program, { sessionOf }) => {
    (await import("./completion.ts")).addCompletionCommand(program, sessionOf);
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
  },
  doctor: async (program, { sessionOf, setExit }) => {
    (await import("./monitoring/doctor.ts")).addDoctorCommand(program, sessionOf, setExit);
  },
  top: async (program, { sessionOf }) => {
    (await import("./monitoring/top.ts")).addTopCommand(program, sessionOf);
  },
  chain: async (program, { needsVerbs, sessionOf }) => {
    (await import("./chain/queries.ts")).addQueryCommands(program, sessionOf);
    (await import("./chain/queries.ts")).addEventsCommand(program, sessionOf);
    (await import("./chain/proof.ts")).addProofCommands(program, sessionOf);
    (await import("./chain/tx.ts")).addTransactionCommands(program, sessionOf);
    (await import("./chain/operations.ts")).addOperationCommands(program, sessionOf, needsVerbs);
  },
};

/** These commands do not read from a node. */
const LOCAL_COMMANDS: readonly string[] = [
  "completion",
  "devnet",
  "doctor",
  "key",
  "load",
  "network",
  "node",
];

/** Adds these top-level commands with all their subcommands. */
export async function addTopLevelCommands(
  program: Command,
  names: readonly string[],
  host: Host,
): Promise<void> {
  const { sessionOf } = host;
  const domains = [...new Set(names.flatMap(domainsOf))];
  for (const name of domains) (await DOMAIN_COMMANDS[name]?.())?.addCommands(program, sessionOf);
  for (const name of domains) addTaskCommands(program, await DOMAINS[name].load(), sessionOf);
  for (const [name, add] of Object.entries(OTHER_COMMANDS))
    if (names.includes(name)) await add(program, host);
  for (const name of names) addRecordCommands(program, sessionOf, name);
  for (const it of program.commands) if (!LOCAL_COMMANDS.includes(it.name())) addSignInFlag(it);
}
