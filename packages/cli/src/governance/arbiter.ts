/** Commands for the sides of a case whose arbiter is drawn. */

import { idToText } from "@touchmark/core";
import { describeDraw, rejectArbiter, requireDraw, resolveCase } from "@touchmark/tasks/governance";
import type { Command } from "commander";
import { defineCommand, onRead, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { group } from "../terminal/groups.ts";

const CASE_HELP =
  "Name the case by the contested design, or by the id of the file request, core deposit or warranty claim.";

export function addArbiterCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "governance arbiter");
  const show = defineCommand(noun, "show <case>", {
    summary: "Show the draw of a case's arbiter",
    details: CASE_HELP,
    examples: ['governance arbiter show "Wheel hub" --as ada'],
  });
  onRead(show, sessionOf, async ({ client, out, session }, text: string) => {
    const draw = await requireDraw(client, await resolveCase(client, text));
    const { candidate, isRejected, until } = draw;
    const json = { candidate: candidate && idToText("acct", candidate), isRejected, until };
    out.record(session.isJson ? json : { draw: await describeDraw(client, draw) });
    out.verification(true);
  });
  const reject = defineCommand(noun, "reject <case>", {
    summary: "Reject the arbiter that was drawn for a case against you",
    details: `${CASE_HELP} You can reject one draw.`,
    examples: ['governance arbiter reject "Wheel hub" --as ada'],
  });
  onWrite(reject, sessionOf, async (cli, text: string) => {
    await rejectArbiter(cli.client, await resolveCase(cli.client, text));
    cli.done({ message: "Rejected the arbiter. Another is drawn when the rejection period ends." });
  });
}
