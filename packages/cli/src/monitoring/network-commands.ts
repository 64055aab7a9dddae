/** The commands that show a node's view of the validators, its peers and their clocks. */
import {
  clocksResponse,
  getOverview,
  listClocks,
  listPeers,
  listValidators,
  membershipOf,
  type Overview,
  peersResponse,
  validatorNames,
  validatorsResponse,
  votingSummary,
  votingText,
} from "@touchmark/api";
import { type Api, ApiError } from "@touchmark/client";
import { bytesToHex, equalBytes, type Schema, toJson } from "@touchmark/core";
import { command, commands } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { CliError } from "../terminal/errors.ts";
import { objectOf, type Row, rowsOf, textOf } from "../terminal/output.ts";
import { firstResponse } from "./first-response.ts";
import {
  localHomesOf,
  type Reading,
  readAdminSocket,
  readHomeOverview,
  readLocalOverview,
} from "./local-node.ts";
import { clockOffsetText, duration } from "./units.ts";

/** Leaves time to pass over several frozen nodes of a devnet. */
const LOCAL_TIMEOUT_MS = 8_000;
const ACCESS_DETAILS =
  "On a node's host or with a devnet, it reads the node's admin socket. Elsewhere it needs --api-key-file.";
const MEMBERSHIP_ONLY = "Membership does not show whether a validator runs.";
const VOTING_NEEDS_KEY =
  "To see who is voting, pass --as with the key of a validator's operator, or --api-key-file.";
const VOTING_DENIED =
  "The node did not report who is voting. Your key does not have that access, or the node runs an older release.";
const VOTING_UNSUPPORTED = "The node runs an older release, which does not report who is voting.";
const VOTING_UNAVAILABLE = "The node did not report who is voting. Ask another with --node.";

type LocalRead<T> = (reading: Reading, signal: AbortSignal) => Promise<T>;

function reportLocalFailure({ io, isJson }: Session, { message }: CliError): void {
  if (!isJson) io.err(`${message} Asking the API instead.\n`);
}

/** Undefined if no node on this host responds. The command then asks the API. */
async function tryLocalNode<T>(session: Session, read: LocalRead<T>): Promise<T | undefined> {
  const homes = await localHomesOf(session);
  if (homes.length === 0) return undefined;

  const timeout = AbortSignal.timeout(Math.min(LOCAL_TIMEOUT_MS, session.timeoutMs));
  const signal = AbortSignal.any([session.io.interrupted, timeout]);
  try {
    return await read(await readLocalOverview(homes, signal), signal);
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    reportLocalFailure(session, error);
    return undefined;
  }
}

async function readOverview(api: Api, signal?: AbortSignal): Promise<Reading> {
  const overview = await api.call(getOverview, { signal });
  return { source: api.url, overview };
}

/** A list that only the node's operator may read, with the same node's overview. */
async function readOperatorList<T>(
  session: Session,
  kind: "peers" | "clocks",
  schema: Schema<T>,
  callApi: (api: Api) => Promise<T>,
): Promise<Reading & { readonly list: T }> {
  const local = await tryLocalNode(session, async (reading, signal) => ({
    ...reading,
    list: await readAdminSocket(reading.source, kind, schema, signal),
  }));
  if (local !== undefined) return local;

  // Peers and clocks differ from node to node, and an API key belongs to the first.
  const api = session.firstApi;
  const list = await callApi(api);
  return { ...(await readOverview(api)), list };
}

function validatorWithKey(overview: Overview | undefined, key: Row[string]) {
  return overview?.validators.find((it) => bytesToHex(it.key) === key);
}

/** The other validators of the current set that are not in the list. */
function missingFrom(items: readonly { readonly key: Uint8Array }[], { validators, status }: Overview) {
  const present = [status, ...items];
  return validators.filter(({ key, isInSet }) => isInSet && !present.some((it) => equalBytes(it.key, key)));
}

function sourceText({ source, overview }: Reading): string {
  const name = validatorWithKey(overview, bytesToHex(overview.status.key))?.name;
  return name === undefined ? `As seen by ${source}.` : `As seen by ${name} (${source}).`;
}

interface VotingReading {
  /** Undefined if the node's consensus thread does not respond. The ledger still has the membership. */
  readonly reading: Reading | undefined;
  /** A local node that had not responded when the API did. */
  readonly slowHome?: string | undefined;
}

/** Asks the local nodes, and then the API. */
async function readVoting(session: Session, homes: readonly string[]): Promise<VotingReading> {
  const failures = new Map<string, CliError>();
  const readHome = async (home: string, signal: AbortSignal): Promise<VotingReading> => {
    const timeout = AbortSignal.timeout(Math.min(LOCAL_TIMEOUT_MS, session.timeoutMs));
    try {
      return { reading: await readHomeOverview(home, AbortSignal.any([signal, timeout])) };
    } catch (error) {
      if (error instanceof CliError) failures.set(home, error);
      throw error;
    }
  };
  const readApi = async (signal: AbortSignal): Promise<VotingReading> => {
    const [failure] = failures.values();
    if (failure !== undefined) reportLocalFailure(session, failure);

    const reading = await readOverview(session.api, signal);
    return { reading, slowHome: homes.find((it) => !failures.has(it)) };
  };

  const sources = [...homes.map((home) => (signal: AbortSignal) => readHome(home, signal)), readApi];
  try {
    return await firstResponse(
      sources,
      (read, signal) => read(signal),
      session.io.interrupted,
      sources.indexOf(readApi),
    );
  } catch (error) {
    if (error instanceof ApiError && error.code === "NODE_UNRESPONSIVE") return { reading: undefined };
    throw error;
  }
}

