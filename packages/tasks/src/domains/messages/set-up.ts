import { task } from "../../declarations/task.ts";
import { ensureUsableMessageKey } from "../../shared/messages/keys.ts";

export const setUpMessages = task({
  name: "participant.message.set-up",
  localReason: "messages",
  operations: ["participant.setMessageKey"],
  audience: ["participant"],
  title: "Set up messages",
  summary: "Register the keys with which others encrypt messages to you",
  details: "The keys derive from your participant key. Signing in to the web app also registers them.",
  examples: ["--as dana"],
  input: {},
  execute: (client, _, run) => ensureUsableMessageKey(client, run),
  report: "You can send and receive messages.",
});
