/** What a company can see: its stock, passports, warnings, money and budgets. The oracles read no other records. */
import { DAY, toId } from "@touchmark/core";
import { budgetUsage, levelAt, stateUsage, viewOf } from "@touchmark/engine";
import { importUsage } from "@touchmark/engine/testing";
import * as records from "../../src/index.ts";
import type { State } from "./state.ts";
import { bytesOf, type Plain, sum, toPlain } from "./values.ts";

/** A lot or a unit. */
export interface Goods {
  readonly id: string;
  readonly kind: "lot" | "unit";
  readonly owner: string | undefined;
  readonly custodian: string | undefined;
  /** The part or design, or the class of a raw material. */
  readonly material: string;
  /** Zero once the goods are used up or destroyed. */
  readonly quantity: number;
  readonly reserved: number;
  readonly status: string;
  readonly batch: string | undefined;
  /** The batch number of a lot. */
  readonly number?: string | undefined;
  readonly assembly: string | undefined;
  readonly pieces: readonly number[];
  readonly partChanges?: number;
  readonly offeredTo?: string | undefined;
  /** Whether a unit's passport shows a passed inspection. */
  readonly hasPassed?: boolean;
  /** Whether a unit or one of its parts needs an inspection or has no life left. */
  readonly isUnserviceable?: boolean;
  readonly bestBefore?: bigint | undefined;
  /** The label of a unit that is no longer new, such as "repaired". */
  readonly condition?: string | undefined;
  /** The ids of its programme and passed certificates, and of its batch if that has passed an inspection. */
  readonly claims: readonly string[];
  /** What its passport shows against it, apart from warnings. */
  readonly defects: readonly string[];
}

/** A design's version, a machine or a unit. */
export interface Asset {
  readonly id: string;
  readonly kind: "version" | "machine" | "unit";
  readonly owner: string | undefined;
  readonly assembly?: string | undefined;
}

export interface Warning {
  readonly id: string;
  readonly cause: string;
  readonly author: string;
}

function namesOfTrue(flags: Readonly<Record<string, unknown>>): string[] {
  return Object.keys(flags).filter((name) => flags[name]);
}

export class View {
  readonly state: State;
  readonly now: bigint;
  private cachedGoods: ReadonlyMap<string, Goods> | undefined;
  private cachedAssets: ReadonlyMap<string, Asset> | undefined;
  private cachedWarnings: ReadonlyMap<string, Warning> | undefined;
  private cachedMarks:
    | ReadonlyMap<string, readonly (readonly [unknown, Plain<records.RecallMark>])[]>
    | undefined;

  constructor(state: State, now: bigint) {
    this.state = state;
    this.now = now;
  }

  get goods(): ReadonlyMap<string, Goods> {
    this.cachedGoods ??= new Map([...this.lots(), ...this.units()].map((it) => [it.id, it]));
    return this.cachedGoods;
  }

  /** The goods that still exist, of one owner or of all. */
  stock(owner?: string): Goods[] {
    return [...this.goods.values()].filter((it) => it.quantity > 0 && (owner ?? it.owner) === it.owner);
  }

  /** The unit and its parts, at any depth. */
  withParts(unit: string): Goods[] {
    const all = [...this.goods.values()];
    return all.flatMap((it) => (it.id === unit ? it : it.assembly === unit ? this.withParts(it.id) : []));
  }

  get assets(): ReadonlyMap<string, Asset> {
    if (this.cachedAssets !== undefined) return this.cachedAssets;
    const { state } = this;
    const assets: Asset[] = [
      ...state
        .all(records.designs)
        .filter(([, it]) => state.find(records.designVersions, it.head)?.part === undefined)
        .map(([, { head, owner }]) => ({ id: head, kind: "version", owner }) as const),
      ...state.all(records.machines).map(([id, { owner }]) => ({ id, kind: "machine", owner }) as const),
      ...this.stock().flatMap(({ id, kind, owner, assembly }) =>
        kind === "unit" ? { id, kind, owner, assembly } : [],
      ),
    ];
    this.cachedAssets = new Map(assets.map((it) => [it.id, it]));
    return this.cachedAssets;
  }

  /** The companies that have appointed the assessor and have not dismissed it. */
  clientsOf(assessor: string): (string | undefined)[] {
    return this.state
      .all(records.assessors)
      .flatMap(([key, it]) => (key.assessor === assessor && it.dismissedAt === undefined ? key.company : []));
  }

