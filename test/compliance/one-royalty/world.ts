/** A ledger on which Mia puts chips, NFC tags and scratch-off codes on physical items. */
import { type AuthenticityReason, verifyAuthenticity } from "@touchmark/client/light";
import { Amount, DAY, type Id, must } from "@touchmark/core";
import { codeUseDigest, type Keyspace, seals, type Unit, units } from "@touchmark/state";
import { idIn, plantRole } from "../../../packages/state/test/modules/certification/world.ts";
import { DesignFixture, type Draft } from "../../../packages/state/test/modules/designs/design-fixture.ts";
import { digestOf, keyOf, signerOf } from "../../../packages/state/test/support/parties.ts";
import { PassportFixture, type Sealed } from "../../support/passport-fixture.ts";

/** A chip, or an NFC tag, which has no key. */
export type Mark = Sealed | Omit<Sealed, "chip">;

const VERIFIER = "Otto";
const CONTEST_BOND = 1_000;
const ORDER_FEE = Amount.of(1_000);

export class ItemWorld extends PassportFixture {
  declare version: Id<"vers">;
  private readonly designs = new DesignFixture({}, this.ledger);
  private tags = 0;
  private taps = 0;

  constructor() {
    super();
    plantRole(this.ledger, VERIFIER, "sealVerifier");
    plantRole(this.ledger, "Mia", "designer");
  }

  /** Mia registers a design, and makes her next units from it. */
  registerOwnDesign(draft: Draft = {}): Id<"vers"> {
    const contentDigest = this.designs.claim("Mia", digestOf("content"));
    this.version = this.designs.register("Mia", { policy: "open", contentDigest, ...draft });
    return this.version;
  }

  /** Like `registerOwnDesign`, with a parent design of Mia's that gets `bps` of each royalty. */
  registerOwnDerivedDesign(bps: number) {
    const parent = this.designs.register("Mia", { policy: "open" });
    return { parent, version: this.registerOwnDesign({ price: 100, parents: [{ version: parent, bps }] }) };
  }

  /** Cy contests the version, and the ruling takes effect. */
  contest(version: Id<"vers">, upheld: boolean): void {
    const { designs } = this;
    const bond = CONTEST_BOND * 2 ** designs.version(version).dismissals;
    designs.decide(designs.contest(version, "Cy", bond), version, upheld);
  }

  /** Cy orders one unit, and Mia makes it. */
  ordered(terms: { readonly requiresSeal: boolean; readonly activation: "maker" | "buyer" }) {
    const fees = { bond: ORDER_FEE, arbiterFee: ORDER_FEE };
    const agreement = { ...this.terms(), ...fees, ...terms, quantity: 1, requiresInspection: false };
    const dates = { acceptBy: this.after(DAY), dueAt: this.after(DAY) };
    const offer = { maker: this.ledger.id("Mia"), agreement, unitPrice: Amount.of(200), ...dates };
    const placed = this.mustSend("Cy", { kind: "order.place", ...offer });
    const order = idIn(placed, "order.placed", "ordr", "order");
    this.mustSend("Mia", { kind: "order.accept", order });

    const job = this.running({ kind: "order", order }, { quantity: 1 });
    return { order, unit: must(this.produce(job, 1)[0], "a unit") };
  }

  coded(unit = this.liveUnit()): Id<"unit"> {
    this.mustSend("Mia", { kind: "code.register", unit, key: keyOf("label") });
    return unit;
  }

  /** Returns the refusal code, or "ok". */
  useCode(unit: Id<"unit">): string {
    const use = { unit, nonce: new Uint8Array(16), country: undefined };
    const signature = signerOf("label").sign(codeUseDigest(this.ledger.chain, use));
    return this.trySend("Ben", { kind: "code.use", ...use, signature });
  }

  /** Provisions an NFC tag and binds it. */
  tagged(unit: Id<"unit">, slot = "lid"): Mark {
    const verifiers = [this.ledger.id(VERIFIER)];
    const chip = { kind: "attested", verifiers, threshold: 1, binder: this.ledger.id("Mia") } as const;
    const uid = digestOf(`tag ${++this.tags}`).slice(0, 7);
    const receipt = this.mustSend("SealIss", { kind: "seal.provision", uid, chip, response: undefined });
    const seal = idIn(receipt, "seal.provisioned", "seal", "seal");

    this.mustSend("Mia", { kind: "seal.bind", seal, unit, slot, response: undefined });
    return { unit, seal };
  }

  /** Submits a response of the chip or tag. Returns the refusal code, or "ok". */
  respond(mark: Mark, purpose: "check" | "activate", by: string): string {
    if ("chip" in mark) return this.trySend(by, this.proveOp(mark, purpose, by));

    const { height } = this.ledger.engine;
    const request = { seal: mark.seal, height, salt: new Uint8Array(16), purpose: { kind: purpose } };
    const reading = { counter: ++this.taps, tampered: false };
    return this.trySend(VERIFIER, { kind: "seal.attest", ...request, ...reading, by: this.ledger.id(by) });
  }

  slotOf({ seal }: Mark): string | undefined {
    return this.view.get(seals, seal)?.slot;
  }

  plantUnit(id: Id<"unit">, changes: Partial<Unit>): void {
    this.ledger.plant(units, id, { ...this.unit(id), ...changes });
  }

  retire({ seal }: Mark): string {
    return this.trySend("Mia", { kind: "seal.retire", seal });
  }

  /** Ben scans the item that has this chip or tag. */
  async isPresent(mark: Mark): Promise<boolean> {
    if (this.respond(mark, "check", "Ben") !== "ok") return false;
    const challenge = { kind: "executed", height: this.ledger.engine.height } as const;
    return (await verifyAuthenticity(this, { seal: mark.seal, challenge })).isPresent;
  }

  /** The reasons that a seal check gives the buyer. */
  async reasonsForBuyer(unit: Id<"unit">): Promise<readonly AuthenticityReason[]> {
    const { ledger } = this;
    const read = <K, V>(space: Keyspace<K, V>, key: K) =>
      Promise.resolve({ value: this.view.get(space, key), height: ledger.engine.height, time: ledger.now });
    const viewer = () => Promise.resolve(ledger.id("Cy"));
    return (await verifyAuthenticity({ read, viewer }, { unit })).reasons;
  }
}
