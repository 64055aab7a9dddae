/** A version's catalogue entry and terms. Each has a default, which for a revision is the previous version's value. */

import { InputError } from "@touchmark/client";
import {
  type FileInput,
  formatShare,
  LENGTH_UNITS,
  type ProcessStep,
  parseMaterial,
  parseProcessStep,
  parseShare,
  parseTolerances,
} from "@touchmark/client/files";
import type { Id } from "@touchmark/core";
import {
  BILL_PARTS_MAX,
  designVersions,
  type Material,
  type PartCount,
  type Version,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { lookUpId, lookUpParticipant } from "../fields/records.ts";
import { ROWS } from "../fields/rows.ts";
import { NAMED_VALUE, PART_QUANTITY } from "../fields/structures.ts";
import { WITHOUT_CUSTODIANS } from "../files/store-file.ts";
import { resolveVersion } from "../records/design-lookup.ts";
import { Field, type FieldContext, type Input } from "../runtime/field.ts";
import type { RemixParent } from "./design-royalties.ts";

export const REMIX_BPS_DEFAULT = 1_000;

const LISTING = "Listing";
const TERMS = "Terms";
const REMIXES = "Remixes";
const PRODUCTION = "Production";
const MAY_BE_ZERO = { mayBeZero: true };

/** Splits "ben=30%". A title may contain "=", so only a final percentage counts as a share. */
function splitShare(text: string): { readonly name: string; readonly bps: number | undefined } {
  const [, name = text, share] = /^(.+)=([^=]*%)$/.exec(text) ?? [];
  return { name, bps: share === undefined ? undefined : parseShare(share) };
}

function lookUpVersion(context: FieldContext, name: string): Promise<Id<"vers">> {
  return lookUpId(context, "vers", name, async () => (await resolveVersion(context.client, name)).id);
}

/** A list in which one entry can stand for several values. */
function flatList<V>(label: string, hint: string, argument: string, parse: (text: string) => readonly V[]) {
  const { kind, options } = field.parsed<readonly V[]>(label, hint, { parse }).list();
  return new Field<readonly V[]>(
    {
      control: kind.control,
      argument,
      parse: async (entries, context) => (await kind.parse(entries, context)).flat(),
    },
    options,
  );
}

const coAuthor = field.parsed<Version["authors"][number]>(
  "Co-authors",
  "A co-author's share, such as ben=30%. You get the rest",
  {
    argument: "name=share",
    async parse(text, context) {
      const { name, bps } = splitShare(text);
      if (bps === undefined) {
        throw new InputError(`the co-author ${text} has no share`, "Write it as ben=30%.");
      }
      return { payee: await lookUpParticipant(context, name), bps };
    },
  },
);

const parent = field.parsed<RemixParent>(
  "Remix of",
  'A design that this one derives from. It gets the share that it asks for, or more with "Wheel hub=25%"',
  {
    argument: "design",
    async parse(text, context) {
      const { name, bps } = splitShare(text);
      return { version: await lookUpVersion(context, name), bps };
    },
    currencyOf: async ({ version }, { client }) => (await client.require(designVersions, version)).currency,
  },
);

const part = field.parsed<PartCount>(
  "Parts",
  'A design that is installed in each unit, such as "Wheel hub=2". A bought-in part is a material, such as bearing=2pcs',
  {
    argument: "design=count",
    async parse(text, context) {
      const [, name = text, count = "1"] = /^(.+)=(\d+)$/.exec(text) ?? [];
      const quantity = Number(count);
      if (quantity >= 1 && quantity <= BILL_PARTS_MAX) {
        return { version: await lookUpVersion(context, name), quantity };
      }
      throw new InputError(
        `the quantity of the part ${JSON.stringify(name)} is ${count}`,
        `Use 1 to ${BILL_PARTS_MAX}. Group further parts into subassemblies.`,
      );
    },
  },
);

const model = field.file("Design file", "STL, 3MF and STEP files are measured");

/** The catalogue entry contains the file's name, so the name is part of the request. */
export const DESIGN_FILE = new Field<FileInput>(
  { ...model.kind, identify: (it) => [it.name, it.digest] },
  model.options,
).positional();

export const DESIGN_OPTIONS = {
  title: field
    .text("Title", "The name in the catalogue. A new design is named after its file")
    .optional()
    .under(LISTING),
  description: field
    .text("Description", "What the design is, and how to make or use it", { isLong: true })
    .optional()
    .under(LISTING),
  tags: flatList("Tags", "Search keywords, separated by commas", "tags", (text) =>
    text.split(",").filter((it) => it.trim() !== ""),
  )
    .optional()
    .flag("tag")
    .under(LISTING),
  codeName: field
    .text(
      "Code name",
      "For a private design: the name that validators, orders and passports see. The title, description and file are then encrypted without custodians",
    )
    .optional()
    .under(LISTING),
  images: field
    .file("Pictures", "A public PNG, JPEG, WebP or GIF image")
    .list()
    .optional()
    .flag("image")
    .under(LISTING),
  withoutPicture: field
    .flag(
      "Without a rendered picture",
      "By default, a design that has no pictures and is not private gets a public one that is rendered from the model",
    )
    .under(LISTING),
  unit: field
    .choice("Unit of the file", "The unit of an STL file's coordinates. The default is mm", LENGTH_UNITS)
    .optional()
    .under(LISTING),
  price: field
    .money(
      "Royalty per unit",
      "The royalty for each unit made. Only an open design can do without",
      MAY_BE_ZERO,
    )
    .optional()
    .under(TERMS),
  currency: field.currency().under(TERMS),
  policy: field
    .choice(
      "Access",
      "Who may make it. open: anyone, and the file is public. licensed, the default for a new design: any maker that takes a licence. private: makers to whom you grant one",
      ["open", "licensed", "private"],
    )
    .optional()
    .under(TERMS),
  isDirect: WITHOUT_CUSTODIANS.under(TERMS),
  accessFee: field
    .money("Access fee", "What each licence holder pays once to download the file", MAY_BE_ZERO)
    .optional()
    .under(TERMS),
  licence: field
    .text("Legal licence", "The name of the legal licence, such as CC-BY-4.0")
    .optional()
    .under(TERMS),
  licenceFile: field
    .file("Licence text", "The text of the legal licence, which is public")
    .optional()
    .under(TERMS),
  coAuthors: coAuthor.structured(NAMED_VALUE).list().optional().flag("co-author").under(TERMS),
  parents: parent.inForm(ROWS.original).list().optional().flag("remix-of").under(REMIXES),
  remix: field
    .choice("Who may remix it", "Who may remix it. A new design is open to remixes unless it is private", [
      "open",
      "approval",
      "none",
    ])
    .optional()
    .under(REMIXES),
  remixBps: field
    .percent(
      "Your share of a remix",
      `Your share of the price of each remix. A new design asks for ${formatShare(REMIX_BPS_DEFAULT)} unless it is free`,
    )
    .optional()
    .flag("remix-share")
    .under(REMIXES),
  remixFloor: field
    .money(
      "Remix minimum",
      "The least that you earn for each unit of a remix. The default is your price",
      MAY_BE_ZERO,
    )
    .optional()
    .flag("remix-minimum")
    .under(REMIXES),
  materials: field
    .parsed<Material>("Materials", "What one unit may use, such as PLA=40g..60g", {
      argument: "name=range",
      parse: parseMaterial,
    })
    .structured(NAMED_VALUE)
    .list()
    .optional()
    .flag("material")
    .under(PRODUCTION),
  parts: part.structured(PART_QUANTITY).list().optional().flag("part").under(PRODUCTION),
  tolerances: flatList(
    "Tolerances",
    "What an inspector measures, such as bore=8mm+-0.1mm. width=+-0.2mm uses the model's width, and +-0.2mm its width, depth and height",
    "name=range",
    parseTolerances,
  )
    .optional()
    .inForm(ROWS.tolerance)
    .flag("tolerance")
    .under(PRODUCTION),
  steps: field
    .parsed<ProcessStep>(
      "Steps",
      "The bill of process, in order, such as print=machine:printer, anneal=service, inspect=inspection and seal=seal. A name alone is a machine step",
      { argument: "name=kind", parse: parseProcessStep },
    )
    .inForm(ROWS.step)
    .list()
    .optional()
    .flag("step")
    .under(PRODUCTION),
};

export type DesignOptions = Omit<Input<typeof DESIGN_OPTIONS>, "currency">;
