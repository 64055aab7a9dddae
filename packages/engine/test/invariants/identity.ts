/** Identity invariants, for tests and random walks. They scan the whole store. */
import { bytesToHex, equalBytes, type Id, type Nanos } from "@touchmark/core";
import {
  accountCurrencies,
  balances,
  countBalances,
  credentials,
  delegations,
  employers,
  includesId,
  keys,
  machines,
  managedAccounts,
  type Participant,
  participants,
  type Registry,
  type StateView,
  sessions,
  usageOf,
} from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "./reader.ts";

/** Describes a broken invariant and the record that breaks it. */
type Violation = string;

/** Checks L-7 and I-1 to I-12, except for the machines, which a domain registers. */
export function identityViolations(reader: Reader, registry: Registry): readonly Violation[] {
  const counts = countsOf(reader);
  const scan: Scan = { reader, view: viewOf(reader), counts, timers: timersOf(reader, registry) };
  return [
    ...keyViolations(scan),
    ...[...readAll(reader, participants)].flatMap(([id, it]) => participantViolations(scan, id, it)),
    ...sessionViolations(scan),
    ...delegationViolations(scan),
    ...staffViolations(scan, registry),
    ...credentialViolations(scan),
  ];
}

interface Counts {
  /** Unretired machines plus unrevoked sessions, per participant. */
  readonly open: ReadonlyMap<string, number>;
  readonly balances: ReadonlyMap<string, number>;
}

interface Scan {
  readonly reader: Reader;
  readonly view: StateView;
  readonly counts: Counts;
  /** One `timerText` string per pending timer. */
  readonly timers: ReadonlySet<string>;
}

function countsOf(reader: Reader): Counts {
  const counts = { open: new Map<string, number>(), balances: new Map<string, number>() };
  const add = (to: Map<string, number>, id: Uint8Array) =>
    to.set(bytesToHex(id), (to.get(bytesToHex(id)) ?? 0) + 1);
  for (const [, { owner, status }] of readAll(reader, machines))
    if (status !== "RETIRED") add(counts.open, owner);
  for (const [, { grantor: of, revoked }] of readAll(reader, sessions)) if (!revoked) add(counts.open, of);
  for (const [{ account }] of readAll(reader, balances)) add(counts.balances, account);
  return counts;
}

function timerText(kind: string, due: Nanos, ids: readonly Uint8Array[]): string {
  return [kind, due, ...ids.map(bytesToHex)].join(" ");
}

function timersOf(reader: Reader, { timerSpace }: Registry): ReadonlySet<string> {
  const texts = [...readAll(reader, timerSpace)].map(
    ([
      { due },
      {
        timer: { kind, ...fields },
      },
    ]) =>
      timerText(
        kind,
        due,
        Object.values(fields).filter((it) => it instanceof Uint8Array),
      ),
  );
  return new Set(texts);
}

/** Prefixes each problem with the entity's kind and id, skipping checks that passed. */
export function labelled(
  kind: string,
  id: Uint8Array,
  problems: readonly (string | false)[],
): readonly Violation[] {
  return problems.filter((it) => it !== false).map((it) => `${kind} ${bytesToHex(id)}: ${it}`);
}

/** Every key record must point to an existing holder. The reverse direction is checked per holder. */
function keyViolations({ reader, view }: Scan): readonly Violation[] {
  return [...readAll(reader, keys)].flatMap(([key, record]) => {
    // Seal keys are checked by the seals module.
    const hasHolder =
      record.kind === "seal" ||
      // A device key outlasts its managed account.
      record.kind === "device" ||
      ((record.kind === "participant" || record.kind === "validator") &&
        view.get(participants, record.id) !== undefined) ||
      (record.kind === "machine" && view.get(machines, record.id) !== undefined) ||
      (record.kind === "session" && view.get(sessions, record.id) !== undefined);
    return labelled("key", key, [!hasHolder && "holder does not exist"]);
  });
}

export function isRegisteredTo(
  { view }: Pick<Scan, "view">,
  key: Uint8Array | undefined,
  kind: "participant" | "machine" | "session",
  id: Uint8Array,
): boolean {
  if (key === undefined) return true;
  const record = view.get(keys, key);
  return record?.kind === kind && equalBytes(record.id, id);
}

function hasTimer(scan: Scan, kind: string, due: Nanos | undefined, ...ids: readonly Uint8Array[]): boolean {
  return due === undefined || scan.timers.has(timerText(kind, due, ids));
}

