import { InputError } from "@touchmark/client";
import { orders, rfqs } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import { MESSAGE_TEXT_BYTES_MAX } from "../../shared/messages/content.ts";
import { ensureMessageKey } from "../../shared/messages/keys.ts";
import { sealOnce, storeEnvelope } from "../../shared/messages/mailbox.ts";
import { chosenSubject, defaultRecipient } from "./conversations.ts";

const SUBJECT = "Subject";

export const sendMessage = task({
  name: "participant.message.send",
  localReason: "messages",
  operations: [],
  offeredWith: "order.note",
  audience: ["participant"],
  title: "Send a message",
  summary: "Send a signed and encrypted message",
  details:
    "Without an order, an RFQ or an application, the message is an enquiry to a maker, or a reply to one.",
  examples: ['"Can you print in PETG?" --to mia --as cy', '"Is grey fine?" --order "Wheel hub" --as mia'],
  input: {
    text: field
      .text("Message", "Plain text", { isLong: true, bytesMax: MESSAGE_TEXT_BYTES_MAX })
      .positional(),
    to: field.participant("To", "Default: the other party of the order, or the RFQ's buyer").optional(),
    order: field.record(orders).optional().under(SUBJECT),
    rfq: field.record(rfqs, { label: "RFQ" }).optional().under(SUBJECT),
    isApplication: field
      .flag("Application", "The message is about an application to a registrar")
      .flag("application")
      .under(SUBJECT),
  },
  async execute(client, input, run) {
    const topic = chosenSubject(input);
    const to = input.to ?? (await defaultRecipient(client, topic));
    if (to === undefined) throw new InputError("the message has no recipient", "Say who it is to.");
    await ensureMessageKey(client, run);
    const sealed = await sealOnce(client, run, "envelope", {
      topic,
      to,
      body: { kind: "text", text: input.text },
    });
    await storeEnvelope(client, sealed).catch((error: unknown) => {
      // A node refuses an old envelope, so the next attempt must make a new one.
      throw error instanceof Error ? run.endWith(error) : error;
    });
    return { to };
  },
  report: async ({ client, result }) => `Sent the message to ${await participantName(client, result.to)}.`,
});
