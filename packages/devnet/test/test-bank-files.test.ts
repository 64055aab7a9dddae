import { expect, test } from "vitest";
import { ISSUER_IBAN, PAYER_IBAN, PAYER_NAME } from "../../../test/support/bank-files.ts";
import { schemaErrors } from "../../../test/support/bank-schemas.ts";
import { hasOutsideData, outsideData } from "../../../test/support/outside-data.ts";
import { camt053 } from "../src/test-bank-files.ts";

test.runIf(hasOutsideData(outsideData("bank"), "the test bank's statements")).each([
  [5_000, "RF18539007547034"],
  [-5_000, "Withdrawal"],
])("the test bank's statement for %i cents validates against the schema", async (amount, text) => {
  const booking = { amount, text, name: PAYER_NAME, iban: PAYER_IBAN };
  const time = new Date(0).toISOString();
  const xml = camt053({ id: "1", sequence: 1, time, account: ISSUER_IBAN, closingBalance: amount, booking });
  expect(await schemaErrors(xml, "camt.053.001.08")).toEqual([]);
});