function participantViolations(scan: Scan, id: Id<"acct">, participant: Participant): readonly Violation[] {
  const { counts, view } = scan;
  const ownKeys = [
    participant.key,
    participant.previousKey,
    participant.recoveryKey,
    participant.pendingRecoveryKey?.key,
    participant.recovery?.key,
  ];
  const name = bytesToHex(id);
  const open = counts.open.get(name) ?? 0;
  const roles = new Set(participant.roles.map(({ role }) => role));
  const usage = usageOf(view, id);
  const isSuspended = participant.status === "SUSPENDED";
  const isClosed = participant.status === "CLOSED";
  const isKnown = (other: Id<"acct">) => view.get(participants, other) !== undefined;
  const registrars = [
    participant.registrar,
    participant.recovery?.registrar,
    participant.recovery?.second,
    ...participant.roles.map(({ by }) => by),
  ];
  return labelled("participant", id, [
    !ownKeys.every((key) => isRegisteredTo(scan, key, "participant", id)) &&
      "one of its keys is not registered to it",
    (participant.suspendedFrom ?? participant.status) === "ADMITTED" &&
      (roles.size > 0 || participant.memberSince !== undefined || participant.name !== undefined) &&
      "is only admitted, but has a role, a vote or a name",
    roles.size !== participant.roles.length && "has a duplicate role",
    !registrars.every((other) => other === undefined || isKnown(other)) &&
      "refers to a registrar that does not exist",
    isSuspended !== (participant.suspendedFrom !== undefined) && "suspendedFrom does not match the status",
    !isSuspended && participant.suspendedUntil !== undefined && "has suspendedUntil but is not suspended",
    !hasTimer(scan, "participant.suspensionEnds", participant.suspendedUntil, id) &&
      "suspension has no timer",
    !hasTimer(scan, "participant.previousKeyExpires", participant.previousKeyUntil, id) &&
      "previous key has no timer",
    (participant.previousKey === undefined) !== (participant.previousKeyUntil === undefined) &&
      "has only one of previousKey and previousKeyUntil",
    !hasTimer(scan, "participant.recoveryKeyActivates", participant.pendingRecoveryKey?.due, id) &&
      "pending recovery key has no timer",
    !hasTimer(scan, "participant.recoveryDue", participant.recovery?.due, id) && "recovery has no timer",
    usage.openObjects < open && `has ${open} open objects, but openObjects is ${usage.openObjects}`,
    view.get(accountCurrencies, id)?.length !== (counts.balances.get(name) ?? 0) &&
      "list of currencies does not match its balances",
    usage.dependents < 0 && "dependent count is negative",
    isClosed &&
      (usage.openObjects > 0 || countBalances(view, id) > 0 || usage.dependents > 0) &&
      "is closed but has open objects, balances or dependents",
    isClosed &&
      (participant.delegates.length > 0 || participant.recovery !== undefined) &&
      "is closed but has delegations or a recovery",
    !participant.affiliates.every((other) => isLinked(view, other, id)) && "affiliation is not mutual",
    !participant.delegates.every((to) => view.get(delegations, { from: id, to }) !== undefined) &&
      "lists a delegate that has no delegation",
  ]);
}

function isLinked(view: StateView, other: Id<"acct">, id: Uint8Array): boolean {
  const affiliates = view.get(participants, other)?.affiliates ?? [];
  return !equalBytes(other, id) && affiliates.filter((it) => equalBytes(it, id)).length === 1;
}

function sessionViolations(scan: Scan): readonly Violation[] {
  const { reader, view } = scan;
  return [...readAll(reader, sessions)].flatMap(([id, it]) => {
    const grantor = view.get(participants, it.grantor);
    const isActive = !it.revoked && it.generation === grantor?.sessionGeneration;
    return labelled("session", id, [
      !isRegisteredTo(scan, it.key, "session", id) && "key is not registered to it",
      grantor === undefined && "grantor does not exist",
      it.generation > (grantor?.sessionGeneration ?? 0) && "generation is ahead of its grantor's",
      isActive &&
        (grantor.status === "SUSPENDED" || grantor.status === "CLOSED") &&
        "is active but its grantor is suspended or closed",
      !it.revoked && !hasTimer(scan, "session.expires", it.until, id) && "has no expiry timer",
    ]);
  });
}

function delegationViolations(scan: Scan): readonly Violation[] {
  const { reader, view } = scan;
  return [...readAll(reader, delegations)].flatMap(([{ from, to }, { id, until, staff, accepted }]) => {
    const listed = view.get(participants, from)?.delegates.filter((it) => equalBytes(it, to)) ?? [];
    return labelled("delegation", id, [
      staff !== undefined &&
        accepted !== includesId(view.get(employers, to)?.map((it) => it.company) ?? [], from) &&
        "does not match the member's employers",
      listed.length !== (staff === undefined ? 1 : 0) && "is not listed exactly once by its grantor",
      (view.get(participants, to) ?? view.get(managedAccounts, to)) === undefined &&
        "delegate does not exist",
      equalBytes(from, to) && "grantor and delegate are the same",
      !hasTimer(scan, "delegation.expires", until, from, to) && "has no expiry timer",
    ]);
  });
}

function staffViolations({ reader, view }: Scan, { timerSpace }: Registry): readonly Violation[] {
  const expiries = new Set(
    [...readAll(reader, timerSpace)].flatMap(([{ due }, { timer }]) =>
      timer.kind === "delegation.devicesExpire"
        ? (timer["keys"] as Uint8Array[]).map((it) => timerText("", due, [it]))
        : [],
    ),
  );
  const accounts = [...readAll(reader, managedAccounts)].flatMap(([to, { company: from, devices }]) =>
    labelled("managed account", to, [
      view.get(delegations, { from, to })?.staff?.roles.includes("approver") !== false &&
        "is an approver, or has no appointment",
      devices.some((it) => !it.isExpired && !expiries.has(timerText("", it.until, [it.key]))) &&
        "has a device without a timer",
    ]),
  );
  const all = [...readAll(reader, delegations)].flatMap(([, it]) => it.staff ?? []);
  const counts = all.flatMap(({ administers: bounds }) => {
    if (bounds === undefined) return [];
    const people = all.filter((it) => it.appointedBy && equalBytes(it.appointedBy.term, bounds.term));
    return labelled("administrator", bounds.term, [
      people.length !== bounds.people && "miscounts its appointees",
    ]);
  });
  return [...accounts, ...counts];
}

function credentialViolations({ reader, view }: Scan): readonly Violation[] {
  return [...readAll(reader, credentials)].flatMap(([id, { issuer, subject }]) =>
    labelled("credential", id, [
      view.get(participants, issuer) === undefined && "issuer does not exist",
      view.get(participants, subject) === undefined && "subject does not exist",
      equalBytes(issuer, subject) && "issuer and subject are the same",
    ]),
  );
}
