import { EmailCodes } from "./email-codes.ts";
import type { People, Subject } from "./people.ts";

/** I-18: afterwards no file in the data directory holds the subject's data. Returns whether there was any. */
export function erasePerson(people: People, subject: Subject): boolean {
  const codes = new EmailCodes(people.db);
  const isErased = people.db.transaction(() => {
    const person = people.find(subject);
    if (person !== undefined) codes.forget(person.email);
    return people.remove(subject);
  });
  people.finishErasures();
  return isErased;
}
