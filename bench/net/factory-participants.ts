/** The participants of the manufacturing workload. Every benchmark network has them in its genesis. */
import { PART_ROLES, type Part } from "@touchmark/cli/load";
import { secretKeyFromSeed, utf8ToBytes } from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";
import type { Role } from "@touchmark/state";

/** Enough keys for each part that none reaches its quota (L-9). */
const KEYS_PER_PART = 4;

function membersOf(title: string, count: number, role: Role | undefined) {
  return Array.from({ length: count }, (_, at) => {
    const name = `${title} ${at}`;
    const key = secretKeyFromSeed("ed25519", nativeHasher.sha256(utf8ToBytes(name)));
    return { name, key, signer: nativeSigner(key), roles: role === undefined ? [] : [role] };
  });
}

function partOf(part: Part, count = KEYS_PER_PART) {
  return membersOf(part, count, PART_ROLES[part]);
}

export const FACTORY = {
  buyer: partOf("buyer"),
  maker: partOf("maker"),
  inspector: partOf("inspector"),
  carrier: partOf("carrier"),
  "seal-issuer": partOf("seal-issuer"),
  designer: partOf("designer", 1),
  "standards-body": partOf("standards-body", 1),
  auditor: partOf("auditor", 1),
} as const;
export const FACTORY_ARBITERS = membersOf("arbiter", 2, "arbiter");
/** A small deposit, so that the balances never limit the number of open orders. */
export const FACTORY_ARBITER_FEE = 1;
export const FACTORY_PARAMETERS = { arbiterFeeMin: `${FACTORY_ARBITER_FEE}` };
export const FACTORY_PARTICIPANTS = [...Object.values(FACTORY).flat(), ...FACTORY_ARBITERS];
