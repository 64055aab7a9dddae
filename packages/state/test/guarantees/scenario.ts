import type { Prng } from "@touchmark/core";
import type { DealName } from "./domain.ts";
import { DOMAIN_DEALS, SEARCH_DOMAINS } from "./domains.ts";
import { FORMS, type Form, hasUnits } from "./forms.ts";
import { CARRIER } from "./network.ts";

const PURCHASES = ["prepaid", "credit"] as const;
const UNIT_DEALS = [
  "escrow",
  "escrow",
  "escrow on credit",
  "rate card",
  "direct sale",
  "direct sale",
] as const;
const SEQUELS = ["build", "return", "recall", "laboratory failure", "incoming failure", "surplus"] as const;
const UNIT_SIDE_DEALS = ["warranty", "seal report", "replacement"] as const;
const OTHER_SIDE_DEALS = ["contest", "file challenge"] as const;
/** What follows if the buyer is hostile and the seller is honest. */
type BuyerSequel = "resale";
const PACES = ["prompt", "slow", "late"] as const;
const HOLD_UPS = ["lie", "silence"] as const;
const DISPUTES = ["upheld", "dismissed", "undecided"] as const;
const STAFF_ROLES = [
  "production",
  "production",
  "production",
  "warehouse",
  "quality",
  "buyer",
  "integration",
  "integration",
  "integration",
] as const;
const GRANTS = ["transfer", "outsideDelivery", "writeOff", "consumption", "downgrade"] as const;
const OTHER_ROLES = ["Supplier", "Financier", "Lab", "Designer", "Reg", "Cert", "SealIss"];

export interface Scenario {
  readonly form: Form;
  readonly deal: (typeof PURCHASES)[number] | (typeof UNIT_DEALS)[number];
  readonly product: "part" | "design";
  readonly seller: "Maker" | "Reseller";
  readonly isCertified: boolean;
  /** The laboratory certifies the material only after the maker has used some. */
  readonly isCertifiedLate?: boolean;
  /** The maker passes its batch or its first unit, even if no laboratory certifies it. */
  readonly isInspected?: boolean;
  /** The first unit of a design has a defect, which the design's owner accepts. */
  readonly isConceded?: boolean;
  /** The seller reports damage to a unit before it sells the unit directly. */
  readonly isDamaged?: boolean;
  /** The maker writes off a piece of its batch before any inspection. */
  readonly hasScrap?: boolean;
  /** Set if an escrow order names the laboratory as its inspector. It says when a hostile one finishes. */
  readonly inspector?: (typeof PACES)[number] | undefined;
  /** The honest party that proposes to settle an escrow order. */
  readonly proposer?: "Maker" | "Buyer" | undefined;
  /** The buyer sends a unit back when it claims under a warranty or reports an outage. */
  readonly isSentBack?: boolean;
  /** The material expires soon after the maker has used it. */
  readonly isPerishable?: boolean;
  readonly isMachineSigned: boolean;
  /** An escrow order reaches its final deadline before a registrar's suspension would end. */
  readonly isUrgent?: boolean;
  /** The job for an escrow order expires on the order's due date. */
  readonly hasShortJob?: boolean;
  readonly hasCarrier?: boolean;
  /** A hostile maker gives the buyer custody before it ships the order. */
  readonly isHandedOverEarly?: boolean;
  /** The product of an escrow order has a limited life, and the first unit has a meter. */
  readonly hasLifeLimit?: boolean;
  /** The hostile party moves its money away after the sale, so that it cannot pay a debt. */
  readonly isInsolvent?: boolean;
  /**
   * The hostile party starts with recalled goods, other goods of the maker, or material whose certificate has expired.
   * A maker with hostile staff gets some material from their accomplice.
   */
  readonly hasOldStock?: boolean;
  /** What the parties do after the sale. */
  readonly sequels: readonly (
    | (typeof SEQUELS | typeof UNIT_SIDE_DEALS | typeof OTHER_SIDE_DEALS)[number]
    | BuyerSequel
    | DealName
  )[];
  /** Set if an escrow order starts as a request for quotes. */
  readonly bidding?: "open" | "sealed" | undefined;
  /**
   * Set if the parties dispute whatever they can. It says what the arbiters decide. An order's arbiter rules from what
   * really happened, unless this is "undecided".
   */
  readonly disputes?: (typeof DISPUTES)[number] | undefined;
  /**
   * How a hostile buyer or carrier holds up one unit of an order. To lie, the buyer refuses a sound unit, and the
   * carrier reports a delivery that it has not made.
   */
  readonly holdUp?: (typeof HOLD_UPS)[number] | undefined;
  /** The arbiter that an order names never rules, so its backup must. */
  readonly hasIdleArbiter?: boolean;
  /** Honest parties never dispute an order. The search never draws this, and tests use it to make an oracle fail. */
  readonly ignoresNotices?: boolean;
  /** Hostile parties do not produce, answer, reveal, choose or give back what they should. */
  readonly isStalling?: boolean;
  /** The price of a rental depends on its meter. */
  readonly isMetered?: boolean;
  readonly hostile: readonly string[];
  /** A hostile employee of an honest company. The role `integration` stands for an API key with a cost cap. */
  readonly staff?: {
    readonly of: string;
    readonly role: (typeof STAFF_ROLES)[number];
    /** Each covers so many pieces per day, and the material for them. */
    readonly grants?: readonly { readonly effect: (typeof GRANTS)[number]; readonly pieces: number }[];
  };
}

