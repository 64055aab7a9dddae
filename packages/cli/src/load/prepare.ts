/** Turns the key names of a workload into accounts and secret keys, and runs the workload's setup. */
import { bytesToHex, type Id, idFromText, isRejection } from "@touchmark/core";
import type { Role } from "@touchmark/state";
import { accountOfKey } from "../session/accounts.ts";
import type { Session } from "../session/session.ts";
import { didYouMean, EXIT, notFoundError, toCliError, usageError } from "../terminal/errors.ts";
import type { WorkloadPlan } from "./generator.ts";
import { PART_ROLES, type Part, setUpManufacturing } from "./manufacturing-setup.ts";
import type { KeyNames, ManufacturingSettings, PaymentsSettings, Settings } from "./settings.ts";
import { itemAt, type Nodes, type Party } from "./workload.ts";

const LIST_KEYS = "Run `touchmark key list` to see your keys.";

/** The key that signs in to a node in members mode. Undefined if the workload names no key that exists. */
export function readerOf(session: Session, workload: Settings["workload"]): string | undefined {
  const named = workload.kind === "payments" ? workload.keys : workload.keys.buyer;
  return named?.names.find((it) => session.keys.names().includes(it));
}

/** Undefined if the key has no account on this network. */
async function findAccount(session: Session, name: string): Promise<Id<"acct"> | undefined> {
  try {
    // These accounts receive the payments, so a node must not be able to choose them.
    return await accountOfKey(session, Buffer.from(await session.keys.publicKey(name), "hex"));
  } catch (error) {
    if (toCliError(error)?.exit === EXIT.notFound) return undefined;
    throw error;
  }
}

async function requireAccount(session: Session, name: string, source: string): Promise<Id<"acct">> {
  const known = session.keys.names();
  if (!known.includes(name))
    throw notFoundError(
      `${source}: there is no key ${name}${didYouMean(name, known)}`,
      LIST_KEYS,
      "KEY_FILE_MISSING",
    );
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

async function partiesOf(
  session: Session,
  { names, source }: KeyNames,
  role?: Role,
): Promise<readonly Party[]> {
  const parties: Party[] = [];
  // Sequential, because each key may prompt for its passphrase.
  for (const name of names) {
    const id = await requireAccount(session, name, source);
    if (role !== undefined) await requireRole(session, id, role, name, source);
    parties.push({ name, id, key: await session.keys.read(name) });
  }
  return parties;
}

async function registeredKeys(session: Session): Promise<KeyNames> {
  const names: string[] = [];
  for (const name of session.keys.names()) {
    if ((await findAccount(session, name)) !== undefined) names.push(name);
    else session.io.err(`Skipping key ${name}: it has no account on this network.\n`);
  }
  return { names, source: "--as" };
}

async function preparePayments(session: Session, nodes: Nodes, { keys, ...settings }: PaymentsSettings) {
  const all = await partiesOf(session, keys ?? (await registeredKeys(session)));
  const parties = [...new Map(all.map((it) => [bytesToHex(it.id), it])).values()];
  if (parties.length < 2)
    throw usageError("a load test needs at least two keys with accounts", "Choose them with --as alice,bob.");
  return { ...settings, nodes, parties };
}

async function arbiterOf(session: Session, { names, source }: KeyNames): Promise<Id<"acct">> {
  const name = itemAt(names, 0);
  const written = idFromText("acct", name);
  const id = isRejection(written) ? await requireAccount(session, name, source) : written;
  await requireRole(session, id, "arbiter", name, source);
  return id;
}

async function prepareManufacturing(session: Session, nodes: Nodes, settings: ManufacturingSettings) {
  const { currency, order, keys } = settings;
  const load = (part: Part) => partiesOf(session, keys[part], PART_ROLES[part]);
  const parties = {
    ...{ buyer: await load("buyer"), maker: await load("maker"), inspector: await load("inspector") },
    ...{ carrier: await load("carrier"), "seal-issuer": await load("seal-issuer") },
    ...{ designer: await load("designer"), "standards-body": await load("standards-body") },
    auditor: await load("auditor"),
  };
  const arbiter = await arbiterOf(session, settings.arbiter);
  const backupArbiter = await arbiterOf(session, settings.backupArbiter);
  session.io.err(`Each order costs its buyer ${order.units} minor units of ${currency}.\n`);
  session.io.err("Registering a design, machines and instruments.\n");
  const options = { nodes, currency, order, parties, arbiter, backupArbiter };
  return await setUpManufacturing(options, session.io.interrupted);
}

export async function prepareWorkload(
  session: Session,
  workload: Settings["workload"],
): Promise<WorkloadPlan> {
  const urls = session.apis.map((it) => it.url);
  const nodes = { urls, chainId: await session.chainId(), timeoutMs: session.timeoutMs };
  return workload.kind === "payments"
    ? await preparePayments(session, nodes, workload)
    : await prepareManufacturing(session, nodes, workload);
}
