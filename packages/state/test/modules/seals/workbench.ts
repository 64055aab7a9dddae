import { type Height, type Id, must } from "@touchmark/core";
import { expect } from "vitest";
import { blocks } from "../../../src/engine/blocks.ts";
import type { Receipt } from "../../../src/engine/receipt.ts";
import type { Op } from "../../../src/modules/all.ts";
import { possessionDigest } from "../../../src/modules/identity/key-registry.ts";
import { participants } from "../../../src/modules/identity/records.ts";
import { bindingDigest } from "../../../src/modules/seals/binding.ts";
import { sealViolations } from "../../../src/modules/seals/invariants.ts";
import { challengeOf, type Purpose } from "../../../src/modules/seals/proofs.ts";
import { servesOfChip } from "../../../src/modules/seals/provision.ts";
import { type Seal, seals } from "../../../src/modules/seals/records.ts";
import { type Unit, units } from "../../../src/modules/units/records.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantRole } from "../certification/certified.ts";
import { Trade } from "../orders/trade.ts";
import { highTwin, TestChip } from "./chips.ts";

type Prove = Extract<Op, { kind: "seal.prove" }>;

interface Asked {
  readonly by?: string;
  readonly purpose?: Purpose;
  readonly height?: Height;
  readonly salt?: string;
  readonly seal?: Id<"seal">;
}

const digest = digestOf("looks wrong");

export function reportOf(seal: Id<"seal">): Extract<Op, { kind: "seal.report" }> {
  return { kind: "seal.report", seal, currency: "EUR", digest };
}

export function clearOf(seal: Id<"seal">, isGenuine: boolean): Extract<Op, { kind: "seal.clear" }> {
  return { kind: "seal.clear", seal, isGenuine, digest };
}

/** The same raw answer with the other s. */
export function twinOf(proof: Prove): Prove {
  const { answer } = proof;
  return { ...proof, answer: { ...answer, signature: highTwin(answer.signature) } };
}

/** Two answers with one number, as only two chips give them. */
export function accuseOf(
  { ledger: { chain } }: Trade,
  seal: Id<"seal">,
  chip: TestChip,
): Extract<Op, { kind: "seal.accuse" }> {
  const [one, two] = [digestOf("one"), digestOf("two")];
  const first = { digest: one, answer: chip.answer(chain, one) };
  chip.counter--;
  const second = { digest: two, answer: chip.answer(chain, two) };
  return { kind: "seal.accuse", seal, first, second };
}

/** Orders, the units that are made for them, and chips to put onto those. */
export class Workbench extends Trade {
  provisionOf(chip: TestChip, issuer = "SealIss", uid = chip.uid): Extract<Op, { kind: "seal.provision" }> {
    const { chain } = this.ledger;
    const serves = servesOfChip(this.ledger.id(issuer), uid);
    const birth = possessionDigest(chain, "seal", chip.publicKey, serves);
    return { kind: "seal.provision", uid, chip: chip.chip, answer: chip.answer(chain, birth) };
  }

  provision(chip: TestChip): Id<"seal"> {
    return this.sealIn(this.must("SealIss", this.provisionOf(chip)));
  }

  sealIn(receipt: Receipt): Id<"seal"> {
    return idIn(receipt, "seal.provisioned", "seal", "seal");
  }

  bindOf(
    chip: TestChip,
    seal: Id<"seal">,
    unit: Id<"unit">,
    slot = "lid",
  ): Extract<Op, { kind: "seal.bind" }> {
    const { chain } = this.ledger;
    const answer = chip.answer(chain, bindingDigest(chain, { seal, unit, slot }));
    return { kind: "seal.bind", seal, unit, slot, answer };
  }

  /** The newest block that everybody knows. */
  get height(): Height {
    return must(this.ledger.blocks.at(-1), "a block").height;
  }

