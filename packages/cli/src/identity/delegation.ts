import { shortIdText, timeToText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { participantName, performTask } from "@touchmark/tasks";
import { acceptDelegation, delegationsWith, describeScope } from "@touchmark/tasks/identity";
import type { Command } from "commander";
import { defineCommand, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { addTaskCommand } from "../session/task-command.ts";
import { group } from "../terminal/groups.ts";

function addShow(noun: Command, sessionOf: SessionOf): void {
  const show = defineCommand(noun, "show <participant>", {
    summary: "Show the delegations between you and a participant",
    examples: ["participant delegation show ben --as cy"],
  });
  onRead(show, sessionOf, async (cli, name: string, _: object) => {
    const { client } = cli;
    for (const { from, to, record } of await delegationsWith(client, await cli.participant(name))) {
      const [operations, spending, only] = (await describeScope(client, record)).map((it) => it.value);
      cli.out.record({
        delegation: idToText("dlgt", record.id),
        from: await participantName(client, from),
        to: await participantName(client, to),
        status: record.accepted ? "ACCEPTED" : "OFFERED",
        ...{ operations, spending, only },
        expires: timeToText(record.until),
      });
    }
  });
}

/** Acting for another participant. */
export function addDelegationCommands(program: Command, sessionOf: SessionOf): void {
  addTaskCommand(program, acceptDelegation, sessionOf, {
    async run(cli, entries) {
      const { report } = await performTask(cli.client, acceptDelegation, entries);
      const grantor = shortIdText(`${report.fields?.["for"]}`);
      await cli.report({ ...report, message: `${report.message} Add --for ${grantor} to a command.` });
    },
  });
  addShow(group(program, "participant delegation"), sessionOf);
}
