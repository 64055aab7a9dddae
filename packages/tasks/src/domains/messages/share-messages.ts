import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import { ensureMessageKey } from "../../shared/messages/keys.ts";
import { shareOrderKeys } from "../../shared/messages/staff.ts";

export const shareOrderMessages = task({
  name: "participant.message.share",
  localReason: "messages",
  operations: [],
  audience: ["verified"],
  title: "Share order messages with staff",
  summary: "Let the staff who handle your orders read and write their messages",
  details:
    "It applies to staff and delegates that may send order.note and have set up messages. An integration server can read only delivery addresses. An invitation and a sign-in to the web app do the same.",
  examples: ["--as mia"],
  input: {
    people: field
      .participant("People", "Needed only if you have more than 100 staff")
      .list()
      .optional()
      .flag("with"),
  },
  async execute(client, { people }, run) {
    await ensureMessageKey(client, run);
    return await shareOrderKeys(client, people);
  },
  async report({ client, result }) {
    const names = await Promise.all(result.map((it) => participantName(client, it)));
    return names.length === 0
      ? "None of your staff handles orders and has set up messages."
      : `Shared your order messages with ${names.join(", ")}.`;
  },
});