/** Why an overview does not show who is voting. */
function votingAdvice({ readFlags, readAccess }: Session, isLocal: boolean): string {
  if (isLocal) return VOTING_UNSUPPORTED;
  const hasKey = readFlags.as !== undefined || readAccess.hasApiKey;
  return hasKey ? VOTING_DENIED : VOTING_NEEDS_KEY;
}

const validatorsCommand = command("chain validators", {
  summary: "List the validators, and show a validator's operator which of them are voting",
  details:
    "Anyone sees the membership, which says nothing about health. The column `roles` shows whether an operator is a registrar or a certifier. The column `voting` needs the key of a current validator's operator, an API key, or a node on this host.",
  examples: ["chain validators", "chain validators --as operator-0"],
  csv: true,
}).onSession(async (session) => {
  const { out, isCsv } = session;
  const response = await session.api.call(listValidators);
  const members = rowsOf(toJson(validatorsResponse, response));
  const homes = await localHomesOf(session);
  const { reading, slowHome } = await readVoting(session, homes);

  const rows = members.map(({ record, ...member }, index): Row => {
    const roles = response.items[index]?.roles;
    const fields = objectOf(record);
    const voting = validatorWithKey(reading?.overview, member["key"])?.voting;
    return {
      ...member,
      ...fields,
      roles: session.isJson ? roles : roles?.join(" "),
      membership: membershipOf(textOf(fields["status"])),
      voting: session.isJson ? voting : voting && votingText(voting),
      hasRecoveryKey: Boolean(fields["recovery"]),
    };
  });

  const summary = reading && votingSummary(reading.overview);
  const voting = summary !== undefined || isCsv ? ["voting"] : [];
  const rotation = rows.some((it) => it["nextSecret"]) ? ["nextSecret"] : [];
  const columns = ["key", "membership", ...voting, "isInSet", "hasRecoveryKey", "participant", ...rotation];
  // CSV has the roles last, so that a script finds the other columns in the same positions in every release.
  const operator = isCsv ? ["name"] : ["name", "roles"];
  out.list([...operator, ...columns], rows, "No validators.", { csvColumns: ["status", "roles"] });

  if (reading === undefined) out.note(VOTING_UNAVAILABLE);
  else if (summary === undefined)
    out.note(`${MEMBERSHIP_ONLY} ${votingAdvice(session, homes.includes(reading.source))}`);
  else out.note(summary.text, sourceText(reading));
  if (slowHome !== undefined) out.note(`The node in ${slowHome} was slower than the API.`);
  out.unproven();
});

const PEER_COLUMNS = [
  "key",
  "role",
  "address",
  "direction",
  "wireVersion",
  "bytesIn",
  "bytesOut",
  "queuedBytes",
  "score",
];

/** A table starts with the name. CSV ends with it, because scripts may depend on the order. */
function withName({ isCsv }: Session, columns: readonly string[]): readonly string[] {
  return isCsv ? [...columns, "name"] : ["name", ...columns];
}

const peersCommand = command("chain peers", {
  summary: "List the node's peers with their roles and scores, and its bans",
  details: ACCESS_DETAILS,
  examples: ["chain peers", "chain peers --api-key-file node.key"],
  csv: ["peers", "bans"],
}).onSession(async (session) => {
  const { out, isCsv } = session;
  const reading = await readOperatorList(session, "peers", peersResponse, (api) => api.call(listPeers));
  const { items = [], bans = [] } = objectOf(toJson(peersResponse, reading.list));

  const rows = rowsOf({ items }).map((peer) => {
    const validator = validatorWithKey(reading.overview, peer["key"]);
    return { ...peer, role: validator === undefined ? "follower" : "validator", name: validator?.name };
  });
  out.list(withName(session, PEER_COLUMNS), rows, "No peers connected.", { table: "peers" });

  const banned = rowsOf({ items: bans });
  if (banned.length > 0 || isCsv) {
    out.list(["target", "reason", "until"], banned, "", { table: "bans", times: ["until"] });
  }

  const missing = missingFrom(reading.list.items, reading.overview);
  if (missing.length > 0) out.note(`Validators that are not connected: ${validatorNames(missing)}.`);
  out.note(sourceText(reading));
});

const clocksCommand = command("chain clocks", {
  summary: "Show how far each validator's clock is ahead of (+) or behind (-) the node's",
  details: `${ACCESS_DETAILS} With --json or --csv, offsets are in nanoseconds.`,
  examples: ["chain clocks", "chain clocks --api-key-file node.key"],
  csv: true,
}).onSession(async (session) => {
  const { out, isJson, isCsv } = session;
  const reading = await readOperatorList(session, "clocks", clocksResponse, (api) => api.call(listClocks));
  const { list, overview } = reading;

  const rows = rowsOf(toJson(clocksResponse, list)).map((clock, index): Row => {
    const row = { ...clock, name: validatorWithKey(overview, clock["key"])?.name };
    const measured = list.items[index];
    if (isJson || isCsv || measured === undefined) return row;

    const age = duration(overview.time - measured.measuredAt);
    return { ...row, offset: clockOffsetText(measured.offset), measuredAt: `${age} ago` };
  });
  const columns = withName(session, ["key", "offset", "measuredAt"]);
  out.list(columns, rows, "No clock measurements yet.", { times: ["measuredAt"] });

  const missing = missingFrom(list.items, overview);
  if (missing.length > 0) out.note(`Validators without a measurement: ${validatorNames(missing)}.`);
  out.note(sourceText(reading));
  if (overview.status.clockFault !== undefined) out.note(overview.status.clockFault);
});

export const addNetworkCommands = commands(validatorsCommand, peersCommand, clocksCommand);