  private lots(): Goods[] {
    const batches = new Map(this.state.all(records.batches));
    return this.state.all(records.lots).map(([id, it]) => {
      const batch = batches.get(it.batch ?? "");
      const pass = batch?.verdict === "PASS" ? it.batch : undefined;
      return {
        id,
        kind: "lot",
        owner: it.owner,
        custodian: it.owner,
        material: it.version ?? it.class,
        quantity: it.status === "WITHDRAWN" ? 0 : it.left,
        reserved: it.reserved,
        status: it.status,
        batch: it.batch,
        number: batch?.number,
        bestBefore: it.bestBefore,
        assembly: undefined,
        pieces: (it.positions ?? []).flatMap(({ first, last }) =>
          Array.from({ length: last - first + 1 }, (_, index) => first + index),
        ),
        claims: [it.programme, pass, ...it.certificates].filter((claim) => claim !== undefined),
        defects: namesOfTrue({
          "a failed batch": batch?.verdict === "FAIL",
          "a reversed batch": batch?.isReversed,
          "a deviation": batch?.hasDeviation,
        }),
      };
    });
  }

  private units(): Goods[] {
    const units = new Map(this.state.all(records.units));
    const outermost = (it: Plain<records.Unit>): Plain<records.Unit> => {
      const parent = units.get(it.parent ?? "");
      return parent === undefined ? it : outermost(parent);
    };
    return [...units].map(([id, it]) => ({
      id,
      kind: "unit",
      owner: outermost(it).owner,
      custodian: outermost(it).custodian,
      material: it.version,
      quantity: it.status === "RETIRED" || it.status === "SCRAPPED" ? 0 : 1,
      reserved: 0,
      status: it.isInTransit ? "IN_TRANSIT" : it.status,
      batch: it.batch,
      assembly: it.parent,
      pieces: [],
      partChanges: it.partChanges ?? 0,
      offeredTo: it.offer?.to,
      hasPassed: it.quality === "PASS",
      isUnserviceable: it.isUnserviceable === true,
      condition: this.state.find(records.unitConditions, id)?.label,
      claims: this.state.find(records.unitCertificates, id) ?? [],
      defects: namesOfTrue({
        "a failed inspection": it.quality === "FAIL",
        "a deviation": it.hasDeviation,
        "a flag": it.flag !== "none",
        "a broken seal": it.compromisedSeal ?? it.unsealedSlots[0],
        "a suspended seal": this.state
          .find(records.sealSlots, id)
          ?.some(({ seal }) => this.state.find(records.seals, seal)?.status === "SUSPENDED"),
      }),
    }));
  }

  /** The open recalls, failures, breaches and blocks. */
  get warnings(): ReadonlyMap<string, Warning> {
    if (this.cachedWarnings !== undefined) return this.cachedWarnings;
    const sources = new Map(this.state.all(records.qualitySources));
    const open = this.state.all(records.recalls).filter(([, it]) => it.status === "OPEN");
    this.cachedWarnings = new Map(
      open.map(([id, { cause, issuer }]) => [
        id,
        { id, cause, author: sources.get(id)?.originator ?? issuer },
      ]),
    );
    return this.cachedWarnings;
  }

  /** The warnings in the passport of a lot or unit. */
  warningsOn(id: string): (Warning & { readonly isInPart: boolean; readonly isResolved: boolean })[] {
    this.cachedMarks ??= Map.groupBy(this.state.all(records.recallMarks), ([{ subject }]) =>
      subject.kind === "product" ? "" : subject.id,
    );
    const goods = this.goods.get(id);
    const subjects = goods?.kind === "unit" ? [id, goods.material] : [id];
    return subjects
      .flatMap((it) => this.cachedMarks?.get(it) ?? [])
      .flatMap(([, { recall, isInPart, decision }]) => {
        const warning = this.warnings.get(recall);
        return warning === undefined
          ? []
          : { ...warning, isInPart, isResolved: records.isResolved(decision) };
      });
  }

  /** The number with which a user acknowledges the warnings of these goods. */
  acknowledgement(...ids: readonly string[]): number {
    const subjects = ids.flatMap((id) =>
      this.goods.get(id)?.kind === "unit" ? [id, this.goods.get(id)?.material] : id,
    );
    const counts = this.state
      .all(records.recallCounts)
      .filter(([it]) => it.kind !== "product" && subjects.includes(it.id));
    return sum(counts, ([, it]) => it.added);
  }

