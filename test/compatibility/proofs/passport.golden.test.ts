import { exportPassport, openPassportProof, PassportProof, readPassport } from "@touchmark/client/light";
import { MILLISECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { CertifiedLedger, validatorsNamed } from "../../support/certified-ledger.ts";
import { NATIVE_CRYPTO } from "../../support/memory-chain.ts";
import { finishSpreading, PassportFixture } from "../../support/passport-fixture.ts";
import { afterReplacement } from "../../support/replaced-validators.ts";
import { ADVICE, type SavedProof, savedProofs } from "./saved-proofs.ts";

const VALIDATORS = validatorsNamed(...["Reg", "Reg2", "Cert", "Cert2"].map((it) => `validator of ${it}`));

async function exportSoldUnit(): Promise<SavedProof> {
  const world = new PassportFixture();
  const { api, light } = new CertifiedLedger(world.ledger, VALIDATORS).excerptNode();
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

test("N-163 the passport proof of every ledger version verifies after all four validators have been replaced", async () => {
  for (const { trusted: genesis, proof } of await savedProofs(import.meta.dirname, exportSoldUnit)) {
    const { trusted, options } = afterReplacement(genesis, VALIDATORS, [proof, proof, proof]);
    expect(() => new PassportProof(trusted, proof, NATIVE_CRYPTO)).toThrow("no longer validators");

    const source = await openPassportProof(trusted, proof, options);
    expect(await readPassport(source, source.subject), ADVICE).toMatchObject({
      authenticity: { result: "genuine" },
      failure: undefined,
    });
  }
});
