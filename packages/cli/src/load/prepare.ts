/** Turns the key names of a workload into accounts and secret keys, and runs the workload's setup. */
import { Amount, bytesToHex, type Id, idFromText, isRejection } from "@touchmark/core";
import { setUpLine } from "@touchmark/devnet/series";
import { currencies, PARAMETERS, parameters, type Role } from "@touchmark/state";
import { accountOfKey } from "../session/accounts.ts";
import type { Session } from "../session/session.ts";
import { didYouMean, EXIT, notFoundError, toCliError, usageError } from "../terminal/errors.ts";
import { setUpCustom } from "./custom.ts";
import type { WorkloadPlan } from "./generator.ts";
import { PART_ROLES, type Part, setUpManufacturing } from "./manufacturing-setup.ts";
import { companiesOf, type SeriesPlan } from "./series.ts";
import type {
  KeyNames,
  ManufacturingSettings,
  PaymentsSettings,
  SeriesSettings,
  Settings,
} from "./settings.ts";
import { apisOf, itemAt, type Nodes, type Party, type TaskAccess } from "./workload.ts";
import { importWorkload } from "./workload-file.ts";

/** The series workload orders this many batches, and their raw material, in advance. */
const SERIES_BATCHES_MAX = 1_000_000;
const LIST_KEYS = "Run `touchmark key list` to see your keys.";

async function keysOfFile(path: string): Promise<KeyNames> {
  return { names: (await importWorkload(path)).keys, source: `${path}: keys` };
}

/** The key that signs in to a node in members mode. Undefined if the workload names no key that exists. */
export async function readerOf(
  session: Session,
  workload: Settings["workload"],
): Promise<string | undefined> {
  const first = (keys: KeyNames | undefined) => keys?.names.find((it) => session.keys.names().includes(it));
  if (workload.kind === "custom") return first(await keysOfFile(workload.path));
  return first(workload.kind === "payments" ? workload.keys : workload.keys.buyer);
}

/** Looks up the account of a local key. Returns undefined if the key has none on this network. */
async function findAccount(session: Session, name: string): Promise<Id<"acct"> | undefined> {
  try {
    // These accounts receive the payments, so a node must not be able to choose them.
    const publicKey = Buffer.from(await session.keys.publicKey(name), "hex");
    return await accountOfKey(session, publicKey);
  } catch (error) {
    if (toCliError(error)?.exit === EXIT.notFound) return undefined;
    throw error;
  }
}

async function requireAccount(session: Session, name: string, source: string): Promise<Id<"acct">> {
  const known = session.keys.names();
  if (!known.includes(name)) {
    throw notFoundError(
      `${source}: there is no key ${name}${didYouMean(name, known)}`,
      LIST_KEYS,
      "KEY_FILE_MISSING",
    );
  }
  const id = await findAccount(session, name);
  if (id !== undefined) return id;
  throw usageError(`${source}: key ${name} has no account on this network`, LIST_KEYS);
}

async function requireRole(session: Session, id: Id<"acct">, role: Role, name: string, source: string) {
  const { record } = await session.api.participant(id);
  if (record.roles.some((it) => it.role === role)) return;
  throw usageError(
    `${source}: ${name} does not have the role ${role}`,
    `Choose another key, or have a registrar run \`touchmark participant grant-role ${name} ${role}\`.`,
  );
}

/**
 * Returns why an account cannot send load, or undefined if it can. The community fund's key cannot act (I-13): a
 * node accepts its transactions, but they only time out.
 */
async function findObstacle({ api }: Session, id: Id<"acct"> | undefined): Promise<string | undefined> {
  if (id === undefined) return "it has no account on this network";
  const { status } = (await api.participant(id)).record;
  return status === "FUND" ? "it belongs to the community fund" : undefined;
}

/** Reads the secret key and the account of each named key. Throws if a key cannot act, or lacks `role`. */
async function unlockParties(
  session: Session,
  { names, source }: KeyNames,
  role?: Role,
): Promise<readonly Party[]> {
  const parties: Party[] = [];
  // Sequential, because each key may prompt for its passphrase.
  for (const name of names) {
    const id = await requireAccount(session, name, source);
    const obstacle = await findObstacle(session, id);
    if (obstacle !== undefined) {
      throw usageError(`${source}: cannot use key ${name}: ${obstacle}`, "Choose another key.");
    }
    if (role !== undefined) await requireRole(session, id, role, name, source);
    parties.push({ name, id, key: await session.keys.read(name) });
  }
  return parties;
}

async function registeredKeys(session: Session): Promise<KeyNames> {
  const names: string[] = [];
  for (const name of session.keys.names()) {
    const id = await findAccount(session, name);
    const obstacle = await findObstacle(session, id);
    if (obstacle === undefined) names.push(name);
    else session.io.err(`Skipping key ${name}: ${obstacle}.\n`);
  }
  return { names, source: "--as" };
}

async function fundedParties(session: Session, nodes: Nodes, currency: string): Promise<readonly Party[]> {
  const funded: Party[] = [];
  const registered = await registeredKeys(session);
  for (const party of await unlockParties(session, registered)) {
    // In members mode, only its holder can read a balance.
    const { items } = await itemAt(apisOf(nodes, party), 0).balances(party.id, {
      signal: session.io.interrupted,
    });
    if (items.some((it) => it.currency === currency && it.balance.free > 0)) funded.push(party);
  }
  session.io.err(
    `Keys with a balance in ${currency}: ${funded.map((it) => it.name).join(", ") || "none"}.\n`,
  );
  return funded;
}