  proveOf(chip: TestChip, seal: Id<"seal">, asked: Asked = {}): Prove {
    const { chain, view } = this.ledger;
    const { by = "Cy", purpose = { kind: "check" }, height = this.height, salt = "salt" } = asked;
    const question = { seal, height, salt: digestOf(salt).slice(0, 16), purpose };
    const block = must(view.get(blocks, height), "a block").hash;
    const challenge = challengeOf(chain, {
      ...question,
      seal: asked.seal ?? seal,
      block,
      by: this.ledger.id(by),
    });
    return { kind: "seal.prove", ...question, answer: chip.answer(chain, challenge) };
  }

  /** By whoever asks. */
  prove(chip: TestChip, seal: Id<"seal">, asked: Asked = {}): string {
    return this.code(asked.by ?? "Cy", this.proveOf(chip, seal, asked));
  }

  /** Bound by Mia, and activated by the inspector. */
  sealed(chip: TestChip, unit: Id<"unit">): Id<"seal"> {
    const seal = this.provision(chip);
    this.must("Mia", this.bindOf(chip, seal, unit));
    expect(this.prove(chip, seal, { by: "Ivo", purpose: { kind: "activate" } })).toBe("ok");
    return seal;
  }

  /** An order of one unit, which is made and has passed, with a seal on it. */
  sealedOrder(chip = new TestChip("one"), change: Parameters<Trade["ready"]>[0] = {}) {
    const order = this.ready({ qty: 1, releaseSeal: true, ...change });
    const unit = must(this.order(order).units[0], "a unit");
    return { order, unit, chip, seal: this.sealed(chip, unit) };
  }

  /** The same, on its way: the buyer may have it. */
  sentOrder(chip?: TestChip, change: Parameters<Trade["ready"]>[0] = {}) {
    const sealed = this.sealedOrder(chip, change);
    this.must("Mia", { kind: "order.ship", order: sealed.order });
    return sealed;
  }

  /** A chip without a key, for which these speak, and which Mia may bind. */
  attestedOf(names: readonly string[], threshold: number): Extract<Op, { kind: "seal.provision" }> {
    const verifiers = names.map((it) => this.ledger.id(it));
    for (const name of new Set(names))
      if (!this.isVerifier(name)) plantRole(this.ledger, name, "sealVerifier");
    const chip = { kind: "attested", verifiers, threshold, binder: this.ledger.id("Mia") } as const;
    return { kind: "seal.provision", uid: digestOf("secret").slice(0, 7), chip, answer: undefined };
  }

  private isVerifier(name: string): boolean {
    const { roles } = must(this.ledger.view.get(participants, this.ledger.id(name)), name);
    return roles.some((it) => it.role === "sealVerifier");
  }

  /** What a verifier has seen of such a chip. */
  seenOf(seal: Id<"seal">, by: string, purpose: Purpose): Extract<Op, { kind: "seal.attest" }> {
    const question = { seal, height: this.height, salt: new Uint8Array(16), purpose };
    return { kind: "seal.attest", ...question, by: this.ledger.id(by), counter: 7, tampered: false };
  }

  /** A unit that Cy has bought and put a new seal on; then something happens, and this one would activate it. */
  activateLater(happens: (by: string) => unknown, by = "Cert"): string {
    const { order, unit, chip, seal } = this.sentOrder();
    this.must("Cy", { kind: "workshop.take", order, unit });
    expect(this.prove(chip, seal, { purpose: { kind: "receive", order } })).toBe("ok");
    const another = new TestChip("new");
    const next = this.provision(another);
    this.must("Cy", { kind: "seal.retire", seal }, this.bindOf(another, next, unit));
    happens(by);
    return this.prove(another, next, { by, purpose: { kind: "activate" } });
  }

  /** On its way, and reported by its buyer. */
  suspect(): Id<"seal"> {
    const { seal } = this.sentOrder();
    this.must("Cy", reportOf(seal));
    return seal;
  }

  seal(id: Id<"seal">): Seal {
    return must(this.ledger.view.get(seals, id), "a seal");
  }

  unit(id: Id<"unit">): Unit {
    return must(this.ledger.view.get(units, id), "a unit");
  }

  override expectSound(): void {
    super.expectSound();
    expect(sealViolations(this.ledger.store)).toEqual([]);
  }
}
