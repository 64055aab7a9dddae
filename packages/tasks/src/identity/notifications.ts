/** The grant that lets a registrar's server send notification emails (I-24). */

import { InputError, op } from "@touchmark/client";
import { participants } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";

export const enableNotifications = task({
  name: "participant.notification.enable",
  operations: ["notification.set"],
  audience: ["participant"],
  title: "Turn on emails",
  summary: "Get an email from your registrar when something waits for you",
  details:
    "The registrar must have your email address. It sees the kind and deadline of each item in your inbox, and the amounts with which your orders will settle. It sees no names.",
  examples: ["--registrar registrar --as cy"],
  input: {
    registrar: field
      .participant("Registrar", "The default is the one that registered you", "registrar")
      .optional(),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const registrar = input.registrar ?? (await client.require(participants, await client.me())).registrar;
      if (registrar === undefined) {
        throw new InputError(
          "your account has no registrar",
          "Name a registrar that has your email address.",
        );
      }
      return op("notification.set", { registrar });
    }),
  report: "You get an email when something waits for you.",
});

export const disableNotifications = task({
  name: "participant.notification.disable",
  operations: ["notification.set"],
  audience: ["participant"],
  title: "Turn off emails",
  summary: "Stop the emails about your inbox, and your registrar's view of it",
  details: "The registrar still writes to you if someone tries to recover your account.",
  examples: ["--as cy"],
  input: {},
  execute: (_client, _input, run) => run.submitOnly(() => op("notification.set", { registrar: undefined })),
  report: "You get no more emails about your inbox.",
});
