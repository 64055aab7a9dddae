import { must } from "@touchmark/core";
import type { Op } from "../../../../src/modules/all.ts";
import { unitePositions } from "../../../../src/modules/lot-lifecycle/positions.ts";
import type { Positions } from "../../../../src/records/materials.ts";
import { show } from "../encoding.ts";
import { type Model, type ModelLot, type OracleContext, SAFE_MAX } from "../model.ts";
import { dividePieces, joinPieces } from "../series/pieces.ts";
import { mixedBps } from "../shares.ts";
import { checkNotClosed, type Effect, type OpOf } from "./payments.ts";
import { checkCapacity } from "./programmes.ts";

const LIST_MAX = 16;

interface LotView {
  readonly id: string;
  readonly lot: ModelLot;
}

function readLot(ctx: OracleContext, id: string): LotView | undefined {
  const lot = ctx.model.lots.get(id);
  ctx.check(lot !== undefined, "NOT_FOUND");
  return lot && { id, lot };
}

export function readOwnLot(ctx: OracleContext, id: string): LotView | undefined {
  const view = readLot(ctx, id);
  ctx.check(view === undefined || view.lot.owner === ctx.acting, "NOT_YOURS");
  return view;
}

export function readOpenLot(ctx: OracleContext, id: string): LotView | undefined {
  const view = readOwnLot(ctx, id);
  ctx.check(view === undefined || view.lot.status === "OPEN", "WRONG_STATUS");
  return view;
}

export function lotOf(model: Model, id: string): ModelLot {
  return must(model.lots.get(id), `lot ${id} in the model`);
}

/** BA-7: a block outlasts a quarantine or a shipment. */
export function setStatus(model: Model, id: string, status: ModelLot["status"]): void {
  const lot = lotOf(model, id);
  model.lots.set(id, { ...lot, status: status === "OPEN" && lot.isBlocked ? "BLOCKED" : status });
}

/** BA-6: applies to a lot that has changed owner. */
export function quarantineIfFailed(model: Model, id: string): void {
  if (hasFailed(model, id)) setStatus(model, id, "QUARANTINED");
}

/** QU-4: the model has no marks, so it cannot tell which lots of a batch a decision covers. */
export function awaitsDecision(model: Model, id: string): boolean {
  return hasFailed(model, id) && !model.series.batches.get(lotOf(model, id).batch ?? "")?.hasDecision;
}

export function hasFailed(model: Model, id: string): boolean {
  return model.series.batches.get(lotOf(model, id).batch ?? "")?.verdict === "FAIL";
}

/** B-1: a lot with nothing left becomes EXHAUSTED. Returns the removed pieces. */
export function removeFromLot(
  ctx: OracleContext,
  id: string,
  total: "consumed" | "moved" | "lost" | "reversed",
  quantity: bigint,
  named?: Positions,
): Positions | undefined {
  const lot = lotOf(ctx.model, id);
  const { taken, rest } = dividePieces(ctx, lot.positions, quantity, named);
  const left = lot.left - quantity;
  const status = left === 0n ? "EXHAUSTED" : lot.status;
  ctx.model.lots.set(id, { ...lot, left, [total]: (lot[total] ?? 0n) + quantity, positions: rest, status });
  return taken;
}

export function splitOff(ctx: OracleContext, id: string, quantity: bigint, named?: Positions): string {
  const lot = lotOf(ctx.model, id);
  const positions = removeFromLot(ctx, id, "moved", quantity, named);
  const part = addLot(ctx, quantity, { ...provenanceOf(lot), owner: lot.owner, parents: [id], positions });
  setStatus(ctx.model, part, lot.status);
  ctx.emit("lot.split", { lot: id, owner: lot.owner, part, quantity, positions });
  return part;
}

type Provenance = Omit<
  ModelLot,
  | "registered"
  | "left"
  | "reserved"
  | "consumed"
  | "moved"
  | "lost"
  | "registeredAt"
  | "transferred"
  | "isBlocked"
  | "status"
>;

