import { ID_BYTES, toId } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { expect, test, vi } from "vitest";
import { offlineClient } from "../../../../test/support/offline-client.ts";
import { Applications } from "../../src/registrar/applications.ts";
import { EmailCodes } from "../../src/registrar/email-codes.ts";
import { Passkeys } from "../../src/registrar/passkeys.ts";
import type { People } from "../../src/registrar/people.ts";
import { openPeople } from "./fixture.ts";

function applicationsOf(client: TaskClient, people: People): Applications {
  const organisation = toId("acct", new Uint8Array(ID_BYTES));
  const origins = ["https://app.example.org"];
  const smtp = { host: "127.0.0.1", port: 1, auth: undefined, from: "registrar@example.org" };

  return new Applications({
    server: { client, organisation, log: { info: vi.fn(), warn: vi.fn() } },
    settings: { smtp, origins, admitsCustomers: true, codesPerClientPerHour: 1 },
    people,
    codes: new EmailCodes(people.db),
    passkeys: new Passkeys(people, origins),
    mailer: { send: () => Promise.resolve() },
  });
}

test("I-18 repeating a waiting application sends no transaction, so it cannot use up the key's budget", async () => {
  const { people } = openPeople();
  const [key, email] = [new Uint8Array(32).fill(1), "dana@example.org"];
  const secrets = { salt: new Uint8Array(32), proof: new Uint8Array(64) };
  const details = { kind: "customer", name: "Dana", country: "DE", ...secrets } as const;
  people.add({ key, account: undefined, email, details, receivedAtMs: Date.now() });

  const client = offlineClient();
  vi.spyOn(client, "get").mockResolvedValue(undefined);
  const submit = vi.spyOn(client, "submit").mockRejectedValue(new Error("ADMISSION_LIMIT"));
  const applications = applicationsOf(client, people);

  const confirmation = { email, ticket: new Uint8Array(16), code: "000000" };
  expect(await applications.apply({ confirmation, details, passkey: undefined }, key)).toBeUndefined();
  expect(submit).not.toHaveBeenCalled();
  await expect(applications.advanceAll("customer")).rejects.toThrow("ADMISSION_LIMIT");
});
