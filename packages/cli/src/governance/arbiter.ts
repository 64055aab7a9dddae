/** Commands for the sides of a case whose arbiter is drawn. */

import { idToText } from "@touchmark/core";
import { TaskInput } from "@touchmark/tasks";
import { CASE_HINT, describeDraw, requireDraw, resolveCase } from "@touchmark/tasks/governance";
import { command } from "../session/command.ts";

export const addArbiterCommands = command("governance arbiter show <case>", {
  summary: "Show the draw of a case's arbiter",
  details: `${CASE_HINT}.`,
  examples: ['governance arbiter show "Wheel hub" --as ada'],
}).onRead(async ({ client, out, session }, text: string) => {
  const draw = await requireDraw(client, await resolveCase(new TaskInput(client, {}, { given: {} }), text));
  const { candidate, isRejected, until } = draw;
  const json = { candidate: candidate && idToText("acct", candidate), isRejected, until };
  out.record(session.isJson ? json : { draw: await describeDraw(client, draw) });
  out.verification(true);
});
