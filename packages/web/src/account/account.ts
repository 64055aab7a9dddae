/** The participant that this tab acts as. */
import { computed, signal } from "@preact/signals";
import { type Id, idToText } from "@touchmark/core";
import { participants, type Role } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { chainText, currentChain, isInChannel } from "../network/chains.ts";
import { ledgerRevision } from "../network/updates.ts";
import { showToast } from "../ui/toasts.tsx";
import { type AccountKey, anonymousClient, type Connection, connect, ownNameOf } from "./connection.ts";
import { devnetSigner, loadDevnetParticipants } from "./devnet-participants.ts";
import { storedKey, storedKeys, watchStoredKeys } from "./stored-keys.ts";

export interface Me {
  readonly id: Id<"acct">;
  /** The id as text, for URLs and for the inputs of `useLoad`. */
  readonly idText: string;
  readonly name: string;
  readonly roles: readonly Role[];
  /** False for a customer whose identity no registrar has checked. */
  readonly isVerified: boolean;
}

/** The choice for the next page load: a devnet participant's name, or a stored key. */
const ACTING_AS = "touchmark.devnet-participant";
const SIGNED_IN_AS = "touchmark.key";

const connection = signal<Connection | undefined>(undefined);
const visitor = computed(() => anonymousClient(currentChain()));

const me = computed((): Me | undefined => {
  if (connection.value === undefined) return undefined;
  const { id, record, client } = connection.value;
  const name = ownNameOf(connection.value);
  const roles = record.roles.filter(({ until }) => until === undefined || client.now() <= until);
  return {
    id,
    idText: idToText("acct", id),
    name,
    roles: roles.map((it) => it.role),
    isVerified: record.status === "VERIFIED",
  };
});

/** Restores the participant of the previous visit. Call it before rendering. */
export async function loadAccount(): Promise<void> {
  // Public pages must work even if the browser denies storage or the key has been replaced.
  try {
    await Promise.all([loadDevnetParticipants(), watchStoredKeys()]);
    const key = devnetKey(localStorage.getItem(ACTING_AS) ?? "") ?? previousKey();
    connection.value = key && (await connect(key));
  } catch (error) {
    showToast(`You are not signed in: ${error instanceof Error ? error.message : error}.`, "warning");
  }
  let revision = ledgerRevision.peek();
  ledgerRevision.subscribe((latest) => {
    if (latest !== revision) void refreshRecord();
    revision = latest;
  });
  storedKeys.subscribe(followOtherTabs);
  addEventListener("storage", followOtherTabs);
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

/** Shows a new role or a suspension without a reload. */
async function refreshRecord(): Promise<void> {
  const before = connection.peek();
  const record = await before?.client.get(participants, before.id).catch(() => undefined);
  if (before === undefined || record === undefined || connection.peek() !== before) return;
  const summaries = [before.record, record].map((it) => `${it.status} ${it.roles.map(({ role }) => role)}`);
  if (summaries[0] !== summaries[1]) connection.value = { ...before, record };
}

/** Without a connection, the tab continues as a visitor. */
export function switchTo(next: Connection | undefined): void {
  const key = next?.key;
  localStorage.setItem(ACTING_AS, key?.kind === "devnet" ? key.name : "");
  // A test participant leaves the user's own key signed in for other tabs.
  if (key?.kind !== "devnet") localStorage.setItem(SIGNED_IN_AS, key?.file.publicKey ?? "");
  connection.value = next;
}

/** Acts as a devnet's test participant, or as a visitor if there is none with this name. */
export async function actAs(name: string): Promise<void> {
  const key = devnetKey(name);
  const next = key && (await connect(key));
  if (key !== undefined && next === undefined && isInChannel())
    showToast(`${name} has no access to ${chainText(currentChain())}.`, "warning");
  switchTo(next);
}

export function useConnection(): Connection | undefined {
  return connection.value;
}

export function currentClient(): TaskClient {
  return connection.value?.client ?? visitor.value;
}

/** The client for reading. It changes with the participant, so list it in the inputs of `useLoad`. */
export function useClient(): TaskClient {
  return currentClient();
}

/** The participant who is signed in. */
export function useMe(): Me | undefined {
  return me.value;
}
