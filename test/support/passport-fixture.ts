import { type Id, must, SECOND } from "@touchmark/core";
import {
  bindingDigest,
  blocks,
  challengeDigest,
  deviceAttestationContext,
  type Keyspace,
  possessionDigest,
  recallBacklog,
  SINGLETON_KEY,
} from "@touchmark/state";
import { idIn } from "../../packages/state/test/modules/certification/world.ts";
import { FabricationFixture } from "../../packages/state/test/modules/fabrication/fabrication-fixture.ts";
import { TestChip } from "../../packages/state/test/modules/seals/chips.ts";

export interface Sealed {
  readonly unit: Id<"unit">;
  readonly seal: Id<"seal">;
  readonly chip: TestChip;
}

/** An in-memory ledger on which Mia makes and seals units. */
export class PassportFixture extends FabricationFixture {
  private chips = 0;

  /** Reads the current state as a light client would that has not signed in. */
  readonly read = <K, V>(space: Keyspace<K, V>, key: K) => {
    const [{ visibility }, value] = [space, this.view.get(space, key)];
    const audience =
      typeof visibility === "string" ? visibility : visibility.shared?.audience(this.view, { key, value });
    if (audience !== "public" && audience !== "label") throw new Error(`${space.name} is not public`);
    const { engine, now } = this.ledger;
    return Promise.resolve({ value, height: engine.height, time: now });
  };

  restricted(): Id<"unit"> {
    return must(this.produce(this.running(this.stock(), { passport: "restricted" }), 1)[0], "a unit");
  }

  /** Provisions a new seal and binds it. */
  bound(unit: Id<"unit">, slot = "lid"): Sealed {
    const { chain } = this.ledger;
    const chip = new TestChip(`chip ${++this.chips}`);
    const context = deviceAttestationContext(this.ledger.id("SealIss"), chip.uid);
    const response = chip.respond(chain, possessionDigest(chain, "seal", chip.publicKey, context));
    const receipt = this.send("SealIss", {
      kind: "seal.provision",
      uid: chip.uid,
      chip: chip.chip,
      response,
    });
    const seal = idIn(receipt, "seal.provisioned", "seal", "seal");
    const binding = { seal, unit, slot };
    this.mustSend("Mia", {
      kind: "seal.bind",
      ...binding,
      response: chip.respond(chain, bindingDigest(chain, binding)),
    });
    return { unit, seal, chip };
  }

  sealed(unit = this.liveUnit(), slot = "lid", activator = "Ivo"): Sealed {
    const sealed = this.bound(unit, slot);
    this.prove(sealed, "activate", activator);
    return sealed;
  }

  prove(sealed: Sealed, purpose: "check" | "activate" = "check", by = "Ivo"): void {
    this.mustSend(by, this.proveOp(sealed, purpose, by));
  }

  proveOp({ seal, chip }: Sealed, purpose: "check" | "activate", by: string) {
    const { chain, engine } = this.ledger;
    const request = { seal, height: engine.height, salt: new Uint8Array(16), purpose: { kind: purpose } };
    const block = must(this.view.get(blocks, request.height), "a block").hash;
    const challenge = challengeDigest(chain, { ...request, block, by: this.ledger.id(by) });
    return { kind: "seal.prove", ...request, response: chip.respond(chain, challenge) };
  }

  /** Proves the chip and then a copy of it, which has the same counter. */
  clone(sealed: Sealed): void {
    this.prove(sealed);
    sealed.chip.counter--;
    this.prove(sealed);
  }

  tamper(sealed: Sealed): void {
    sealed.chip.tampered = true;
    this.prove(sealed);
  }

  install(unit: Id<"unit">, into: Id<"unit">): void {
    this.mustSend("Mia", { kind: "unit.install", unit, into, slot: "arm" });
  }
}

/** Runs blocks until every recall has reached all of its records. */
export function finishSpreading({ ledger }: Pick<FabricationFixture, "ledger">): void {
  while (ledger.view.get(recallBacklog, SINGLETON_KEY) !== undefined) ledger.wait(SECOND);
}
