import { type Genesis, isValidatorKey, type ValidatorKey } from "@touchmark/consensus";
import { assert, isRejection, must } from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import {
  type Chain,
  initialStateOf,
  isSecretOf,
  MemoryStore,
  readAll,
  StateStore,
  type Write,
  ZERO_SECRET,
} from "@touchmark/engine";
import { certificateVerifier } from "@touchmark/light";
import type { LedgerSecrets } from "../config/secret-file.ts";
import { NodeError } from "../runtime/errors.ts";
import type { NodeLedger } from "../runtime/ledger.ts";
import { tables } from "./tables.ts";

/** The initial state of a chain, for both execution and consensus. */
export interface ChainGenesis {
  readonly ledger: NodeLedger;
  readonly chain: Chain;
  /** The part of the genesis that the replica needs. */
  readonly genesis: Genesis;
  /** The state entries at height 0. */
  readonly writes: readonly Write[];
  /** L-1020: if set, `writes` is empty and `genesis.stateRoot` has no meaning. Only a snapshot can give the node a state. */
  readonly isEarlierVersion: boolean;
}

export function toValidatorKeys(keys: readonly Uint8Array[]): readonly ValidatorKey[] {
  return keys.map((key) => must(isValidatorKey(key) ? key : undefined, "a valid validator key"));
}

/** L-20, L-30: decodes and validates a genesis, and checks the ledger secret against it. */
export function readChainGenesis(
  ledger: NodeLedger,
  bytes: Uint8Array,
  { secret = ZERO_SECRET, laterSecrets = [] }: Partial<LedgerSecrets> = {},
): ChainGenesis {
  assert(
    ledger.catalog.keyspaceNumbers.every((number) => number < tables.finalities.number),
    "keyspace numbers must be lower than table numbers",
  );

  const ports = { hasher: nativeHasher, verifier: nativeVerifier, isRegistrableKey: nativeIsRegistrableKey };
  const start = initialStateOf(ledger, ports, bytes);
  if (isRejection(start)) throw new NodeError("GENESIS_REFUSED", { at: "genesis", detail: `${start}` });
  const { chainId, digest, time, validators, settings, writes, isEarlierVersion } = start;
  assert(isSecretOf(nativeHasher, start, secret), "the ledger secret must match the genesis");

  const chain = { ...ports, chainId, secret, laterSecrets, certificates: certificateVerifier(ports) };
  const store = new MemoryStore();
  const { root } = StateStore.create(ledger.catalog, chain, store, writes).head;
  const [first] = readAll(store, ledger.registry.timerSpace);

  const genesis = { digest, time, settings, stateRoot: root, validators: toValidatorKeys(validators) };
  return {
    ledger,
    chain,
    genesis: first === undefined ? genesis : { ...genesis, nextTimerDue: first[0].due },
    writes,
    isEarlierVersion,
  };
}
