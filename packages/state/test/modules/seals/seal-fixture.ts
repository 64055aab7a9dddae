import { type Height, type Id, must } from "@touchmark/core";
import { blocks, participants, possessionDigest, type Receipt } from "@touchmark/engine";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { bindingDigest, deviceAttestationContext } from "../../../src/modules/units/seals/module.ts";
import { challengeDigest, type ProofPurpose } from "../../../src/modules/units/seals/proofs.ts";
import { type Seal, seals } from "../../../src/records/seals.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import { sealViolations } from "../../invariants/seals.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { OrderFixture } from "../orders/order-fixture.ts";
import { TestChip, withHighS } from "./chips.ts";

type Prove = Extract<Op, { kind: "seal.prove" }>;

interface ProofOptions {
  readonly by?: string;
  readonly purpose?: ProofPurpose;
  readonly height?: Height;
  readonly salt?: string;
  readonly seal?: Id<"seal">;
}

const digest = digestOf("looks wrong");

export function reportOp(seal: Id<"seal">): Extract<Op, { kind: "seal.report" }> {
  return { kind: "seal.report", seal, currency: "EUR", digest };
}

export function clearOp(seal: Id<"seal">, isGenuine: boolean): Extract<Op, { kind: "seal.clear" }> {
  return { kind: "seal.clear", seal, isGenuine, digest };
}

/** The same proof with a malleated (high s) signature. */
export function malleated(proof: Prove): Prove {
  const { response } = proof;
  return { ...proof, response: { ...response, signature: withHighS(response.signature) } };
}

/** Clone evidence: two responses with the same counter. */
export function reportCloneOp(
  { ledger: { chain } }: OrderFixture,
  seal: Id<"seal">,
  chip: TestChip,
): Extract<Op, { kind: "seal.reportClone" }> {
  const [one, two] = [digestOf("one"), digestOf("two")];
  const first = { digest: one, response: chip.respond(chain, one) };
  chip.counter--;
  const second = { digest: two, response: chip.respond(chain, two) };
  return { kind: "seal.reportClone", seal, first, second };
}

/** An order fixture with helpers to provision, bind and prove seals. */
export class SealFixture extends OrderFixture {
  provisionOp(chip: TestChip, issuer = "SealIss", uid = chip.uid): Extract<Op, { kind: "seal.provision" }> {
    const { chain } = this.ledger;
    const context = deviceAttestationContext(this.ledger.id(issuer), uid);
    const attestation = possessionDigest(chain, "seal", chip.publicKey, context);
    return { kind: "seal.provision", uid, chip: chip.chip, response: chip.respond(chain, attestation) };
  }

  provision(chip: TestChip): Id<"seal"> {
    return this.sealIn(this.mustSend("SealIss", this.provisionOp(chip)));
  }

  sealIn(receipt: Receipt): Id<"seal"> {
    return idIn(receipt, "seal.provisioned", "seal", "seal");
  }

  bindOp(
    chip: TestChip,
    seal: Id<"seal">,
    unit: Id<"unit">,
    slot = "lid",
  ): Extract<Op, { kind: "seal.bind" }> {
    const { chain } = this.ledger;
    const response = chip.respond(chain, bindingDigest(chain, { seal, unit, slot }));
    return { kind: "seal.bind", seal, unit, slot, response };
  }

  /** The latest block height. */
  get height(): Height {
    return must(this.ledger.blocks.at(-1), "a block").height;
  }

  proveOp(chip: TestChip, seal: Id<"seal">, options: ProofOptions = {}): Prove {
    const { chain, view } = this.ledger;
    const { by = "Cy", purpose = { kind: "check" }, height = this.height, salt = "salt" } = options;
    const request = { seal, height, salt: digestOf(salt).slice(0, 16), purpose };
    const block = must(view.get(blocks, height), "a block").hash;
    const challenge = challengeDigest(chain, {
      ...request,
      seal: options.seal ?? seal,
      block,
      by: this.ledger.id(by),
    });
    return { kind: "seal.prove", ...request, response: chip.respond(chain, challenge) };
  }

