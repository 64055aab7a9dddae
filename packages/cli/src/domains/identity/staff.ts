import { idToText } from "@touchmark/core";
import { performTask, TaskInput } from "@touchmark/tasks/internal";
import { appointStaff, STAFF_FIELDS } from "@touchmark/tasks/internal/identity";
import { Argument } from "commander";
import { type NewKeyFlags, openOrCreateKey, PLAIN_KEYS_FLAG } from "../../session/new-keys.ts";
import { taskCommand } from "../../session/task-command.ts";

export const addStaffCommands = taskCommand(appointStaff, {
  argument: new Argument("<key-name>", "Name of the new key"),
  flags: [PLAIN_KEYS_FLAG],
  async run(cli, entries, flags: NewKeyFlags, { args: [key = ""] }) {
    const { client } = cli;
    // A mistake in the flags or in the signing key must not leave a new key behind.
    await new TaskInput(client, STAFF_FIELDS, { given: {}, entries }).all();
    const company = idToText("acct", await client.me());
    const signer = await openOrCreateKey(cli, key, flags);
    const { report } = await performTask(client, appointStaff, entries, { signer });
    await cli.report(
      { ...report, message: `${report.message} Use it with --as ${key} --for ${company}.` },
      { file: cli.session.keys.path(key) },
    );
  },
});
