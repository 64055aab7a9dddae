/** The laboratories, auditors and certifiers that may assess a company. */

import { op } from "@touchmark/client";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";

const input = { assessor: field.participant("Assessor", "A laboratory, auditor or certifier").positional() };

export const appointAssessor = task({
  name: "certification.assessor.appoint",
  operations: ["assessor.appoint"],
  audience: ["participant"],
  title: "Appoint an assessor",
  summary: "Let a laboratory, auditor or certifier assess your programmes, designs, machines and goods",
  details:
    "A failure that it reports warns every holder of the goods. A certifier can also correct the meter of a unit that you pay for by use.",
  examples: ["certifier --as mia"],
  input,
  execute: (_, { assessor }, run) => run.submitOnly(() => op("assessor.appoint", { assessor })),
  report: ({ shown }) => ({ message: `Appointed ${shown.assessor} as your assessor.` }),
});

export const dismissAssessor = task({
  name: "certification.assessor.dismiss",
  operations: ["assessor.dismiss"],
  audience: ["participant"],
  title: "Dismiss an assessor",
  summary: "End the appointment of a laboratory, auditor or certifier",
  details:
    "For 90 days, it can still report a failure, except of later goods. A certifier keeps its programmes.",
  examples: ["certifier --as mia"],
  input,
  execute: (_, { assessor }, run) => run.submitOnly(() => op("assessor.dismiss", { assessor })),
  report: ({ shown }) => ({ message: `Dismissed ${shown.assessor}.` }),
});
