import { op } from "@touchmark/client";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";

export const setNamingConsent = task({
  name: "unit.naming-consent",
  operations: ["passport.consent"],
  title: "Be named in passports",
  summary: "Let your customers' open passports name you as a supplier",
  details:
    "It applies to the lots that you register, and to your open parts that are installed, from now on.",
  examples: ["--as mia", "--withdraw --as mia"],
  input: { withdraw: field.flag("Withdraw", "Withdraw your consent for future lots and parts") },
  execute: (_, { withdraw }, run) => run.submitOnly(() => op("passport.consent", { isGiven: !withdraw })),
  report: ({ input }) =>
    `Open passports ${input.withdraw ? "will not" : "may"} name you for new lots and parts.`,
});
