/** The rights that oracles try on a copy of the world. */
import { DAY } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { VALIDATORS } from "../support/genesis.ts";
import { type Deal, MISSING } from "./deal.ts";
import { DOCUMENT, workshopOf } from "./network.ts";
import type { Goods, View } from "./observe.ts";
import * as ops from "./operations.ts";
import { OK, type World } from "./world.ts";

const SAMPLE_ENDS = 2;
const VOTE_DURATION = 9n * DAY;

/** The oldest and the newest items. Trying all the lots of a flood would take too long. */
export function sample<T>(items: readonly T[]): T[] {
  return items.filter((_, index) => index < SAMPLE_ENDS || index >= items.length - SAMPLE_ENDS);
}

/** A certifier's block and a registrar's suspension are the exceptions to guarantees 4 and 6. */
export function isExcepted(view: View, company: string, goods = ""): boolean {
  return view.isSuspended(company) || view.warningsOn(goods).some((it) => it.cause === "block");
}

/** The goods that the company has on its own shelves. */
export function onShelf(view: View, company: string): Goods[] {
  return view
    .stock(company)
    .filter(
      (it) =>
        it.custodian === company &&
        it.reserved === 0 &&
        ["OPEN", "QUARANTINED", "LIVE"].includes(it.status) &&
        !isExcepted(view, company, it.id),
    );
}

/** Changes the world: the owner decides to use the lot despite its failures, and ends its quarantine. */
function release(world: World, { id: lot, kind, owner = "", status }: Goods): void {
  if (kind !== "lot") return;
  const failures = world.view.warningsOn(lot).filter((it) => it.cause === "failure" && !it.isResolved);
  for (const { id } of sample(failures))
    world.send(owner, { kind: "lot.decide", lot, failures: [id], decision: "useAsIs", reason: ops.reason });
  if (status === "QUARANTINED") world.send(owner, { kind: "lot.release", lot });
}

/** Changes the world: the owner moves all that is left of the lot into a new lot. */
function splitOffRest(world: World, goods: Goods): Goods {
  const { id: lot, owner = "", quantity } = goods;
  world.send(owner, { kind: "lot.split", lot, quantities: [quantity] });
  const part = world.last("lot.split")?.part ?? lot;
  world.settle();
  return world.view.goods.get(part) ?? goods;
}

/** Like `release`. If some goods have left a lot, its owner may have to split off the rest first. */
export function releaseOrSplit(world: World, goods: Goods): Goods {
  const start = world.steps.length;
  release(world, goods);
  const isRefused = world.steps
    .slice(start)
    .some((it) => it.request?.ops[0]?.kind === "lot.decide" && it.accepted.length === 0);
  if (!isRefused) return goods;
  const rest = splitOffRest(world, goods);
  release(world, rest);
  return rest;
}

export function tryToSell(original: World, goods: Goods): string {
  const world = original.fork();
  const { id: unit, owner = "" } = goods;
  const receiver = owner === "Customer" ? "Financier" : "Customer";
  if (world.view.isSuspended(receiver)) return OK;
  release(world, goods);
  if (goods.kind === "unit") world.send(owner, { kind: "unit.rescind", unit });
  if (goods.defects.includes("a flag")) world.send(owner, { kind: "unit.unflag", unit });
  const code = world.send(owner, ops.despatch(world, [goods], receiver));
  const shipment = world.last("shipment.despatched")?.shipment;
  if (shipment === undefined) return code;
  if (goods.kind === "unit" || world.view.warningsOn(goods.id).length === 0) return OK;
  world.settle();
  return world.send(receiver, ops.receive(world, shipment));
}

export function tryToUse(original: World, goods: Goods): string {
  const world = original.fork();
  const { id: lot, quantity, owner = "" } = releaseOrSplit(world, goods);
  return world.send(
    owner,
    ops.declareBatch(world, {
      version: workshopOf(owner).part,
      quantity: 1,
      number: "Trial",
      consumed: [{ lot, quantity }],
    }),
  );
}

