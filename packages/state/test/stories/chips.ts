/**
 * Story functions that produce chip responses, such as `proof(lid, seal, Cy, check)`. Chips are identified by
 * name.
 */
import { type Digest, Height, type Id, must, toId } from "@touchmark/core";
import { blocks, possessionDigest } from "@touchmark/engine";
import { codeUseDigest } from "../../src/modules/recalls/codes.ts";
import { bindingDigest, deviceAttestationContext } from "../../src/modules/units/seals/module.ts";
import { challengeDigest, type ProofPurpose } from "../../src/modules/units/seals/proofs.ts";
import { TestChip } from "../modules/seals/chips.ts";
import type { Ledger } from "../support/ledger.ts";
import { digestOf, signerOf } from "../support/parties.ts";

/** Every challenge in a story uses this salt. Challenges still differ by block. */
const SALT = new Uint8Array(16);

/** Resolves a name in the story to its id. */
type IdOf = (name: string) => Uint8Array;

function newChip(name: string): TestChip {
  const chip = new TestChip(name);
  chip.isDeterministic = true;
  return chip;
}

export class Chips {
  private readonly ledger: Ledger;
  private readonly idOf: IdOf;
  private readonly chips = new Map<string, TestChip>();

  constructor(ledger: Ledger, idOf: IdOf) {
    this.ledger = ledger;
    this.idOf = idOf;
  }

  private chip(name: string): TestChip {
    const chip = this.chips.get(name) ?? newChip(name);
    this.chips.set(name, chip);
    return chip;
  }

  private id<Kind extends "acct" | "seal" | "unit" | "ordr">(kind: Kind, name: string): Id<Kind> {
    return toId(kind, this.idOf(name));
  }

  private respond(name: string, digest: Digest | Uint8Array) {
    return this.chip(name).respond(this.ledger.chain, digest);
  }

  /** Evaluates a chip function. Returns undefined if `word` is not one. */
  evaluate(word: string, name: string, args: readonly string[]): unknown {
    const { chain, engine } = this.ledger;
    const [first = "", second = "", third = "", fourth = ""] = args;
    switch (word) {
      case "chip":
        return this.chip(name).chip;
      case "uid":
        return this.chip(name).uid;
      case "salt":
        return SALT;
      case "latestHeight":
        return engine.height;
      case "attestation": {
        const { publicKey, uid } = this.chip(name);
        const context = deviceAttestationContext(this.id("acct", first), uid);
        return this.respond(name, possessionDigest(chain, "seal", publicKey, context));
      }
      case "binding": {
        const binding = { seal: this.id("seal", first), unit: this.id("unit", second), slot: third };
        return this.respond(name, bindingDigest(chain, binding));
      }
      case "proof":
        return this.proof(name, { seal: first, by: second, purpose: third, order: fourth });
      case "codeUse": {
        const use = { unit: this.id("unit", first), nonce: SALT, country: undefined };
        return signerOf(name).sign(codeUseDigest(chain, use));
      }
      case "cloneResponse": {
        // A fresh clone starts its counter from the beginning, so two such responses have the same counter.
        const digest = digestOf(first);
        return { digest, response: newChip(name).respond(chain, digest) };
      }
      default:
        return undefined;
    }
  }

  private proof(
    name: string,
    { seal, by, purpose: purposeKind, order }: Readonly<Record<"seal" | "by" | "purpose" | "order", string>>,
  ) {
    const { chain, engine, view } = this.ledger;
    const height = Height.of(engine.height);
    const block = must(view.get(blocks, height), "the latest block").hash;
    const purpose: ProofPurpose =
      purposeKind === "receive"
        ? { kind: "receive", order: this.id("ordr", order) }
        : { kind: purposeKind === "activate" ? "activate" : "check" };
    const challenge = {
      seal: this.id("seal", seal),
      height,
      salt: SALT,
      purpose,
      block,
      by: this.id("acct", by),
    };
    return this.respond(name, challengeDigest(chain, challenge));
  }
}
