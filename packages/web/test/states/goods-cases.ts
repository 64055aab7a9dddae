/** The cases of machines, jobs, lots and units, and of what happens to goods after their sale. */
import type { StateCase } from "../../../../test/support/domains/domain.ts";

/** The quantities that identify the lots of the story. */
const LOT_SIZES = { despatched: 557, held: 558, expiring: 559, cancelled: 560, used: 561, reversed: 562 };

function makeUnits(part: string, quantity: number): string[] {
  return [
    `production job start ${part} --stock --quantity ${quantity} --machine mia-printer --as mia`,
    `production job finish ${part} --as mia`,
  ];
}

function claimWarranty(unit: string): string[] {
  return [
    `unit transfer ${unit} --to carol --as mia`,
    `unit accept ${unit} --as carol`,
    `service warranty create ${unit} --note Bent --as carol`,
  ];
}

export const GOODS_CASES: Readonly<Record<string, StateCase>> = {
  machines: {
    viewer: "mia",
    command: "production machine",
    listFlags: "--of mia",
    story: [
      ["production machine create SLS-7 --model P400 --process sls --material PA12 --region DE-BY --as mia", "production machine suspend SLS-7 --as mia"],
      "production machine retire SLS-7 --as mia",
    ],
  },
  jobs: {
    viewer: "mia",
    command: "production job",
    story: [
      ["part create LEVER --as mia", "production job create LEVER --stock --quantity 1 --machine mia-printer --as mia"],
      "production job start LEVER --as mia",
      "production job cancel LEVER --as mia",
    ],
  },
  lots: {
    viewer: "mia",
    command: "production lot",
    listFlags: "--limit 200",
    home: { dashboards: ["quality", "supplier"], labels: ["In quarantine", "Blocked", "Expired"] },
    normalLabel: "In stock",
    // A lot's page shows its whole batch, so each of these lots is a batch of its own.
    includes: (it) => Object.values(LOT_SIZES).includes(Number(it.get("quantity"))),
    story: [
      ["part create CLIP --as mia", `production lot import CLIP ${LOT_SIZES.despatched} --number SENT --as mia`],
      `shipment despatch DN-CLIP --to max --part CLIP=${LOT_SIZES.despatched} --as mia`,
      [`production lot import CLIP ${LOT_SIZES.held} --number HELD --as mia`, "production lot quarantine HELD --as mia"],
      "production lot block HELD --reason Bent --as mia",
      [`production lot import CLIP ${LOT_SIZES.cancelled} --number WRONG --as mia`, "production lot cancel WRONG --as mia"],
      [`production lot import CLIP ${LOT_SIZES.used} --number USED --as mia`, `production lot write-off USED ${LOT_SIZES.used} --reason Rust --as mia`],
      [`production batch create CLIP ${LOT_SIZES.reversed} --number TWICE --as mia`, "production batch reverse TWICE --reason Duplicate --as mia"],
      `shipment receive DN-CLIP --missing CLIP=${LOT_SIZES.despatched} --as max`,
      `production lot import CLIP ${LOT_SIZES.expiring} --number OLD --shelf-life 1d --as mia`,
    ],
    otherLabels: ["Expired"],
  },
  units: {
    viewer: "mia",
    command: "unit",
    listFlags: "--of mia",
    includes: (it) => `${it.get("serial")}`.startsWith("VALVE-"),
    story: [
      ["part create VALVE --as mia", ...makeUnits("VALVE", 4)],
      "unit flag VALVE-1 lost --as mia",
      "unit flag VALVE-2 stolen --as mia",
      ["unit unflag VALVE-1 --as mia", "unit install VALVE-3 --into VALVE-1 --slot core --as mia"],
      "unit scrap VALVE-4 --as mia",
      ["unit unflag VALVE-2 --as mia", "unit retire VALVE-2 --as mia"],
    ],
    otherLabels: ["Reported lost", "Reported stolen"],
  },
  // The web app lists a unit's seals only on its own page.
  seals: {
    viewer: "mia",
    command: "unit seal",
    listFlags: "--of mia --limit 200",
    list: false,
    story: [
      ["part create TAP --as mia", ...makeUnits("TAP", 1), "unit seal attach TAP-1 --as mia"],
      "unit seal activate TAP-1 --as mia",
      "unit seal suspend TAP-1 --as mia",
      "unit seal retire TAP-1 --as mia",
    ],
    notReached: { "They need a cloned or opened chip.": ["SUSPECT", "TAMPERED"] },
  },
  "warranty-claims": {
    viewer: "carol",
    command: "service warranty",
    hasNoLinks: true,
    inbox: [["mia", "warranty.answer", "Waiting for an answer"], ["carol", "warranty.review", "Answered"], ["arbiter", "warranty.rule", "With the arbiter"]],
    story: [
      "service warranty answer LATCH-1 --reject --note Frost --as mia",
      "dispute create --kind warranty LATCH-1 --as carol",
      "dispute rule --kind warranty LATCH-1 --dismiss --reason Frost --as arbiter",
      [...makeUnits("LATCH", 2), ...claimWarranty("LATCH-2"), "service warranty close LATCH-2 --as carol"],
      [...claimWarranty("LATCH-3"), "service warranty answer LATCH-3 --repair --note Mended --as mia", "service warranty close LATCH-3 --as carol"],
    ],
    notReached: { "They follow a deadline of 14 days.": ["UNHONOURED", "UNDECIDED"] },
  },
  recalls: {
    viewer: "mia",
    command: "service recall",
    story: [
      ["part create HOSE --as mia", "production lot import HOSE 5 --number LEAKY --as mia", "service recall create --lot LEAKY --reason Leaks --as mia"],
      "service recall cancel Leaks --as mia",
    ],
  },
};
