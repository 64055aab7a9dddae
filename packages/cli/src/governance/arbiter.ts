/** Commands for the sides of a case whose arbiter is drawn. */

import { idToText } from "@touchmark/core";
import { TaskInput } from "@touchmark/tasks";
import { CASE_HINT, describeDraw, requireDraw, resolveCase } from "@touchmark/tasks/governance";
import type { Command } from "commander";
import { defineCommand, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { group } from "../terminal/groups.ts";

export function addArbiterCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "governance arbiter");
  const show = defineCommand(noun, "show <case>", {
    summary: "Show the draw of a case's arbiter",
    details: `${CASE_HINT}.`,
    examples: ['governance arbiter show "Wheel hub" --as ada'],
  });
  onRead(show, sessionOf, async ({ client, out, session }, text: string) => {
    const draw = await requireDraw(client, await resolveCase(new TaskInput(client, {}, { given: {} }), text));
    const { candidate, isRejected, until } = draw;
    const json = { candidate: candidate && idToText("acct", candidate), isRejected, until };
    out.record(session.isJson ? json : { draw: await describeDraw(client, draw) });
    out.verification(true);
  });
}
