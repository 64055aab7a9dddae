/** The participant that this tab acts as. */
import { computed, signal } from "@preact/signals";
import { staffHandlesOrders } from "@touchmark/api";
import { equalBytes, type Id, idFromText, idToText, isRejection } from "@touchmark/core";
import { auditorGrants, participants, type Role, type StaffRole } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import { chainText, currentChain, isInChannel } from "../network/chains.ts";
import { signOnCompany } from "../network/network.ts";
import { ledgerRevision } from "../network/updates.ts";
import { capitalize } from "../ui/text.ts";
import { showToast } from "../ui/toasts.tsx";
import {
  type AccountKey,
  anonymousClient,
  type Connection,
  connect,
  type Holder,
  nameOfHolder,
  ownNameOf,
} from "./connection.ts";
import { devnetSigner, loadDevnetParticipants } from "./devnet-participants.ts";
import { deleteCheckout, watchCheckout } from "./saved-checkout.ts";
import { storedKey, storedKeys, watchStoredKeys } from "./stored-keys.ts";

export interface Me {
  readonly id: Id<"acct">;
  /** The id as text, for URLs and for the inputs of `useLoad`. */
  readonly idText: string;
  readonly name: string;
  readonly roles: readonly Role[];
  /** False for a customer whose identity no registrar has checked. */
  readonly isVerified: boolean;
  readonly isSuspended: boolean;
}

/** The choice for the next page load: a devnet participant's name, or a stored key. */
const ACTING_AS = "touchmark.devnet-participant";
const SIGNED_IN_AS = "touchmark.key";

/** The company that this tab works for. It survives a reload. */
const WORKING_FOR = "touchmark.company";

/** The value of `SIGNED_IN_AS` for a company account. */
const DEVICE = "device";
const DEVICE_CHECK_MS = 20_000;

interface Workplace {
  readonly company: Holder;
  readonly roles: readonly (StaffRole | "auditor")[];
  /** The staff member who chose it. */
  readonly member: Id<"acct">;
}

const connection = signal<Connection | undefined>(undefined);
const visitor = computed(() => anonymousClient(currentChain()));

const chosenWorkplace = signal<Workplace | undefined>(undefined);

const workplace = computed((): Workplace | undefined => {
  const own = connection.value;
  const chosen = chosenWorkplace.value;
  if (own?.key.kind === "device") return { company: own, roles: own.key.roles, member: own.key.account };
  return own !== undefined && chosen !== undefined && equalBytes(chosen.member, own.id) ? chosen : undefined;
});

/** I-19: a staff member keeps its own key and session, and reads and signs for the company. */
const acting = computed((): Connection | undefined => {
  const own = connection.value;
  const company = workplace.value?.company;
  if (own === undefined || company === undefined || company === own) return own;
  return { ...own, ...company, client: new TaskClient({ ...own.client.options, for: company.id }) };
});

const me = computed((): Me | undefined => {
  if (acting.value === undefined) return undefined;
  const { id, record, client } = acting.value;
  const name = workplace.value === undefined ? ownNameOf(acting.value) : nameOfHolder(acting.value);
  const roles = record.roles.filter(({ until }) => until === undefined || client.now() <= until);
  return {
    id,
    idText: idToText("acct", id),
    name,
    roles: roles.map((it) => it.role),
    isVerified: record.status === "VERIFIED",
    isSuspended: record.status === "SUSPENDED",
  };
});

/** Restores the participant of the previous visit. Call it before rendering. */
export async function loadAccount(): Promise<void> {
  // Public pages must work even if the browser denies storage or the key has been replaced.
  try {
    await Promise.all([loadDevnetParticipants(), watchStoredKeys(), watchCheckout()]);
    const key = devnetKey(localStorage.getItem(ACTING_AS) ?? "") ?? previousKey();
    connection.value = key && (await connect(key));
    const company = idFromText("acct", sessionStorage.getItem(WORKING_FOR) ?? "");
    if (!isRejection(company)) await workFor(company);
  } catch (error) {
    showToast(`You are not signed in: ${error instanceof Error ? error.message : error}.`, "warning");
  }
  if (signOnCompany() !== undefined) {
    await followDevice();
    setInterval(followDevice, DEVICE_CHECK_MS);
    addEventListener("storage", followDevice);
  }
  let revision = ledgerRevision.peek();
  ledgerRevision.subscribe((latest) => {
    if (latest !== revision) void refreshRecord();
    revision = latest;
  });
  storedKeys.subscribe(followOtherTabs);
  addEventListener("storage", followOtherTabs);
}

