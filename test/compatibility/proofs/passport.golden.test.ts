import { exportPassport, PassportProof, readPassport } from "@touchmark/client/light";
import { MILLISECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { CertifiedLedger, validatorsNamed } from "../../support/certified-ledger.ts";
import { NATIVE_CRYPTO } from "../../support/memory-chain.ts";
import { finishSpreading, PassportFixture } from "../../support/passport-fixture.ts";
import { ADVICE, type SavedProof, savedProofs } from "./saved-proofs.ts";

async function exportSoldUnit(): Promise<SavedProof> {
  const world = new PassportFixture();
  const validators = validatorsNamed(...["Reg", "Reg2", "Cert", "Cert2"].map((it) => `validator of ${it}`));
  const { api, light } = new CertifiedLedger(world.ledger, validators).excerptNode();
  const { unit } = world.sealed();
  world.mustSend("Mia", world.inspectOp(unit, 100));
  world.sell(unit, "Mia", "Cy");
  finishSpreading(world);
  const options = { ...NATIVE_CRYPTO, now: () => Number(world.ledger.now / MILLISECOND) };
  return { trusted: light.trusted, proof: await exportPassport(api, light.trusted, { unit }, options) };
}

test("N-253 the passport proof of every ledger version still verifies", async () => {
  for (const { trusted, proof } of await savedProofs(import.meta.dirname, exportSoldUnit)) {
    const source = new PassportProof(trusted, proof, NATIVE_CRYPTO);
    expect(await readPassport(source, source.subject), ADVICE).toMatchObject({
      authenticity: { result: "genuine" },
      product: expect.anything(),
      failure: undefined,
    });
  }
});
