/** The test participants that one person can act as on a devnet. */
import { signal } from "@preact/signals";
import { keyFromSeed, signerOf } from "@touchmark/client/keys";
import { hexToBytes, type Signer } from "@touchmark/core";
import { callDevnet, isDevnet } from "../network/devnet.ts";

export interface DevnetParticipant {
  readonly name: string;
  readonly about: string;
  readonly isMain: boolean;
  readonly seed: string;
}

/** Empty on every other network, and on a devnet whose service has stopped. */
export const devnetParticipants = signal<readonly DevnetParticipant[]>([]);

export async function loadDevnetParticipants(): Promise<void> {
  if (!isDevnet()) return;
  devnetParticipants.value = await callDevnet<DevnetParticipant[]>("GET", "/participants").catch(() => []);
}

export function devnetSigner(name: string): Signer | undefined {
  const participant = devnetParticipants.value.find((it) => it.name === name);
  const seed = participant && hexToBytes(participant.seed);
  return seed && signerOf(keyFromSeed(seed));
}