async function preparePayments(session: Session, nodes: Nodes, { keys, ...settings }: PaymentsSettings) {
  const all = await (keys ? unlockParties(session, keys) : fundedParties(session, nodes, settings.currency));
  const parties = [...new Map(all.map((it) => [bytesToHex(it.id), it])).values()];
  if (parties.length < 2) {
    throw usageError(
      `a load test needs at least two keys with a balance in ${settings.currency}`,
      "Fund two accounts, or choose other keys with --as alice,bob.",
    );
  }
  return { ...settings, nodes, parties };
}

async function requireArbiter(session: Session, { names, source }: KeyNames): Promise<Id<"acct">> {
  const name = itemAt(names, 0);
  const written = idFromText("acct", name);
  const id = isRejection(written) ? await requireAccount(session, name, source) : written;
  await requireRole(session, id, "arbiter", name, source);
  return id;
}

/** Reads the minimum arbiter fee. Without a genesis nothing can be proven, so this assumes the default. */
async function minArbiterFee(session: Session): Promise<Amount> {
  const { number, defaultValue } = PARAMETERS.arbiterFeeMin;
  const light = await session.light();
  const proven = await light?.read(parameters, number);
  return Amount.of(Number(proven?.value?.value ?? defaultValue));
}

async function requireCurrency({ api }: Session, code: string): Promise<void> {
  const { items, next } = await api.list(currencies);
  const codes = items.map((it) => it.id);
  if (next === undefined && !codes.some((it) => it === code)) {
    throw notFoundError(`the network has no currency ${code}`, `Choose one of: ${codes.join(", ")}.`);
  }
}

async function prepareManufacturing(session: Session, nodes: Nodes, settings: ManufacturingSettings) {
  const { currency, order, keys } = settings;
  await requireCurrency(session, currency);

  const load = (part: Part) => unlockParties(session, keys[part], PART_ROLES[part]);
  const parties = {
    buyer: await load("buyer"),
    maker: await load("maker"),
    inspector: await load("inspector"),
    carrier: await load("carrier"),
    "seal-issuer": await load("seal-issuer"),
    designer: await load("designer"),
    "standards-body": await load("standards-body"),
    auditor: await load("auditor"),
  };
  const arbiter = await requireArbiter(session, settings.arbiter);
  const arbiterFee = await minArbiterFee(session);

  session.io.err(
    `Each order costs its buyer ${order.units} minor units of ${currency}. Until it settles, the buyer and the maker also deposit ${arbiterFee} each.\n`,
  );
  session.io.err("Registering a design, machines and instruments.\n");
  const options = { nodes, currency, order, parties, arbiter, arbiterFee };
  return await setUpManufacturing(options, session.io.interrupted);
}

async function readTaskAccess(session: Session, nodes: Nodes): Promise<TaskAccess> {
  const point = await session.trusted();
  return {
    nodes,
    home: session.home,
    trusted: point && { ...point, store: undefined, readCheckpoint: undefined },
  };
}

async function prepareSeries(
  session: Session,
  nodes: Nodes,
  { currency, keys, shape }: SeriesSettings,
): Promise<SeriesPlan> {
  const parties = {
    supplier: itemAt(await unlockParties(session, keys.supplier, "supplier"), 0),
    maker: itemAt(await unlockParties(session, keys.maker, "maker"), 0),
    buyer: itemAt(await unlockParties(session, keys.buyer), 0),
  };
  const access = { ...(await readTaskAccess(session, nodes)), parties };
  session.io.err("Registering parts, placing purchase orders and delivering raw material.\n");
  const companies = companiesOf(access, session.io.interrupted);
  const line = await setUpLine(companies, shape, { batches: SERIES_BATCHES_MAX, currency });
  return { kind: "series", ...access, line };
}

/**
 * Throws unless every node answers and is on the session's chain, and returns the nodes' distinct releases. The
 * preflight cannot replace this check, because an order moves to the next node after a failure.
 */
export async function checkNodes(session: Session): Promise<readonly string[]> {
  const expected = await session.chainId();
  const versions = new Set<string>();
  for (const api of session.apis) {
    const { chainId, version } = await api.status({ signal: session.io.interrupted });
    versions.add(version);
    if (chainId !== expected) {
      throw usageError(
        `${api.url} is on the chain ${chainId}, expected ${expected}`,
        "Choose the nodes of one network.",
      );
    }
  }
  return [...versions];
}

/** Unlocks the workload's keys and runs its setup. Returns the plan from which a generator makes requests. */
export async function prepareWorkload(
  session: Session,
  workload: Settings["workload"],
): Promise<WorkloadPlan> {
  const urls = session.apis.map((it) => it.url);
  const upgradeDueAt = session.firstApi.upgradePause.dueAt;
  const nodes = { urls, chainId: await session.chainId(), timeoutMs: session.timeoutMs, upgradeDueAt };

  if (workload.kind === "custom") {
    const { path } = workload;
    const keys = await keysOfFile(path);
    const parties = await unlockParties(session, keys);
    const access = await readTaskAccess(session, nodes);
    return await setUpCustom({ ...access, path, parties }, session.io.interrupted);
  }
  if (workload.kind === "series") return await prepareSeries(session, nodes, workload);
  return workload.kind === "payments"
    ? await preparePayments(session, nodes, workload)
    : await prepareManufacturing(session, nodes, workload);
}
