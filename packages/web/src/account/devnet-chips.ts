/** The devnet's chips. They stay in the devnet's files, and the devnet service passes on each challenge. */

import type { SealChip } from "@touchmark/client";
import { bytesToHex, hexToBytes } from "@touchmark/core";
import type { ChipResponse } from "@touchmark/state";
import { callEquipment } from "../network/devnet.ts";

/** The service writes bytes in hexadecimal. */
type AsJson<T> = { readonly [Name in keyof T]: T[Name] extends Uint8Array ? string : T[Name] };
type ListedChip = AsJson<SealChip["chip"]> & { readonly uid: string };

function bytesOf(hex: string): Uint8Array {
  return hexToBytes(hex) ?? new Uint8Array();
}

function remoteChip({ uid, kind, algorithm, key }: ListedChip): SealChip {
  return {
    uid: bytesOf(uid),
    chip: { kind, algorithm, key: bytesOf(key) },
    async respond(_, digest) {
      const query = { uid, digest: bytesToHex(digest) };
      const response = await callEquipment<AsJson<ChipResponse>>("POST", "/chips/challenge", query);
      return { ...response, signature: bytesOf(response.signature) };
    },
  };
}

export async function devnetChips(): Promise<readonly SealChip[]> {
  return (await callEquipment<ListedChip[]>("GET", "/chips")).map(remoteChip);
}

export async function devnetChipNamed(name: string): Promise<SealChip> {
  return remoteChip(await callEquipment<ListedChip>("POST", "/chips", { name }));
}