export function isMadeToOrder(deal: Scenario["deal"]): boolean {
  return deal === "escrow" || deal === "escrow on credit" || deal === "rate card";
}

export function requiresCertificate({ deal, isCertified, hasCarrier }: Scenario): boolean {
  return deal.startsWith("escrow") && isCertified && !hasCarrier;
}

/** A part has only one plan, and a metered rental needs it. */
export function hasPartWarranty({ form, sequels, isMetered }: Scenario): boolean {
  return form === "assembly" && sequels.includes("warranty") && !isMetered;
}

/** Adds the business that only matters between an honest and a hostile party. */
function withOpponents(prng: Prng, scenario: Scenario): Scenario {
  const { form, deal, seller, hostile, sequels } = scenario;
  const honest = [seller, "Buyer"].filter((it) => !hostile.includes(it));
  if (honest.length !== 1) return scenario;
  const isBuyerHonest = honest.includes("Buyer");
  if (scenario.hasCarrier && prng.chance(0.6)) return { ...scenario, hostile: [...hostile, CARRIER] };
  if (isMadeToOrder(deal) && !scenario.hasCarrier && prng.chance(0.5))
    return { ...scenario, proposer: isBuyerHonest ? "Buyer" : "Maker" };
  if (!isBuyerHonest && deal === "prepaid" && hasUnits(form) && prng.chance(0.4))
    return { ...scenario, sequels: ["resale", ...sequels] };
  return scenario;
}

function drawSale(prng: Prng): Scenario {
  const form = prng.pick(FORMS);
  const deal = prng.pick(
    hasUnits(form) ? [...PURCHASES, ...PURCHASES, ...PURCHASES, ...UNIT_DEALS] : PURCHASES,
  );
  const seller = !isMadeToOrder(deal) && prng.chance(hasUnits(form) ? 0.25 : 0.5) ? "Reseller" : "Maker";
  const sequels = [
    ...SEQUELS.filter((it) => prng.chance(/failure|build|surplus/.test(it) ? 0.25 : 0.7)),
    ...UNIT_SIDE_DEALS.filter(() => hasUnits(form) && prng.chance(0.35)),
    ...OTHER_SIDE_DEALS.filter(() => prng.chance(0.06)),
    ...DOMAIN_DEALS.filter((it) => prng.chance(it.chance({ form, deal }))).map((it) => it.name),
  ];
  const isEscrow = deal.startsWith("escrow");
  const hasCarrier = isEscrow && prng.chance(0.3);
  const common = {
    form,
    deal,
    seller,
    product: isMadeToOrder(deal) || prng.chance(0.25) ? "design" : "part",
    hasCarrier,
    inspector: isEscrow && !hasCarrier && prng.chance(0.4) ? prng.pick(PACES) : undefined,
    isDamaged: deal === "direct sale" && prng.chance(0.6),
    hasScrap: prng.chance(0.25),
    isSentBack: prng.chance(0.5),
    isInsolvent: prng.chance(0.3),
    isCertified: prng.chance(0.75),
    isCertifiedLate: prng.chance(0.15),
    isInspected: prng.chance(0.5),
    isConceded: prng.chance(0.3),
    isPerishable: prng.chance(0.4),
    isMachineSigned: prng.chance(0.5),
    hasOldStock: prng.chance(0.8),
    sequels: prng.shuffle(sequels),
    bidding: isEscrow ? prng.pick([undefined, "open", "sealed"] as const) : undefined,
    disputes: prng.chance(0.6) ? prng.pick(DISPUTES) : undefined,
    isUrgent: isEscrow && prng.chance(0.5),
    hasShortJob: isEscrow && prng.chance(0.5),
    isStalling: prng.chance(0.2),
    holdUp: isMadeToOrder(deal) && prng.chance(0.6) ? prng.pick(HOLD_UPS) : undefined,
    hasIdleArbiter: isMadeToOrder(deal) && prng.chance(0.25),
    isHandedOverEarly: isMadeToOrder(deal) && prng.chance(0.4),
    hasLifeLimit: isEscrow && prng.chance(0.4),
  } as const;
  const party = prng.pick([seller, seller, "Maker", "Buyer", "Buyer"]);
  if (prng.chance(0.25)) {
    const effects = prng.shuffle(GRANTS).slice(0, prng.pick([0, 0, 1, 2, 2]));
    const grants = effects.map((effect) => ({ effect, pieces: prng.pick([1, 2, 4]) }));
    return { ...common, hostile: ["Rival"], staff: { of: party, role: prng.pick(STAFF_ROLES), grants } };
  }
  // One other role at most, so that three of the four validators are honest.
  const other = prng.pick(OTHER_ROLES);
  // An escrow order depends on third parties, and either side can gain if they stop it.
  const hostile =
    isEscrow && prng.chance(0.45)
      ? [prng.pick(["Buyer", "Buyer", "Maker"]), prng.pick(["Lab", "Lab", "Reg", "Reg"])]
      : prng.pick([[party], [party], [party], [party, other], [party, other], [other]]);
  return withOpponents(prng, { ...common, hostile: ["Rival", ...hostile] });
}

export function drawScenario(prng: Prng): Scenario {
  return SEARCH_DOMAINS.reduce((scenario, it) => it.adapt?.(prng, scenario) ?? scenario, drawSale(prng));
}
