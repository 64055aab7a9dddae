import { DISCLOSURE_EXTRAS, reportOf, verifyDisclosureProof } from "@touchmark/client/light";
import { expect, test } from "vitest";
import { DisclosureFixture } from "../../../support/channels/disclosure-fixture.ts";
import { NATIVE_CRYPTO } from "../../../support/memory-chain.ts";
import { ADVICE, type SavedProof, savedProofs } from "../saved-proofs.ts";

async function discloseUnit(): Promise<SavedProof> {
  const fixture = new DisclosureFixture();
  const subject = { kind: "unit", id: fixture.channel.sealed().unit } as const;
  return {
    proof: await fixture.proofFile({ subject, include: DISCLOSURE_EXTRAS }),
    trusted: fixture.main.trusted,
  };
}

test("N-482 the disclosure proof of every ledger version still verifies", async () => {
  for (const { trusted, proof } of await savedProofs(import.meta.dirname, discloseUnit))
    expect(reportOf(await verifyDisclosureProof(trusted, proof, NATIVE_CRYPTO)).result, ADVICE).toBe(
      "vouched",
    );
});
