import { DAY, Quantity, ZERO_DIGEST } from "@touchmark/core";
import { deliveredLots, outsideDeliveries, partnerLists } from "../../../src/records/partners.ts";
import type { ActionTable, WalkAction, World } from "../world.ts";
import { lotWith, somePieces } from "./materials.ts";
import { newName } from "./parts.ts";

function record(world: World): WalkAction | undefined {
  const owner = lotWith(world, "OPEN", () => true)?.[1].owner;
  const partners = [{ reference: ZERO_DIGEST, details: world.digest() }];
  const list = owner && world.find(partnerLists, { company: owner });
  const fingerprint = world.chance(0.9) ? (list?.fingerprint ?? ZERO_DIGEST) : world.digest();
  return owner && world.by(owner, { kind: "partner.record", fingerprint, partners, copies: [] });
}

function send(world: World): WalkAction | undefined {
  const found = lotWith(world, "OPEN", (it) => world.find(partnerLists, { company: it.owner }) !== undefined);
  if (found === undefined) return undefined;
  const [lot, { owner, left }] = found;
  const quantity = Quantity.of(world.prng.between(1, Math.min(left, 8) + 1));
  const items = [{ lot, quantity, positions: somePieces(world, lot, quantity) }];
  return world.by(owner, {
    kind: "delivery.send",
    reference: newName(world),
    partner: ZERO_DIGEST,
    customerOrder: undefined,
    token: world.chance(0.7) ? world.digest() : undefined,
    items,
  });
}

/** Sometimes offers the goods to a member instead. */
function takeBack(world: World): WalkAction | undefined {
  const found = world.pickLikely(deliveredLots, (it) => it.quantity > 0);
  if (found === undefined) return undefined;
  const [{ company, lot }, outside] = found;
  const goods = { lot, quantity: Quantity.of(world.prng.between(1, Math.min(outside.quantity, 3) + 1)) };
  if (world.chance(0.7))
    return world.by(company, { kind: "delivery.takeBack", items: [goods], reason: "Unused" });
  return world.by(company, {
    kind: "shipment.despatch",
    reference: newName(world),
    receiver: world.otherThan(company),
    order: undefined,
    packingList: undefined,
    ssccs: [],
    logger: undefined,
    until: world.after(DAY),
    items: [{ kind: "lot", line: undefined, ...goods }],
  });
}

function replaceLink(world: World): WalkAction | undefined {
  const [own, other] = [0, 1].map(() => world.pickMatching(outsideDeliveries, () => true)?.[1]);
  const token = other?.token && world.chance(0.3) ? other.token : world.digest();
  return (
    own && world.by(own.note.sender, { kind: "delivery.replaceLink", reference: own.note.reference, token })
  );
}

export const partnerActions: ActionTable<
  "partner.record" | `delivery.${"send" | "takeBack" | "replaceLink"}`
> = {
  "partner.record": [1.5, record],
  "delivery.send": [2.5, send],
  "delivery.takeBack": [2, takeBack],
  "delivery.replaceLink": [1, replaceLink],
};