/** Keeps a company account signed in, and shows a change of its roles or the end of its access. */
async function followDevice(): Promise<void> {
  const before = connection.peek();
  if (before !== undefined && before.key.kind !== "device") return;
  const summaryOf = (key: AccountKey | undefined) =>
    key?.kind === "device" && `${key.signer.publicKey} ${key.roles}`;
  try {
    const key =
      localStorage.getItem(SIGNED_IN_AS) === DEVICE
        ? await (await import("./sign-on.ts")).currentDevice()
        : undefined;
    if (summaryOf(key) === summaryOf(before?.key)) return;
    const next = key && (await connect(key));
    if (connection.peek() === before) connection.value = next;
  } catch (error) {
    if (before === undefined || connection.peek() !== before) return;
    connection.value = undefined;
    showToast(
      `You are signed out. ${capitalize(error instanceof Error ? error.message : `${error}`)}.`,
      "warning",
    );
  }
}

function devnetKey(name: string): AccountKey | undefined {
  const signer = devnetSigner(name);
  return signer && { kind: "devnet", name, signer };
}

function previousKey(): AccountKey | undefined {
  const stored = storedKey(localStorage.getItem(SIGNED_IN_AS) ?? undefined);
  return stored && { kind: "stored", file: stored.file };
}

/** Signing out, or removing the key, applies to every tab. */
function followOtherTabs(): void {
  const key = connection.peek()?.key;
  if (key?.kind !== "stored") return;
  const isCurrent = localStorage.getItem(SIGNED_IN_AS) === key.file.publicKey;
  if (!isCurrent || storedKey(key.file.publicKey) === undefined) connection.value = undefined;
}

/** Shows a new role, a suspension, a recovery or the end of an appointment without a reload. */
async function refreshRecord(): Promise<void> {
  const before = connection.peek();
  const record = await before?.client.get(participants, before.id).catch(() => undefined);
  if (before === undefined || record === undefined || connection.peek() !== before) return;
  const summaries = [before.record, record].map(
    (it) => `${it.status} ${it.roles.map(({ role }) => role)} ${it.recovery?.due}`,
  );
  if (summaries[0] !== summaries[1]) connection.value = { ...before, record };
  const current = workplace.peek();
  if (current === undefined || before.key.kind === "device") return;
  const latest = await rolesAt(before, current.company.id).catch(() => current.roles);
  if (latest?.join() !== current.roles.join() && workplace.peek() === current) stopWorking();
}

async function rolesAt(
  { client, id }: Connection,
  company: Id<"acct">,
): Promise<Workplace["roles"] | undefined> {
  const { staffMember } = await import("@touchmark/tasks/internal/identity");
  const member = await staffMember(client, company, id);
  if (member?.accepted === true) return member.staff.roles;
  const grant = await client.get(auditorGrants, { company, auditor: id });
  return grant?.accepted === true && client.now() <= grant.until ? ["auditor"] : undefined;
}

/** Makes the tab act for a company, if the participant is on its staff or audits it. */
export async function workFor(id: Id<"acct">): Promise<void> {
  const own = connection.peek();
  const roles = own && (await rolesAt(own, id));
  if (own === undefined || roles === undefined) return stopWorking();
  const company = { id, record: await own.client.require(participants, id) };
  sessionStorage.setItem(WORKING_FOR, idToText("acct", id));
  chosenWorkplace.value = { company, roles, member: own.id };
}

export function stopWorking(): void {
  sessionStorage.removeItem(WORKING_FOR);
  chosenWorkplace.value = undefined;
}

export function useWorkplace(): Workplace | undefined {
  return workplace.value;
}

/** MS-12: only some roles have the company's order messages. A managed account has no message keys. */
export function useHasMessages(): boolean {
  return (
    connection.value?.key.kind !== "device" &&
    (workplace.value?.roles.some((it) => staffHandlesOrders(it)) ?? true)
  );
}

/** Like `useConnection`, but for the company if the participant works for one. */
export function useActingConnection(): Connection | undefined {
  return acting.value;
}

/** Without a connection, the tab continues as a visitor. */
export function switchTo(next: Connection | undefined): void {
  const key = next?.key;
  // The next person at this browser must not find the address.
  if (next === undefined && connection.peek() !== undefined) void deleteCheckout();
  localStorage.setItem(ACTING_AS, key?.kind === "devnet" ? key.name : "");
  // A test participant leaves the user's own key signed in for other tabs.
  if (key?.kind !== "devnet") {
    localStorage.setItem(SIGNED_IN_AS, key?.kind === "device" ? DEVICE : (key?.file.publicKey ?? ""));
  }
  stopWorking();
  connection.value = next;
}

/** Acts as a devnet's test participant, or as a visitor if there is none with this name. */
export async function actAs(name: string): Promise<void> {
  const key = devnetKey(name);
  const next = key && (await connect(key));
  if (key !== undefined && next === undefined && isInChannel()) {
    showToast(`${name} has no access to ${chainText(currentChain())}.`, "warning");
  }
  switchTo(next);
}

export function useConnection(): Connection | undefined {
  return connection.value;
}

export function currentClient(): TaskClient {
  return acting.value?.client ?? visitor.value;
}

/** The client for reading. It changes with the participant, so list it in the inputs of `useLoad`. */
export function useClient(): TaskClient {
  return currentClient();
}

/** The participant who is signed in, or the company that it works for. */
export function useMe(): Me | undefined {
  return me.value;
}
