import { op } from "@touchmark/client";
import { durationToText, idToText } from "@touchmark/core";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { requireOwnVersion } from "../../records/design-lookup.ts";
import { ownDesignField } from "../designs/design-fields.ts";
import { licenceReport, submitLicence, unitsField, VALID_FOR } from "../designs/licence-terms.ts";

/** RM-1: grants a licence to remanufacture units of a design. */
export const grantRemanufacture = task({
  name: "design.licence.grant-remanufacture",
  operations: ["licence.grantRemanufacture"],
  audience: ["designer"],
  title: "Grant a remanufacturing licence",
  summary: "Let a maker remanufacture used units of your design",
  details: "The maker can download the design's files, but cannot make new units.",
  examples: ['"Wheel hub" --to max --quantity 50 --royalty 0.40 --as ada'],
  input: {
    version: ownDesignField(),
    grantee: field.participant("Remanufacturer", undefined, "maker").flag("to"),
    quota: unitsField("Units per period", "How many units it may remanufacture in each period").flag(
      "quantity",
    ),
    period: field.duration("Period", "The length of a period").default("30d").flag("per"),
    royalty: field
      .money("Royalty per unit", "What it pays the design's authors for each unit", { mayBeZero: true })
      .default("0"),
    validFor: VALID_FOR.default("365d"),
  },
  execute: (client, { validFor, ...terms }, run) =>
    submitLicence(run, async () => {
      await requireOwnVersion(client, terms.version);
      return op("licence.grantRemanufacture", { ...terms, until: client.after(validFor) });
    }),
  report: ({ input, shown }) =>
    licenceReport(
      `${shown.grantee} may remanufacture ${shown.quota} × ${shown.version} every ${durationToText(input.period)}.`,
      idToText("vers", input.version),
      shown.grantee,
    ),
  output: (out) => ({ licence: out.id("Licence", "licn", (it) => it.result.licence) }),
});
