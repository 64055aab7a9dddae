/** PT-3, PT-4: connects a company's parts with its customers and suppliers. */
import { InputError, op } from "@touchmark/client";
import type { Digest, Id } from "@touchmark/core";
import {
  PART_NUMBER_BYTES_MAX,
  PARTS_PER_OPERATION_MAX,
  type PartSource,
  partSources,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { partField } from "../fields/version.ts";
import { partnerNamed } from "../files/partner-list.ts";
import { task } from "../reads/task.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { Values } from "../runtime/field.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { OWN_PART, ownPartField, partReport, partTextField } from "./part-fields.ts";
import { describeSource } from "./part-page.ts";

export const sharePart = task({
  name: "part.share",
  operations: ["part.share"],
  audience: ["designer", "maker", "supplier"],
  title: "Share",
  summary: "Let another company find your parts, and optionally make them",
  details: "To withdraw the consent to make a part, share it again without that consent.",
  examples: ["BRK-100 --with max --may-make --as mia"],
  input: {
    parts: OWN_PART.list(),
    with: field.participant("Company", "A customer, or a supplier that makes the parts for you"),
    mayMake: field.flag(
      "May make",
      "The company may also read their bills, make them and import stock of them",
    ),
  },
  async execute(_, { parts, ...terms }, run) {
    for (const [at, versions] of batchesOf(parts, PARTS_PER_OPERATION_MAX).entries()) {
      await run.submit(`share ${at}`, () => op("part.share", { versions, ...terms }));
    }
  },
  report: ({ input, shown }) =>
    `${shown.with} can find ${input.mayMake ? "and make" : "but not make"} ${shown.parts}.`,
});

const OUTSIDE = partTextField(
  "Outside supplier",
  "The supplier's name, if it is not a member",
  PART_NUMBER_BYTES_MAX,
).optional();
const OUTSIDE_NUMBER = partTextField("Supplier's part", "", PART_NUMBER_BYTES_MAX);

const MAPPING = {
  part: OWN_PART,
  to: field.parsed<Id<"vers"> | string>(
    "Supplier's part",
    "A member's COMPANY/NUMBER, or the outside supplier's number",
    {
      argument: "part",
      async parse(text, context) {
        const { kind } = (await context.valueOf(OUTSIDE)) === undefined ? partField() : OUTSIDE_NUMBER;
        return await kind.parse([text], context);
      },
    },
  ),
  outside: OUTSIDE,
};

function sourceOf({ to }: Values<typeof MAPPING>, outside: Digest | undefined): PartSource {
  if (typeof to !== "string") return { kind: "version", version: to };
  if (outside !== undefined) return { kind: "outside", supplier: outside, number: to };
  throw new InputError("an outside number needs its supplier", "Give the supplier's name, or a part's id.");
}

export const mapPart = task({
  name: "part.map",
  operations: ["part.map"],
  audience: ["designer", "maker", "supplier"],
  title: "Add a supplier",
  summary: "Record which supplier's part you buy as your own part",
  details: "Lots of a member's part then count as your part in your bills.",
  examples: ["SCREW-M4 --to sue/SK4012 --as mia", 'SCREW-M4 --to 77-104 --outside "Bolt & Co" --as mia'],
  input: MAPPING,
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { reference, ops } = await partnerNamed(client, input.outside);
      return [
        ...ops,
        op("part.map", { mappings: [{ version: input.part, source: sourceOf(input, reference) }] }),
      ];
    }),
  async report({ client, input, shown }) {
    const source = sourceOf(input, (await partnerNamed(client, input.outside)).reference);
    return partReport(input.part, `You buy ${shown.part} as ${await describeSource(client, source)}.`);
  },
  output: (out) => ({ part: out.id("Part", "vers", (it) => it.report.part) }),
});

export const unmapPart = task({
  name: "part.unmap",
  operations: ["part.unmap"],
  audience: ["designer", "maker", "supplier"],
  title: "Remove a supplier",
  summary: "Remove a mapping from your part to a supplier's part",
  examples: ["SCREW-M4 --to sue/SK4012 --as mia"],
  input: {
    ...MAPPING,
    part: ownPartField(
      async (_, { client }, id) => (await getIfReadable(client, partSources, id)) !== undefined,
    ),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { reference } = await partnerNamed(client, input.outside);
      return op("part.unmap", { version: input.part, source: sourceOf(input, reference) });
    }),
  report: "Removed the mapping.",
});
