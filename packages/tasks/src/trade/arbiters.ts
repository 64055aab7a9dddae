/** Chooses the arbiters of orders, warranties and service contracts. */

import { InputError } from "@touchmark/client";
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import {
  arbiterRoster,
  hasRole,
  isImpartial,
  isIndependent,
  participants,
  SINGLETON_KEY,
  type StateView,
} from "@touchmark/state";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { ORDER_PARTIES, type OrderParty } from "./order-checks.ts";

/** Other participants' delegations can be private. The ledger checks independence with all of them. */
const AS_FAR_AS_READABLE = { isDenialAbsent: true };

type Parties = Partial<Record<OrderParty, Id<"acct"> | undefined>>;

const SORTED_ARBITERS_MAX = 8;

/** The ledger's list is sorted by id, which looks random to a user. Only its start is sorted, to bound the reads. */
async function readRoster(client: TaskClient): Promise<readonly Id<"acct">[]> {
  const roster = (await client.get(arbiterRoster, SINGLETON_KEY)) ?? [];
  const first = await Promise.all(
    roster
      .slice(0, SORTED_ARBITERS_MAX)
      .map(async (id) => ({ id, name: (await client.require(participants, id)).name ?? "" })),
  );
  const sorted = first.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
  return [...sorted.map((it) => it.id), ...roster.slice(SORTED_ARBITERS_MAX)];
}

function canArbitrate(state: StateView, id: Id<"acct">, others: readonly Id<"acct">[], now: Nanos): boolean {
  const record = state.get(participants, id);
  const isActive = record?.status === "VERIFIED" && hasRole(record, "arbiter", now);
  return isActive && others.every((other) => isImpartial(state, id, other, now));
}

/** The first arbiter on the ledger's list that is independent of all sides. */
export async function chooseArbiter(client: TaskClient, sides: readonly Id<"acct">[]): Promise<Id<"acct">> {
  const roster = await readRoster(client);
  const now = client.now();
  const find = (state: StateView) => roster.find((id) => canArbitrate(state, id, sides, now));
  const arbiter = await withProvenState(client, find, AS_FAR_AS_READABLE);
  if (arbiter !== undefined) return arbiter;
  throw new InputError(
    "this network has no arbiter that is independent of the parties",
    "Ask the validators to appoint another arbiter.",
    "NOT_INDEPENDENT",
  );
}

/** Checks the parties, and returns their named arbiter. The default is the first that the ledger would accept. */
export async function arbiterFor(client: TaskClient, parties: Parties): Promise<Id<"acct">> {
  const sides = ORDER_PARTIES.flatMap((name) => parties[name] ?? []);
  const arbiter = parties.arbiter ?? (await chooseArbiter(client, sides));
  const roster = await readRoster(client);
  if (!roster.some((it) => equalBytes(it, arbiter))) {
    const names = await Promise.all(roster.map((it) => participantName(client, it)));
    const message = `${await participantName(client, arbiter)} is not an arbiter`;
    throw new InputError(message, `Choose one of: ${names.join(", ")}.`, "ROLE_MISSING");
  }
  await checkParties(client, { ...parties, arbiter });
  return arbiter;
}

/** names the parties that the ledger would refuse. */
async function checkParties(client: TaskClient, parties: Parties): Promise<void> {
  const now = client.now();
  for (const role of ["maker", "carrier"] as const) {
    const id = parties[role];
    if (id === undefined || hasRole(await client.require(participants, id), role, now)) continue;
    const message = `${await participantName(client, id)} does not have the role ${role}`;
    throw new InputError(
      message,
      `Choose another ${role}, or ask a registrar to grant the role.`,
      "ROLE_MISSING",
    );
  }
  const named = ORDER_PARTIES.flatMap((label) => (parties[label] ? [{ id: parties[label], label }] : []));
  const pairs = named.flatMap((a, at) => named.slice(at + 1).map((b) => [a, b] as const));
  const linked = await withProvenState(
    client,
    (state) =>
      pairs.find(([a, b]) => !(b.label === "arbiter" ? isImpartial : isIndependent)(state, b.id, a.id, now)),
    AS_FAR_AS_READABLE,
  );
  if (linked === undefined) return;
  const [first, second] = await Promise.all(
    linked.map(async (it) => `the ${it.label} (${await participantName(client, it.id)})`),
  );
  throw new InputError(
    `${first} and ${second} are not independent of each other`,
    "Name a different, unaffiliated participant for each part.",
    "NOT_INDEPENDENT",
  );
}