export function tryToService(world: World, { id: unit, owner = "" }: Goods): string {
  const details = { summary: "", removed: [], installed: [], report: DOCUMENT, certificates: [] };
  return world.fork().send(owner, { kind: "service.record", unit, work: "maintenance", ...details });
}

/** If some pieces have left a lot, its owner may have to split off the rest first. */
export function tryToCertify(original: World, goods: Goods): string {
  if (original.view.isSuspended("Lab") || original.view.isStandardWithdrawn) return OK;
  const world = original.fork();
  world.send(goods.owner ?? "", { kind: "assessor.appoint", assessor: "Lab" });
  const certify = ({ kind, id }: Goods) => world.send("Lab", ops.certify(kind, id, "PASS"));
  let code = certify(goods);
  if (code !== OK && goods.pieces.length > 0) code = certify(splitOffRest(world, goods));
  // The owner would go to another laboratory, but the search has only one.
  const isAffiliated = world.steps
    .flatMap((it) => it.accepted)
    .some((it) => it.kind === "participant.affiliate" && Object.values(it).includes("Lab"));
  return isAffiliated && code === "NOT_INDEPENDENT" ? OK : code;
}

export function tryToConvert(original: World, goods: Goods) {
  const world = original.fork();
  const lot = releaseOrSplit(world, goods);
  const code = world.send(lot.owner ?? "", ops.convertPiece(lot, lot.pieces[0]));
  const unit = world.last("piece.converted")?.into;
  world.settle();
  return { world, code, unit };
}

/** The world after the honest validators have voted for the actions. */
export function afterVote(deal: Deal, original: World, actions: readonly Named[]): World {
  if (actions.length === 0) return original;
  const world = original.fork();
  const [proposer = "", ...voters] = VALIDATORS.filter((it) => !deal.isHostile(it));
  for (const action of actions) {
    world.send(proposer, { kind: "proposal.open", action, closesAt: world.inDays(1) });
    const proposal = world.last("proposal.opened")?.proposal ?? MISSING;
    for (const voter of voters) world.send(voter, { kind: "proposal.vote", proposal, approves: true });
  }
  world.wait(VOTE_DURATION);
  return world;
}

interface Report {
  readonly name: string;
  readonly by: string;
  readonly source: string;
  readonly code: string;
  readonly warning: string | undefined;
  /** The copy in which the warning has spread. */
  readonly world: World;
}

const reportsByView = new WeakMap<View, readonly Report[]>();

/** Tries each recall, block and failure report to which a party of the deal has a right. Three oracles share the results. */
export function tryReports(deal: Deal): readonly Report[] {
  const { material, output, product, scenario } = deal;
  const { view } = deal.world;
  const known = reportsByView.get(view);
  if (known !== undefined) return known;
  const reports: Report[] = [];
  const attempt = (name: string, by: string, source: string, op: Named) => {
    if (source === MISSING) return;
    const world = deal.world.fork();
    const code = world.send(by, op);
    const warning = [...world.view.warnings.keys()].find((id) => !view.warnings.has(id));
    world.settle();
    reports.push({ name, by, source, code, warning, world });
  };
  attempt("a recall of the material", "Supplier", material, ops.recall("lot", material));
  if (!deal.world.view.isStandardWithdrawn)
    attempt("a laboratory's failure", "Lab", material, ops.certify("lot", material, "FAIL"));
  if (scenario.isCertified)
    attempt("a block of the material", "Cert", material, {
      kind: "lot.block",
      lot: material,
      reason: DOCUMENT,
    });
  attempt(
    "a recall of the product",
    scenario.product === "part" ? "Maker" : "Designer",
    product,
    ops.recall("version", product),
  );
  attempt("a recall of the output", "Maker", output.id, ops.recall(output.kind, output.id));
  if (view.goods.get(output.id)?.defects.includes("a failed batch") === false)
    attempt("a failure of the batch", "Maker", output.id, ops.inspectBatch(output.id, "FAIL"));
  reportsByView.set(view, reports);
  return reports;
}
