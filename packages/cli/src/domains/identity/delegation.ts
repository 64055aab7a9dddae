import { shortIdText } from "@touchmark/client/text";
import { performTask } from "@touchmark/tasks";
import { acceptDelegation } from "@touchmark/tasks/identity";
import { taskCommand } from "../../session/task-command.ts";

export const addDelegationCommands = taskCommand(acceptDelegation, {
  async run(cli, entries) {
    const { report } = await performTask(cli.client, acceptDelegation, entries);
    const grantor = shortIdText(`${report.fields["for"]}`);
    await cli.report({ ...report, message: `${report.message} Add --for ${grantor} to a command.` });
  },
});
