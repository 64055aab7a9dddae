import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { toId } from "@touchmark/core";
import { expect, test } from "vitest";
import { EmailCodes } from "../../src/registrar/email-codes.ts";
import { erasePerson } from "../../src/registrar/erasure.ts";
import type { People } from "../../src/registrar/people.ts";
import { openPeople } from "./fixture.ts";

/** Enough rows for the tables to split pages, which copies rows. */
const PEOPLE = 300;

function personOf(n: number) {
  const key = Uint8Array.from(createHash("sha256").update(`${n}`).digest());
  const details = {
    kind: "customer",
    name: `Name-${n}-`,
    country: "DE",
    salt: key.toReversed(),
    proof: new Uint8Array(64),
  } as const;
  return {
    key,
    account: toId("acct", key.slice(0, 20)),
    email: `mail-${n}@example.org`,
    details,
    receivedAtMs: n,
  };
}

function fill(people: People): void {
  people.db.transaction(() => {
    for (let n = 0; n < PEOPLE; n++) people.add({ ...personOf(n), account: undefined });
    for (let n = 0; n < PEOPLE; n++) people.setAccount(personOf(n).key, personOf(n).account);
  });
}

function tracesOf(directory: string, n: number): readonly boolean[] {
  const bytes = Buffer.concat(readdirSync(directory).map((it) => readFileSync(join(directory, it))));
  const { email, details } = personOf(n);
  const digests = [email, email.replaceAll(".", "")].map((it) => createHash("sha256").update(it).digest());
  return [email, details.name, Buffer.from(details.salt), ...digests].map((it) => bytes.includes(it));
}

test("I-18 after an erasure, no file holds the name, the address, the salt or the address's digest", () => {
  const { people, directory } = openPeople();
  fill(people);
  const codes = new EmailCodes(people.db);
  for (const n of [7, 8]) codes.issue(personOf(n).email, { ip: "::1", max: 9 }, 0);
  expect(erasePerson(people, { account: personOf(7).account })).toBe(true);
  expect(tracesOf(directory, 7)).toEqual([false, false, false, false, false]);
  expect(tracesOf(directory, 8)).toEqual([true, true, true, true, true]);
  expect(erasePerson(people, {})).toBe(false);
});

test("I-18 an erasure that stopped after its transaction is finished by the next process", () => {
  const { people, directory } = openPeople();
  fill(people);
  people.remove({ key: personOf(7).key });
  expect(tracesOf(directory, 7)).toContain(true);
  openPeople(directory).people.finishErasures();
  expect(tracesOf(directory, 7)).not.toContain(true);
});
