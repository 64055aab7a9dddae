/** The cases of machines, jobs, lots and units, and of what happens to goods after their sale. */
import type { StateCase } from "../../../../test/support/domains/domain.ts";

/** The quantity that identifies the lots of the story. */
const LOT_SIZE = "557";

function makeUnits(part: string, quantity: number): string[] {
  return [
    `production job start ${part} --stock --quantity ${quantity} --machine mia-printer --as mia`,
    `production job finish ${part} --as mia`,
  ];
}

/** A repair's warranty names its arbiter, whereas the arbiter of a maker's warranty is drawn. */
function claimWarranty(unit: string): string[] {
  return [
    `unit repair ${unit} --warranty 30d --arbiter-fee 5 --as mia`,
    `unit transfer ${unit} --to carol --as mia`,
    `unit accept ${unit} --as carol`,
    `service warranty create ${unit} --note Bent --as carol`,
  ];
}

function disputeWarranty(unit: string): string[] {
  return [
    ...claimWarranty(unit),
    `service warranty answer ${unit} --reject --note Frost --as mia`,
    `dispute create --kind warranty ${unit} --as carol`,
  ];
}

export const GOODS_CASES: Readonly<Record<string, StateCase>> = {
  machines: {
    viewer: "mia",
    command: "production machine",
    listFlags: "--of mia",
    story: [
      [
        "production machine create SLS-7 --model P400 --process sls --material PA12 --region DE-BY --as mia",
        "production machine suspend SLS-7 --as mia",
      ],
      "production machine retire SLS-7 --as mia",
    ],
  },
  jobs: {
    viewer: "mia",
    command: "production job",
    story: [
      [
        "part create LEVER --as mia",
        "production job create LEVER --stock --quantity 1 --machine mia-printer --as mia",
      ],
      "production job start $job --as mia",
      "production job cancel LEVER --as mia",
    ],
  },
  lots: {
    viewer: "sue",
    command: "production lot",
    listFlags: "--limit 200",
    home: { dashboards: ["quality", "supplier"], labels: ["In quarantine", "Blocked", "Expired"] },
    normalLabel: "In stock",
    // A lot's page shows its whole batch, so each of these lots is a batch of its own.
    includes: (it) => `${it.get("registered")}`.startsWith(LOT_SIZE),
    story: [
      ["part create CLIP --as sue", `production lot import CLIP ${LOT_SIZE} --number SENT --as sue`],
      [
        `production lot import CLIP ${LOT_SIZE} --number HELD --as sue`,
        "production lot quarantine HELD --as sue",
      ],
      [
        `production lot create PLA ${LOT_SIZE}g --as sue`,
        "production lot block $lot --reason Damp --as certifier",
      ],
      [`production lot create PLA ${LOT_SIZE}g --as sue`, "production lot cancel $lot --as sue"],
      [
        `production lot import CLIP ${LOT_SIZE} --number USED --as sue`,
        `production lot write-off USED ${LOT_SIZE} --reason Rust --as sue`,
      ],
      [
        `production batch create CLIP ${LOT_SIZE} --number TWICE --as sue`,
        "production batch reverse TWICE --reason Duplicate --as sue",
      ],
      `shipment despatch DN-CLIP --to max --part CLIP=${LOT_SIZE} --as sue`,
      `shipment receive DN-CLIP --missing CLIP=${LOT_SIZE} --as max`,
      `production lot import CLIP ${LOT_SIZE} --number OLD --shelf-life 1d --as sue`,
    ],
    otherLabels: ["Expired"],
  },
  units: {
    viewer: "mia",
    command: "unit",
    listFlags: "--of mia",
    listOmits: ["Installed"],
    includes: (it) => `${it.get("serial")}`.startsWith("VALVE-") || it.get("status") === "MADE",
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
    listFlags: "--limit 200",
    list: false,
    story: [
      ["part create TAP --as mia", ...makeUnits("TAP", 1), "unit seal attach TAP-1 --as mia"],
      "unit seal activate $unit --as ivo",
      "unit seal suspend TAP-1 --as mia",
      "unit seal retire TAP-1 --as mia",
    ],
    notReached: {
      "The maker's list has no blank seals.": ["PROVISIONED"],
      "They need a cloned or opened chip.": ["SUSPECT", "TAMPERED"],
    },
  },
  "warranty-claims": {
    viewer: "carol",
    command: "service warranty",
    hasNoLinks: true,
    inbox: [
      ["mia", "warranty.answer", "Waiting for an answer"],
      ["carol", "warranty.review", "Answered"],
      ["arbiter", "warranty.rule", "With the arbiter"],
    ],
    story: [
      [
        "part create BOLT --as mia",
        ...makeUnits("BOLT", 5),
        ...claimWarranty("BOLT-1"),
        "service warranty close BOLT-1 --as carol",
      ],
      [...claimWarranty("BOLT-2"), "service warranty answer BOLT-2 --repair --note Repaired --as mia"],
      "service warranty close BOLT-2 --as carol",
      disputeWarranty("BOLT-3"),
      "dispute rule --kind warranty BOLT-3 --dismiss --reason Frost --as arbiter",
      [
        ...disputeWarranty("BOLT-4"),
        "dispute rule --kind warranty BOLT-4 --uphold --reason Dry --as arbiter",
      ],
      disputeWarranty("BOLT-5"),
    ],
  },
  // No recall here is "Spreading", which needs more affected goods than one block can mark.
  recalls: {
    viewer: "mia",
    command: "service recall",
    list: "/lists/recalls?role=everyone",
    story: [
      [
        "part create HOSE --as mia",
        "production lot import HOSE 5 --number LEAKY --as mia",
        "service recall create --lot LEAKY --reason Leaks --as mia",
      ],
      "service recall cancel Leaks --as mia",
    ],
  },
};