export function addLot(
  ctx: OracleContext,
  quantity: bigint,
  provenance: Provenance,
  id = ctx.newId("lot"),
): string {
  const isMaker = ctx.model.lots.get(provenance.batch ?? "")?.owner === provenance.owner;
  ctx.model.lots.set(id, {
    ...provenance,
    registered: quantity,
    left: quantity,
    reserved: 0n,
    consumed: 0n,
    moved: 0n,
    lost: 0n,
    registeredAt: ctx.now,
    transferred: isMaker && provenance.parents.some((it) => lotOf(ctx.model, it).transferred),
    isBlocked: false,
    status: "OPEN",
  });
  return id;
}

export function provenanceOf(lot: ModelLot): Omit<Provenance, "owner" | "parents"> {
  const { producers, suppliers, unit, programme, certificates, producedAt, bestBefore, digest } = lot;
  return {
    producers,
    suppliers,
    class: lot.class,
    unit,
    programme,
    certificates,
    producedAt,
    bestBefore,
    digest,
    recycledBps: lot.recycledBps,
    version: lot.version,
    batch: lot.batch,
  };
}

function register(ctx: OracleContext, op: OpOf<"lot.register">): Effect {
  const { acting: owner = "", now } = ctx;
  const { unit, producedAt, bestBefore } = op;
  const quantity = BigInt(op.quantity);
  const programme = op.programme === undefined ? undefined : show(op.programme);
  checkNotClosed(ctx);
  ctx.check(quantity > 0n, "QUANTITY_ZERO");
  ctx.check(producedAt <= now, "DEADLINE_OUT_OF_BOUNDS");
  ctx.check(bestBefore === undefined || producedAt < bestBefore, "DEADLINE_OUT_OF_BOUNDS");
  const useCapacity = programme === undefined ? undefined : checkCapacity(ctx, programme, op, quantity);
  return () => {
    useCapacity?.();
    const fields = { class: op.class, unit, programme, producedAt, bestBefore, digest: show(op.digest) };
    const provenance = {
      ...fields,
      owner,
      producers: [owner],
      suppliers: ctx.model.namingConsents.get(owner) ? [owner] : [],
      parents: [],
      certificates: [],
    };
    const lot = addLot(ctx, quantity, provenance);
    ctx.emit("lot.registered", { lot, owner, quantity, ...fields });
  };
}

function split(ctx: OracleContext, op: OpOf<"lot.split">): Effect {
  const view = readOwnLot(ctx, show(op.lot));
  const parts = op.quantities.map(BigInt);
  const sum = parts.reduce((total, it) => total + it, 0n);
  checkNotClosed(ctx);
  ctx.check(!parts.includes(0n), "QUANTITY_ZERO");
  ctx.check(sum <= SAFE_MAX, "OVERFLOW");
  if (view === undefined) return undefined;
  const { id, lot } = view;
  ctx.check(sum <= lot.left - lot.reserved, "QUANTITY_EXCEEDED");
  ctx.check(["OPEN", "QUARANTINED"].includes(lot.status) && !lot.isBlocked, "WRONG_STATUS");
  dividePieces(ctx, lot.positions, parts[0] ?? 0n, op.positions);
  return () => {
    for (const [at, quantity] of parts.entries())
      splitOff(ctx, id, quantity, at === 0 ? op.positions : undefined);
  };
}

function union(lists: readonly (readonly string[])[]): readonly string[] {
  return [...new Set(lists.flat())].sort();
}

function earliest(times: readonly bigint[]): bigint | undefined {
  return times.reduce<bigint | undefined>((a, b) => (a === undefined || b < a ? b : a), undefined);
}

