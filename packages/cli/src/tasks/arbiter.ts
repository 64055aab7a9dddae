/** Commands for the sides of a case whose arbiter is drawn. */
import { describeDraw, idToText, rejectArbiter, requireDraw, resolveCase } from "@touchmark/client";
import type { Command } from "commander";
import { subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, onWrite } from "../common/task.ts";

const CASE_HELP =
  "Name the case by the contested design, or by the id of the file request, core deposit or warranty claim.";

export function addArbiterTasks(program: Command, sessionOf: SessionOf): void {
  const noun = subcommand(program, "arbiter");
  const show = defineTask(noun, "show <case>", {
    summary: "Show the draw of a case's arbiter",
    details: CASE_HELP,
    examples: ['arbiter show "Wheel hub" --as ada'],
  });
  onRead(show, sessionOf, async ({ client, out, session }, text: string) => {
    const draw = await requireDraw(client, await resolveCase(client, text));
    const { candidate, isRejected, until } = draw;
    const json = { candidate: candidate && idToText("acct", candidate), isRejected, until };
    out.record(session.isJson ? json : { draw: await describeDraw(client, draw) });
    out.verification(true);
  });
  const reject = defineTask(noun, "reject <case>", {
    summary: "Reject the arbiter that was drawn for a case against you",
    details: `${CASE_HELP} You can reject one draw.`,
    examples: ['arbiter reject "Wheel hub" --as ada'],
  });
  onWrite(reject, sessionOf, async (task, text: string) => {
    await rejectArbiter(task.client, await resolveCase(task.client, text));
    task.done({ message: "Rejected the arbiter. Another is drawn when the rejection period ends." });
  });
}
