/** What chips say in a story, by their names: a row can't write a signature down. */
import { type Digest, Height, type Id, must, toId } from "@touchmark/core";
import { blocks } from "../../src/engine/block-ring.ts";
import { possessionDigest } from "../../src/modules/identity/key-registry.ts";
import { bindingDigest, deviceAttestationContext } from "../../src/modules/seals/lifecycle.ts";
import { challengeDigest, type ProofPurpose } from "../../src/modules/seals/proofs.ts";
import { TestChip } from "../modules/seals/chips.ts";
import type { Ledger } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";

/** All questions of stories have one salt: their blocks differ. */
const SALT = new Uint8Array(16);

/** Whoever a word names. */
type IdOf = (name: string) => Uint8Array;

export class Chips {
  private readonly ledger: Ledger;
  private readonly idOf: IdOf;
  private readonly chips = new Map<string, TestChip>();

  constructor(ledger: Ledger, idOf: IdOf) {
    this.ledger = ledger;
    this.idOf = idOf;
  }

  private chip(name: string): TestChip {
    const chip = this.chips.get(name) ?? new TestChip(name);
    this.chips.set(name, chip);
    return chip;
  }

  private id<Kind extends "acct" | "seal" | "unit" | "ordr">(kind: Kind, name: string): Id<Kind> {
    return toId(kind, this.idOf(name));
  }

  private answer(name: string, digest: Digest | Uint8Array) {
    return this.chip(name).respond(this.ledger.chain, digest);
  }

  /** What such a word says of a chip; nothing where there is no such word. */
  say(word: string, name: string, given: readonly string[]): unknown {
    const { chain, engine } = this.ledger;
    const [first = "", second = "", third = "", fourth = ""] = given;
    switch (word) {
      case "chip":
        return this.chip(name).chip;
      case "uid":
        return this.chip(name).uid;
      case "salt":
        return SALT;
      case "newest":
        return engine.height;
      case "birth": {
        const { publicKey, uid } = this.chip(name);
        const serves = deviceAttestationContext(this.id("acct", first), uid);
        return this.answer(name, possessionDigest(chain, "seal", publicKey, serves));
      }
      case "bound": {
        const place = { seal: this.id("seal", first), unit: this.id("unit", second), slot: third };
        return this.answer(name, bindingDigest(chain, place));
      }
      case "proof":
        return this.proof(name, { seal: first, by: second, purpose: third, order: fourth });
      case "said": {
        // By a copy that counts from the beginning: two of these have one number.
        const digest = digestOf(first);
        return { digest, response: new TestChip(name).respond(chain, digest) };
      }
      default:
        return undefined;
    }
  }

  private proof(
    name: string,
    { seal, by, purpose: what, order }: Readonly<Record<"seal" | "by" | "purpose" | "order", string>>,
  ) {
    const { chain, engine, view } = this.ledger;
    const height = Height.of(engine.height);
    const block = must(view.get(blocks, height), "the newest block").hash;
    const purpose: ProofPurpose =
      what === "receive"
        ? { kind: "receive", order: this.id("ordr", order) }
        : { kind: what === "activate" ? "activate" : "check" };
    const question = {
      seal: this.id("seal", seal),
      height,
      salt: SALT,
      purpose,
      block,
      by: this.id("acct", by),
    };
    return this.answer(name, challengeDigest(chain, question));
  }
}