  /** Submits a proof and returns the refusal code, or "ok". */
  prove(chip: TestChip, seal: Id<"seal">, options: ProofOptions = {}): string {
    return this.code(options.by ?? "Cy", this.proveOp(chip, seal, options));
  }

  /** Provisions a seal, binds it as Mia and activates it as the inspector. */
  sealed(chip: TestChip, unit: Id<"unit">): Id<"seal"> {
    const seal = this.provision(chip);
    this.mustSend("Mia", this.bindOp(chip, seal, unit));
    expect(this.prove(chip, seal, { by: "Ivo", purpose: { kind: "activate" } })).toBe("ok");
    return seal;
  }

  /** A READY order of one unit with an active seal. */
  sealedOrder(chip = new TestChip("one"), change: Parameters<OrderFixture["ready"]>[0] = {}) {
    const order = this.ready({ quantity: 1, requiresSeal: true, ...change });
    const unit = must(this.order(order).units[0], "a unit");
    return { order, unit, chip, seal: this.sealed(chip, unit) };
  }

  /** A SHIPPED order of one unit with an active seal. */
  shippedSealedOrder(chip?: TestChip, change: Parameters<OrderFixture["ready"]>[0] = {}) {
    const sealed = this.sealedOrder(chip, change);
    this.mustSend("Mia", { kind: "order.ship", order: sealed.order });
    return sealed;
  }

  /** Provisions an attested chip with these verifiers and Mia as its binder. */
  provisionAttestedOp(names: readonly string[], threshold: number): Extract<Op, { kind: "seal.provision" }> {
    const verifiers = names.map((it) => this.ledger.id(it));
    for (const name of new Set(names))
      if (!this.isVerifier(name)) plantRole(this.ledger, name, "sealVerifier");
    const chip = { kind: "attested", verifiers, threshold, binder: this.ledger.id("Mia") } as const;
    return { kind: "seal.provision", uid: digestOf("secret").slice(0, 7), chip, response: undefined };
  }

  private isVerifier(name: string): boolean {
    const { roles } = must(this.ledger.view.get(participants, this.ledger.id(name)), name);
    return roles.some((it) => it.role === "sealVerifier");
  }

  attestOp(seal: Id<"seal">, by: string, purpose: ProofPurpose): Extract<Op, { kind: "seal.attest" }> {
    const request = { seal, height: this.height, salt: new Uint8Array(16), purpose };
    return { kind: "seal.attest", ...request, by: this.ledger.id(by), counter: 7, tampered: false };
  }

  /**
   * Cy buys a unit and replaces its seal. After `beforeActivation` runs, `by` tries to activate the new seal.
   */
  activateLater(beforeActivation: (by: string) => unknown, by = "Cert"): string {
    const { order, unit, seal } = this.shippedSealedOrder();
    this.mustSend("Cy", { kind: "stub.take", order, unit }, { kind: "order.confirm", order });
    const another = new TestChip("new");
    const next = this.provision(another);
    this.mustSend("Cy", { kind: "seal.retire", seal }, this.bindOp(another, next, unit));
    beforeActivation(by);
    return this.prove(another, next, { by, purpose: { kind: "activate" } });
  }

  /** A seal on a shipped unit, reported by the buyer. */
  suspect(): Id<"seal"> {
    const { seal } = this.shippedSealedOrder();
    this.mustSend("Cy", reportOp(seal));
    return seal;
  }

  seal(id: Id<"seal">): Seal {
    return must(this.ledger.view.get(seals, id), "a seal");
  }

  unit(id: Id<"unit">): Unit {
    return must(this.ledger.view.get(units, id), "a unit");
  }

  override expectInvariants(): void {
    super.expectInvariants();
    expect(sealViolations(this.ledger.store)).toEqual([]);
  }
}
