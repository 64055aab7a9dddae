import { expect, test, vi } from "vitest";
import { Applications } from "../../src/registrar/applications.ts";
import { openPeople } from "./fixture.ts";

test("I-18 repeating a waiting application sends no transaction, so it cannot use up the key's budget", async () => {
  const { people } = openPeople();
  const [key, email] = [new Uint8Array(32).fill(1), "dana@example.org"];
  const secrets = { salt: new Uint8Array(32), proof: new Uint8Array(64) };
  const details = { kind: "customer", name: "Dana", country: "DE", ...secrets } as const;
  people.add({ key, account: undefined, email, details, receivedAtMs: Date.now() });
  const submit = vi.fn(() => Promise.reject(new Error("ADMISSION_LIMIT")));
  const server = { client: { get: () => Promise.resolve(undefined), submit }, log: { warn: vi.fn() } };
  const applications = new Applications(Object({ server, people }));

  const confirmation = { email, ticket: new Uint8Array(16), code: "000000" };
  expect(await applications.apply({ confirmation, details, passkey: undefined }, key)).toBeUndefined();
  expect(submit).not.toHaveBeenCalled();
  await expect(applications.advanceAll("customer")).rejects.toThrow("ADMISSION_LIMIT");
});
