/** The designs in the demo's catalogue. No title is one that the guides publish. */

import type { ThumbnailOptions } from "@touchmark/client/files";
import type { DesignOptions } from "@touchmark/tasks/internal/designs";
import {
  controlKnob,
  cornerBracket,
  facetedPlanter,
  herringboneGear,
  hoseAdapter,
  pumpImpeller,
  spurGear,
  twistedVase,
} from "./models.ts";
import type { Solid } from "./solids.ts";

export interface CatalogueDesign
  extends Pick<DesignOptions, "description" | "tags" | "policy" | "licence" | "remix"> {
  readonly title: string;
  readonly designer: string;
  readonly shape: () => Solid;
  readonly views: readonly ThumbnailOptions[];
  /** Amounts are in cents. */
  readonly royalty: number;
  readonly accessFee?: number;
  readonly mass: string;
  readonly tolerances: readonly string[];
  /** Each maker's price for one unit. */
  readonly offers: { readonly mia?: number; readonly max?: number };
  readonly remixes?: readonly CatalogueDesign[];
}

const HERRINGBONE_GEAR: CatalogueDesign = {
  title: "Herringbone gear, 24 teeth",
  designer: "ben",
  description:
    "A quieter version of the spur gear. The two opposed helices cancel each other's axial load, so the gear centres itself.\n\nIt meshes with a mirrored copy at a centre distance of 48 mm. Print it flat, with four walls and 40% infill.",
  tags: ["gear", "mechanical", "robotics"],
  shape: herringboneGear,
  views: [{ colour: [52, 168, 132] }],
  royalty: 150,
  mass: "26g..36g",
  tolerances: ["bore=8mm±0.1mm", "height=±0.2mm"],
  offers: { mia: 1_150, max: 1_090 },
};

export const CATALOGUE: readonly CatalogueDesign[] = [
  {
    title: "Spur gear, 24 teeth",
    designer: "ada",
    description:
      "A module 2 gear for an 8 mm shaft, with a recessed web that saves material.\n\nPrint it flat, with four walls and 40% infill. It needs no supports.",
    tags: ["gear", "mechanical", "robotics"],
    policy: "open",
    licence: "CC-BY-4.0",
    shape: spurGear,
    views: [{ colour: [236, 128, 52] }],
    royalty: 40,
    mass: "10g..16g",
    tolerances: ["bore=8mm±0.1mm", "width=±0.2mm"],
    offers: { mia: 690, max: 750 },
    remixes: [HERRINGBONE_GEAR],
  },
  {
    title: "Twisted vase",
    designer: "noor",
    description:
      "Eighteen ribs turn a quarter of the way around this vase, and catch the light differently from every side.\n\nIt is meant for dried flowers. Seal the inside before you fill it with water.",
    tags: ["home", "decor", "vase"],
    policy: "open",
    licence: "CC-BY-SA-4.0",
    shape: twistedVase,
    views: [{ colour: [214, 92, 130] }],
    royalty: 200,
    mass: "85g..110g",
    tolerances: ["height=±0.5mm"],
    offers: { mia: 2_400, max: 2_250 },
  },
  {
    title: "Centrifugal pump impeller",
    designer: "ada",
    description:
      "A semi-open impeller with seven backward-curved vanes, for prototypes of small water pumps.\n\nIt fits an 8 mm shaft. Balance it before you run it above 1,500 rpm.",
    tags: ["pump", "mechanical", "fluid"],
    shape: pumpImpeller,
    views: [{ colour: [66, 133, 234] }, { colour: [196, 202, 212], turn: 20 }],
    royalty: 450,
    accessFee: 200,
    mass: "28g..42g",
    tolerances: ["bore=8mm±0.05mm", "width=±0.2mm", "height=±0.2mm"],
    offers: { mia: 2_900, max: 3_150 },
  },
  {
    title: "Fluted control knob",
    designer: "noor",
    description:
      "A knob for amplifiers and instruments, with twelve flutes, a wide skirt and a raised pointer. It is a push fit on a 6.35 mm shaft.",
    tags: ["knob", "audio", "spare-part"],
    remix: "approval",
    shape: controlKnob,
    views: [{ colour: [132, 106, 224] }],
    royalty: 75,
    mass: "10g..18g",
    tolerances: ["bore=6.35mm±0.05mm"],
    offers: { mia: 550, max: 495 },
  },
  {
    title: "Gusseted corner bracket",
    designer: "ben",
    description:
      "Joins two 40 mm aluminium profiles or boards at a right angle. The eight holes take countersunk M5 screws.\n\nUse at least five walls, because they carry most of the load.",
    tags: ["bracket", "mechanical", "workshop"],
    policy: "open",
    licence: "CC0-1.0",
    shape: cornerBracket,
    views: [{ colour: [238, 184, 56], turn: -38 }],
    royalty: 0,
    mass: "18g..26g",
    tolerances: ["±0.3mm"],
    offers: { mia: 620, max: 580 },
  },
  {
    title: "Faceted planter",
    designer: "noor",
    description:
      "A pot for succulents and herbs, with a drainage hole. Its flat facets print cleanly without supports.",
    tags: ["home", "decor", "garden"],
    policy: "open",
    licence: "CC-BY-4.0",
    shape: facetedPlanter,
    views: [{ colour: [128, 178, 96] }],
    royalty: 120,
    mass: "50g..70g",
    tolerances: ["height=±0.5mm"],
    offers: { max: 1_600 },
  },
  {
    title: "Barbed hose reducer, 19 to 13 mm",
    designer: "ben",
    description:
      "Connects a 19 mm hose to a 13 mm hose at low pressure. The hexagon takes a 26 mm spanner.\n\nOnly makers that the designer has chosen may produce it.",
    tags: ["fluid", "garden", "spare-part"],
    policy: "private",
    shape: hoseAdapter,
    views: [{ colour: [56, 176, 200] }, { colour: [56, 176, 200], turn: -140 }],
    royalty: 90,
    mass: "9g..15g",
    tolerances: ["width=±0.3mm"],
    offers: {},
  },
];
