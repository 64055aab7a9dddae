import { signal } from "@preact/signals";
import {
  Api,
  hexToBytes,
  type Id,
  idToText,
  keyFromSeed,
  participants,
  type Role,
  type Signer,
  signerOf,
  WorkflowClient,
} from "@touchmark/client";
import { callDevnet, isDevnet } from "../network/devnet.ts";
import { network } from "../network/network.ts";

export interface Me {
  readonly id: Id<"acct">;
  /** The id as text, for URLs and for the inputs of `useLoad`. */
  readonly idText: string;
  readonly name: string;
  readonly roles: readonly Role[];
}

export interface DevnetParticipant {
  readonly name: string;
  readonly about: string;
  readonly seed: string;
}

const ACTING_AS = "touchmark.devnet-participant";

const current = signal<{ readonly client: WorkflowClient; readonly me?: Me } | undefined>(undefined);
export const devnetParticipants = signal<readonly DevnetParticipant[]>([]);

function connect(key?: Signer): WorkflowClient {
  const { trusted, access } = network();
  const credentials = key && access === "members" ? { signer: key } : undefined;
  return new WorkflowClient({ apis: [new Api({ url: location.origin, credentials })], trusted, key });
}

/** Restores the participant of the previous visit. Call it before rendering. */
export async function loadAccount(): Promise<void> {
  if (isDevnet()) devnetParticipants.value = await callDevnet<DevnetParticipant[]>("GET", "/participants");
  await actAs(localStorage.getItem(ACTING_AS) ?? "");
}

export async function actAs(name: string): Promise<void> {
  const seed = hexToBytes(devnetParticipants.value.find((it) => it.name === name)?.seed ?? "-");
  localStorage.setItem(ACTING_AS, name);
  if (seed === undefined) {
    current.value = { client: connect() };
    return;
  }
  const client = connect(signerOf(keyFromSeed(seed)));
  const id = await client.me();
  const roles = (await client.require(participants, id)).roles.map((it) => it.role);
  current.value = { client, me: { id, idText: idToText("acct", id), name, roles } };
}

/** The client for reading. It changes with the participant, so list it in the inputs of `useLoad`. */
export function useClient(): WorkflowClient {
  if (current.value === undefined) throw new Error("loadAccount has not finished");
  return current.value.client;
}

/** The participant who is signed in. */
export function useMe(): Me | undefined {
  return current.value?.me;
}
