/** N-123, N-163: the commands that check a unit. They read only public records, so they need no key. */
import { verifyAuthenticity } from "@touchmark/client";
import type { Command } from "commander";
import {
  authenticityJson,
  authenticityLines,
  parseSubject,
  requireGenuine,
  scopeLines,
} from "../common/authenticity-output.ts";
import { usageError } from "../common/errors.ts";
import { parseId, subcommand, withExample } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { ThreadFormatter } from "../common/thread-formatter.ts";

export function addUnitCommands(program: Command, sessionOf: SessionOf): void {
  const unit = subcommand(program, "unit");
  const verify = unit
    .command("verify <id>")
    .summary("Check whether a unit is genuine")
    .description(
      "Check the seals, flags, parts and material of a unit against a genesis (see --trust). Takes a unit id or a seal id, and needs no key. Exits with code 11 unless the result is genuine.",
    )
    .action(async (text: string, _: object, self: Command) => {
      const session = sessionOf(self);
      const subject = parseSubject(text);
      if (subject === undefined)
        throw usageError(
          `invalid id ${JSON.stringify(text)}`,
          "Expected an id that starts with unit1 or seal1.",
        );
      const authenticity = await verifyAuthenticity(await session.light(), subject);
      if (session.isJson) session.out.record({ authenticity: authenticityJson(authenticity) });
      session.out.note(...authenticityLines(authenticity), ...scopeLines(authenticity));
      requireGenuine(authenticity);
    });
  withExample(verify, "unit verify unit1… --trust genesis.json", "unit verify seal1…");

  const thread = unit
    .command("thread <id>")
    .summary("Show a unit's verified digital thread")
    .description("Show the origin, events and parts of a unit, verified against a genesis (see --trust)")
    .action(async (text: string, _: object, self: Command) => {
      const session = sessionOf(self);
      const id = parseId("unit", text);
      const formatter = new ThreadFormatter(session.api, await session.requireTrusted());
      if (session.isJson) return session.out.record(await formatter.json(id));
      session.out.note(...(await formatter.lines(id)));
    });
  withExample(thread, "unit thread unit1… --trust genesis.json");
}
