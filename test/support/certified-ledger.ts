import type { ProofResponse, ThreadEntry } from "@touchmark/api";
import type { ExcerptNode } from "@touchmark/client/light";
import { LightClient } from "@touchmark/client/light";
import { isValidatorKey, type SetChange } from "@touchmark/consensus";
import { bytesToKey, Epoch, encode, Height, type Id, MILLISECOND } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  eventDigest,
  eventSalt,
  manufacturingLedger,
  TreeCommitment,
  threadEventSchema,
} from "@touchmark/state";
import { certify, changeOf, type TestValidator } from "../../packages/light/test/signed-chain.ts";
import type { Ledger } from "../../packages/state/test/support/ledger.ts";
import { signerOf } from "../../packages/state/test/support/parties.ts";
import { eventsOfUnit } from "../../packages/state/test/support/threads.ts";
import { NATIVE_CRYPTO } from "./memory-chain.ts";

export function validatorsNamed(...names: readonly string[]): readonly TestValidator[] {
  return names
    .map(signerOf)
    .flatMap((signer) => [signer.publicKey].filter(isValidatorKey).map((key) => ({ key, signer })))
    .sort((a, b) => Buffer.compare(a.key, b.key));
}

/** A test ledger whose state the validators certify. It answers as a node would, with real proofs. */
export class CertifiedLedger {
  validators: readonly TestValidator[];
  protected readonly changes: SetChange[] = [];
  private readonly ledger: Ledger;
  private readonly founders: readonly TestValidator[];
  private state: { readonly key: string; readonly prove: (key: Uint8Array) => ProofResponse } | undefined;

  constructor(ledger: Ledger, validators: readonly TestValidator[]) {
    this.ledger = ledger;
    this.validators = validators;
    this.founders = validators;
  }

  /** The validators sign a change to another set. */
  changeValidators(next: readonly TestValidator[]): void {
    const { ledger } = this;
    const signed = { epoch: this.changes.length, height: ledger.engine.height, chain: this.signingContext };
    this.changes.push(changeOf({ ...signed, by: this.validators, next }));
    this.validators = next;
    ledger.wait(MILLISECOND);
  }

  /** Signs any state root at the ledger's current height. */
  certify(stateRoot: ProofResponse["stateRoot"], by = this.validators) {
    const { engine } = this.ledger;
    const chain = this.signingContext;
    const epoch = this.changes.length;
    return certify({ epoch, validatorsSince: epoch, height: engine.height, by, stateRoot, chain });
  }

  /** Shows the fields of every event, as a node does to its operator. */
  excerptNode(): ExcerptNode {
    const { ledger } = this;
    const api: ExcerptNode["api"] = {
      url: "memory://ledger",
      proof: (key) => Promise.resolve(this.prove(key)),
      proofs: (keys) => Promise.resolve(keys.map((it) => this.prove(it))),
      setChanges: (from) => Promise.resolve({ items: this.changes.slice(from) }),
      piece: () => Promise.reject(new Error("this node serves no piece")),
      thread: (unit, page) =>
        Promise.resolve({
          unit,
          items: this.threadOf(unit).slice(Number(page?.after ?? 0)),
          next: undefined,
        }),
      fileContent: () => Promise.reject(new Error("this node serves no file")),
    };
    const trusted = {
      chainId: ledger.chain.chainId,
      epoch: Epoch.of(0),
      validators: this.founders.map((it) => it.key),
    };
    const now = () => Number(ledger.now / MILLISECOND);
    return { api, light: new LightClient(api, trusted, { ...NATIVE_CRYPTO, now }) };
  }

  prove(key: Uint8Array): ProofResponse {
    const { ledger } = this;
    // The test ledger's own commitment also changes when a test plants an entry.
    const state = bytesToKey(ledger.commitment.update([]));
    if (this.state?.key !== state) this.state = { key: state, prove: this.buildTree() };
    return this.state.prove(key);
  }

  private get signingContext() {
    return { chainId: this.ledger.chain.chainId, hasher: nativeHasher };
  }

  private buildTree(): (key: Uint8Array) => ProofResponse {
    const { store, chain, engine } = this.ledger;
    const entries = manufacturingLedger.keyspaces.flatMap(({ number }) => [...store.entries(number)]);
    const commitment = new TreeCommitment({ hasher: nativeHasher, secret: chain.secret });
    const [stateRoot, height] = [commitment.update(entries), Height.of(engine.height)];
    const finality = this.certify(stateRoot);
    return (key) => {
      const value = store.get(key);
      return { height, stateRoot, key, value, proof: commitment.prove(key, value), finality };
    };
  }

  private threadOf(unit: Id<"unit">): readonly ThreadEntry[] {
    const { chain, blocks } = this.ledger;
    return eventsOfUnit(blocks, unit).map(({ event, ...link }) => {
      const bytes = encode(threadEventSchema, event);
      const salt = eventSalt(chain, link.cause, bytes);
      const digest = eventDigest(chain, salt, bytes);
      return { ...link, kind: event.kind, digest, disclosed: { salt, event } };
    });
  }
}
