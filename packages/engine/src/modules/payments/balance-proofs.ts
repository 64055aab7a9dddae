/**
 * T-21: a balance is blinded, so the tree cannot show that it is absent. The account's list of currencies shows
 * that, or the absence of the account. All other entries get the tree's own proofs.
 */
import { decode, type Hasher, isRejection, type Result, reject } from "@touchmark/core";
import { isBlindedKey, type StateRoot } from "../../merkle/digest.ts";
import { type Claim, type ProofCode, type StateProof, verifyProof } from "../../merkle/proof.ts";
import { participants } from "../../records/identity.ts";
import { accountCurrencies, balances } from "../../records/payments.ts";
import type { TreeCommitment } from "../../store/commitment.ts";
import { decodeStoreKey, numberOfKey, storeKey } from "../../store/keyspace.ts";
import type { Reader } from "../../store/store.ts";

function absentBalanceOf({ key, value }: Claim) {
  if (value !== undefined || !isBlindedKey(key) || numberOfKey(key) !== balances.number) return undefined;
  const decoded = decodeStoreKey(balances, key);
  return isRejection(decoded) ? undefined : decoded;
}

/** `reader` must have the state of `tree`. */
export function proveEntry(
  tree: TreeCommitment,
  reader: Pick<Reader, "get">,
  key: Uint8Array,
): { readonly value: Uint8Array | undefined; readonly proof: StateProof } {
  const value = reader.get(key);
  const absent = absentBalanceOf({ key, value });
  if (absent === undefined) return { value, proof: tree.prove(key, value) };
  const { value: list, proof } = proveEntry(tree, reader, storeKey(accountCurrencies, absent.account));
  if (list !== undefined && proof.kind === "blinded") {
    return { value, proof: { ...proof, kind: "unlisted", list } };
  }
  return { value, proof: proveEntry(tree, reader, storeKey(participants, absent.account)).proof };
}

/** For a balance, the result is never `PROOF_BLINDED`, which a light client accepts as the node's statement. */
export function verifyEntryProof(
  hasher: Hasher,
  root: StateRoot,
  claim: Claim,
  proof: StateProof,
): Result<true, ProofCode> {
  const verify = (entry: Claim, path: StateProof): Result<true, ProofCode> => {
    const result = verifyProof(hasher, root, entry, path);
    return isRejection<ProofCode>(result) ? result : true;
  };
  const absent = absentBalanceOf(claim);
  if (absent === undefined) return verify(claim, proof);
  const { account, currency } = absent;
  if (proof.kind !== "unlisted") {
    return verify({ key: storeKey(participants, account), value: undefined }, proof);
  }
  const codes = decode(accountCurrencies.value, proof.list);
  if (isRejection(codes) || codes.includes(currency)) return reject("PROOF_OTHER_KIND", { kind: proof.kind });
  return verify(
    { key: storeKey(accountCurrencies, account), value: proof.list },
    { ...proof, kind: "blinded" },
  );
}