function merge(ctx: OracleContext, op: OpOf<"lot.merge">): Effect {
  const { acting: owner = "" } = ctx;
  const ids = op.lots.map(show);
  checkNotClosed(ctx);
  ctx.check(new Set(ids).size === ids.length, "DUPLICATE");
  const view = ids.map((id) => readOpenLot(ctx, id)).filter((it) => it !== undefined);
  const lots = view.map((it) => it.lot);
  const [first, ...others] = lots;
  if (first === undefined || lots.length < ids.length) return undefined;
  const sum = lots.reduce((total, it) => total + it.left, 0n);
  const kind = (it: ModelLot) => `${it.programme} ${it.unit} ${it.class} ${it.batch}`;
  const producers = union([[owner], ...lots.map((it) => it.producers)]);
  const common = first.certificates.filter((id) => others.every((it) => it.certificates.includes(id)));
  ctx.check(
    others.every((it) => kind(it) === kind(first)),
    "LOTS_MISMATCH",
  );
  ctx.check(
    lots.every((it) => it.reserved === 0n),
    "LOT_RESERVED",
  );
  ctx.check(producers.length <= LIST_MAX, "LIST_FULL");
  ctx.check(sum <= SAFE_MAX, "OVERFLOW");
  return () => {
    for (const { id, lot } of view) removeFromLot(ctx, id, "moved", lot.left);
    const lot = addLot(ctx, sum, {
      ...provenanceOf(first),
      owner,
      producers,
      suppliers: union(lots.map((it) => it.suppliers)).filter((id) =>
        lots.every((it) => it.suppliers.includes(id)),
      ),
      certificates: union([common]),
      parents: ids,
      positions: first.positions && joinPieces(lots.flatMap((it) => it.positions ?? [])),
      recycledBps: mixedBps(lots.map((it) => [it.left, it.recycledBps])),
      producedAt: earliest(lots.map((it) => it.producedAt)) ?? 0n,
      bestBefore: earliest(lots.flatMap((it) => (it.bestBefore === undefined ? [] : [it.bestBefore]))),
      digest: show(op.digest),
    });
    ctx.emit("lot.merged", { lot, owner, quantity: sum, digest: op.digest });
    for (const it of view) ctx.emit("lot.movedInto", { lot: it.id, into: lot, quantity: it.lot.left });
  };
}

export function writeOff(
  ctx: OracleContext,
  id: string,
  quantity: bigint,
  named?: Positions,
  reason?: string,
): void {
  const { owner, status, certificates } = lotOf(ctx.model, id);
  const positions = removeFromLot(ctx, id, "lost", quantity, named);
  const earlier = ctx.model.series.writeOffs.get(`${owner} ${id}`);
  ctx.model.series.writeOffs.set(`${owner} ${id}`, {
    quantity: (earlier?.quantity ?? 0n) + quantity,
    positions: positions && unitePositions(earlier?.positions ?? [], positions),
    certificates: earlier?.certificates ?? certificates,
    wasQuarantined: status === "QUARANTINED" || earlier?.wasQuarantined === true,
  });
  ctx.emit("lot.lost", { lot: id, owner, quantity, positions, reason });
}

function lose(ctx: OracleContext, op: OpOf<"lot.lose">): Effect {
  const quantity = BigInt(op.quantity);
  const view = readOwnLot(ctx, show(op.lot));
  ctx.check(quantity > 0n, "QUANTITY_ZERO");
  if (view === undefined) return undefined;
  const { id, lot } = view;
  ctx.check(["OPEN", "BLOCKED", "QUARANTINED"].includes(lot.status), "WRONG_STATUS");
  const { taken: positions } = dividePieces(ctx, lot.positions, quantity, op.positions);
  ctx.check(quantity <= lot.left - lot.reserved, "QUANTITY_EXCEEDED");
  return () => {
    writeOff(ctx, id, quantity, positions, op.reason);
  };
}