  /** What a scan of each piece shows: whether its label is void, and the lot whose warnings it lists. */
  labels({ batch = "", pieces }: Goods): { readonly lot: string; readonly isVoid: boolean }[] {
    const runs = this.state.all(records.pieceLabels).flatMap(([key, it]) => (key.batch === batch ? it : []));
    return pieces.map((piece) => runs.findLast((it) => it.first <= piece) ?? { lot: batch, isVoid: false });
  }

  /** The lots that the passports of a job's products name as their materials. */
  materialsOf(job: string): readonly string[] {
    return this.state.find(records.publicJobs, job)?.lots ?? [];
  }

  hasUnexpiredCertificate(lot: string, at: bigint): boolean {
    const issued = (this.goods.get(lot)?.claims ?? []).flatMap(
      (id) => this.state.find(records.certificates, id) ?? [],
    );
    return issued.some((it) => it.until === undefined || it.until > at);
  }

  /** Includes money on hold. */
  cash(company: string, code = "EUR"): number {
    return sum(this.state.all(records.balances), ([{ account, currency }, it]) =>
      account === company && currency === code ? it.free + it.held : 0,
    );
  }

  held(company: string, code = "EUR"): number {
    return sum(this.state.all(records.balances), ([{ account, currency }, it]) =>
      account === company && currency === code ? it.held : 0,
    );
  }

  debts(company: string) {
    return this.state
      .all(records.invoices)
      .flatMap(([id, { debtor, unpaid }]) => (debtor === company && unpaid > 0 ? { id, unpaid } : []));
  }

  /** The face value less all payments, so that late interest cannot hide another loss. */
  receivables(company: string) {
    return this.state.all(records.receivables).flatMap(([id, it]) => {
      const unpaid = Math.min(it.unpaid, it.amount - it.paid);
      return it.holder === company && unpaid > 0 ? { id, unpaid } : [];
    });
  }

  get shipments() {
    return this.state
      .all(records.shipments)
      .map(([id, it]) => ({ ...it, id, isOpen: it.endedAt === undefined }));
  }

  /** The price of a shipment, or the credit of a return. */
  priceOf(shipment: string) {
    return this.state.find(records.shipmentPrices, shipment);
  }

  /** What the receipt charged for these goods. Undefined if it charged nothing at all. */
  costOf(shipment: string, item: number, quantity: number): number | undefined {
    const lines = this.state.find(records.receiptCharges, shipment)?.lines ?? [];
    if (!lines.some((it) => it.quantity > 0 && it.price?.amount)) return undefined;
    const price = lines[item]?.price;
    return price === undefined ? 0 : Math.floor((price.amount * quantity) / price.per);
  }

  order(id: string) {
    return this.state.find(records.orders, id);
  }

  /** What a node tells the parties to an order. Undefined once the order has ended. */
  nextSteps(order: string) {
    const [state, id] = [viewOf(this.state), toId("ordr", bytesOf(order))];
    const record = state.get(records.orders, id);
    return record && toPlain(records.nextSteps(state, id, record, "full"));
  }

  rfq(id: string | undefined) {
    return this.state.find(records.rfqs, id);
  }

  bidOf(company: string, rfq: string): string | undefined {
    return this.state.all(records.bids).find(([, it]) => it.bidder === company && it.rfq === rfq)?.[0];
  }

  purchase(id: string) {
    return this.state.find(records.purchaseOrders, id);
  }

  /** Nobody can then issue a certificate, not even a failure. */
  get isStandardWithdrawn(): boolean {
    return this.state.all(records.standards).some(([, it]) => it.status === "WITHDRAWN");
  }

  isSuspended(company: string): boolean {
    return this.state.find(records.participants, company)?.status === "SUSPENDED";
  }

  /** The bytes of daily budget that the company has been charged since an earlier view. */
  chargedSince(earlier: View, company: string): number {
    const budgets = ({ state }: View) =>
      state.all(budgetUsage).filter(([id]) => id.payer?.account === company && id.key === undefined);
    const previous = new Map(
      budgets(earlier).map(([id, it]) => [JSON.stringify(id), it as Parameters<typeof levelAt>[0]]),
    );
    return sum(budgets(this), ([id, { level, rate, at }]) =>
      Number(((level - levelAt(previous.get(JSON.stringify(id)), rate, at)) * BigInt(rate)) / DAY),
    );
  }

  hasImportedSince(earlier: View): boolean {
    const previous = earlier.state.all(importUsage);
    return this.state.all(importUsage).some((it) => !previous.includes(it));
  }

  storedBytes(company: string): number {
    return sum(this.state.all(stateUsage), ([{ account }, bytes]) => (account === company ? bytes : 0));
  }
}
