import { shortIdText, timeToText } from "@touchmark/client/text";
import { idToText, toJson } from "@touchmark/core";
import { delegations } from "@touchmark/state";
import { participantName, performTask } from "@touchmark/tasks";
import { acceptDelegation, delegationsWith, describeScope } from "@touchmark/tasks/identity";
import { command, commands } from "../session/command.ts";
import { taskCommand } from "../session/task-command.ts";

const showCommand = command("participant delegation show <participant>", {
  summary: "Show the delegations between you and a participant",
  examples: ["participant delegation show ben --as cy"],
}).onRead(async (cli, name: string) => {
  const { client } = cli;
  for (const { from, to, record } of await delegationsWith(client, await cli.participant(name))) {
    const [operations, spending, only] = (await describeScope(client, record)).map((it) => it.value);
    cli.out.record({
      delegation: idToText("dlgt", record.id),
      from: await participantName(client, from),
      to: await participantName(client, to),
      status: record.accepted ? "ACCEPTED" : "OFFERED",
      ...(cli.session.isJson
        ? { record: toJson(delegations.value, record) }
        : { operations, spending, only }),
      expires: timeToText(record.until),
    });
  }
});

const acceptDelegationCommand = taskCommand(acceptDelegation, {
  async run(cli, entries) {
    const { report } = await performTask(cli.client, acceptDelegation, entries);
    const grantor = shortIdText(`${report.fields?.["for"]}`);
    await cli.report({ ...report, message: `${report.message} Add --for ${grantor} to a command.` });
  },
});

/** Acting for another participant. */
export const addDelegationCommands = commands(acceptDelegationCommand, showCommand);