function withdraw(ctx: OracleContext, op: OpOf<"lot.withdraw">): Effect {
  const { model } = ctx;
  const view = readOpenLot(ctx, show(op.lot));
  if (view === undefined) return undefined;
  const { id, lot } = view;
  const isOriginal = lot.parents.length === 0 && !lot.transferred;
  ctx.check(lot.reserved === 0n, "LOT_RESERVED");
  ctx.check(isOriginal && lot.batch === undefined && lot.left === lot.registered, "LOT_ALREADY_USED");
  ctx.check(ctx.now - lot.registeredAt <= ctx.parameter("lotWithdrawal"), "DEADLINE_PASSED");
  return () => {
    model.lots.set(id, { ...lot, status: "WITHDRAWN" });
    const programme = lot.programme === undefined ? undefined : model.programmes.get(lot.programme);
    if (lot.programme !== undefined && programme !== undefined)
      model.programmes.set(lot.programme, { ...programme, used: programme.used - lot.registered });
    ctx.emit("lot.withdrawn", { lot: id, programme: lot.programme, quantity: lot.registered });
  };
}

function block(ctx: OracleContext, op: OpOf<"lot.block" | "lot.unblock">, bodies: StandardsBodies): Effect {
  const { model, acting: by = "" } = ctx;
  const view = readLot(ctx, show(op.lot));
  if (view === undefined) return undefined;
  const { id, lot } = view;
  const programme = model.programmes.get(lot.programme ?? "");
  const isCertifier = programme?.certifier === by;
  const isBody = programme !== undefined && bodies.get(programme.standard) === by;
  const isBlock = op.kind === "lot.block";
  ctx.check(isCertifier || (isBody && !isBlock), "NOT_YOURS");
  const isAllowed = lot.isBlocked !== isBlock && lot.status !== "WITHDRAWN";
  ctx.check(isAllowed, "WRONG_STATUS");
  return () => {
    const keepsStatus = ["EXHAUSTED", "QUARANTINED", "IN_TRANSIT"].includes(lot.status);
    const status = isBlock ? "BLOCKED" : "OPEN";
    model.lots.set(id, { ...lot, isBlocked: isBlock, status: keepsStatus ? lot.status : status });
    if (op.kind === "lot.block") ctx.emit("lot.blocked", { lot: id, by, reason: op.reason });
    else ctx.emit("lot.unblocked", { lot: id, by });
  };
}

/**
 * a lot holds up to 16 passed certificates. Revoked ones are dropped when the list is
 * full.
 */
function certify(ctx: OracleContext, op: OpOf<"certificate.issue">): Effect {
  const { model } = ctx;
  const id = show(op.subject.id);
  const lot = op.subject.kind === "lot" ? model.lots.get(id) : undefined;
  ctx.check(op.until === undefined || op.until > ctx.now, "DEADLINE_PASSED");
  if (op.subject.kind !== "lot") return () => undefined;
  ctx.check(lot !== undefined, "NOT_FOUND");
  if (lot === undefined) return undefined;
  ctx.check(lot.status !== "WITHDRAWN", "WRONG_STATUS");
  if (op.verdict === "FAIL") return () => void [ctx.newId("cert"), ctx.newId("rcll")];
  const list = lot.certificates;
  const retained = list.length < LIST_MAX ? list : list.filter((it) => !model.revokedCertificates.has(it));
  ctx.check(retained.length < LIST_MAX, "LIST_FULL");
  return () => {
    const ids = [...retained, ctx.newId("cert")];
    model.lots.set(id, {
      ...lot,
      certificates: ids,
    });
  };
}

/** Maps each standard to its standards body. */
export type StandardsBodies = ReadonlyMap<string, string>;

export function lotEffect(ctx: OracleContext, op: Op, bodies: StandardsBodies): Effect | "other" {
  switch (op.kind) {
    case "lot.register":
      return register(ctx, op);
    case "passport.consent":
      return () => void ctx.model.namingConsents.set(ctx.acting ?? "", op.isGiven);
    case "lot.split":
      return split(ctx, op);
    case "lot.merge":
      return merge(ctx, op);
    case "lot.lose":
      return lose(ctx, op);
    case "lot.withdraw":
      return withdraw(ctx, op);
    case "lot.block":
    case "lot.unblock":
      return block(ctx, op, bodies);
    case "certificate.issue":
      return certify(ctx, op);
    case "certificate.revoke":
      return () => void ctx.model.revokedCertificates.add(show(op.certificate));
    default:
      return "other";
  }
}
