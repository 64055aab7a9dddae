/** I-18: a registrar's operator erases a person, for example after a request by letter. */

import { InputError } from "@touchmark/client";
import { idFromText, isRejection } from "@touchmark/core";
import { parseEmail } from "@touchmark/tasks/internal/identity";
import { databaseCommand } from "./settings.ts";

export const eraseCommand = databaseCommand("integrations erase <person>", {
  summary: "Erase a person from a registrar's server, by email address or account id",
  details: "It also erases the person's passkeys, so a new device will need a backup of the key.",
  examples: ["integrations erase dana@example.org --as server"],
}).onOpen(({ cli, library, plan }, person: string) => {
  const people = new library.People(plan.settings.dataDirectory);
  try {
    const account = idFromText("acct", person);
    const subject = isRejection(account) ? people.findByEmail(parseEmail(person)) : { account };
    // Also for an unknown person, because the call finishes an erasure that was interrupted.
    if (!library.erasePerson(people, subject ?? {})) {
      throw new InputError(
        "this server holds nothing about the person",
        "Check the address or the id.",
        "NOT_FOUND",
      );
    }
  } finally {
    people.db.close();
  }
  cli.done({ message: "Erased the person's name, email address and passkeys." });
});
