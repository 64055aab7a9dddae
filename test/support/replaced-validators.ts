/** A reader of passport proofs, on a chain whose validators have all been replaced since. */
import { proofResponse } from "@touchmark/api";
import {
  type LightOptions,
  TrustedSet,
  type TrustPoint,
  type WitnessSource,
  withSharedStore,
} from "@touchmark/client/light";
import { assert, fromJson, isRejection, type Json, must } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { changeOf, type TestValidator, validatorsOf } from "../../packages/light/test/signed-chain.ts";
import { NATIVE_CRYPTO } from "./memory-chain.ts";
import { listAt, objectAt } from "./unknown-values.ts";

/** After the height of every proof. */
const CHANGE_HEIGHT = 1_000_000;

function blocksOf(passportProof: Json) {
  const { first, last } = objectAt(passportProof, "header");
  return [first, ...listAt(passportProof, "entries"), last].map((json) => {
    const proof = fromJson(proofResponse, json);
    assert(!isRejection(proof), "the passport proof is malformed");
    return { height: proof.height, stateRoot: proof.stateRoot, isFinal: true };
  });
}

/** Each witness reports the state roots of one passport proof as final. Two witnesses are a quorum. */
export function afterReplacement(
  genesis: TrustPoint,
  retired: readonly TestValidator[],
  witnessed: readonly Json[],
): { readonly trusted: TrustPoint; readonly options: LightOptions } {
  const urls = witnessed.map((_, index) => `https://witness-${index}.example`);
  const trusted = withSharedStore({ ...genesis, witnesses: { urls, quorum: 2 } });

  const chain = { chainId: genesis.chainId, hasher: nativeHasher };
  const change = changeOf({
    chain,
    epoch: 0,
    height: CHANGE_HEIGHT,
    by: retired,
    next: validatorsOf(5, 6, 7, 8),
  });
  assert(!isRejection(new TrustedSet(trusted, NATIVE_CRYPTO).follow(change)), "the change was rejected");

  const unused = () => Promise.reject(new Error("a passport proof needs only the witness's blocks"));
  const witnessAt = (url: string): WitnessSource => {
    const blocks = blocksOf(must(witnessed[urls.indexOf(url)], "a witness"));
    return { url, proof: unused, setChanges: unused, blocks: () => Promise.resolve(blocks) };
  };
  return { trusted, options: { ...NATIVE_CRYPTO, witnessAt } };
}
