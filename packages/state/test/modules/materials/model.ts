/**
 * A reference model of lots, capacity and payments for them. It uses plain maps and bigint, has no timers and
 * shares no code with the modules. It decides only whether each action is allowed. Entities are keyed by name.
 */
const DAY = 86_400_000_000_000n;
const QUANTITY_MAX = 2n ** 53n - 1n;

export interface ModelLot {
  owner: string;
  kind: string;
  programme: string | undefined;
  parents: number;
  registered: bigint;
  left: bigint;
  reserved: bigint;
  consumed: bigint;
  moved: bigint;
  lost: bigint;
  passed: Set<string>;
  failed: Set<string>;
  makers: Set<string>;
  at: bigint;
  sold: boolean;
  blocked: boolean;
  withdrawn: boolean;
  offer: { to: string; price: bigint; until: bigint } | undefined;
}

interface ModelProgramme {
  producer: string;
  kind: string;
  capacity: bigint;
  used: bigint;
  from: bigint;
  to: bigint;
  stopped: boolean;
}

export type Action =
  | { do: "register"; by: string; programme: string | undefined; kind: string; n: bigint; name: string }
  | { do: "split"; by: string; lot: string; parts: readonly bigint[]; names: readonly string[] }
  | { do: "merge"; by: string; lots: readonly string[]; name: string }
  | { do: "offer"; by: string; lot: string; to: string; price: bigint; until: bigint }
  | { do: "accept"; by: string; lot: string; n: bigint; price: bigint }
  | { do: "rescind" | "withdraw" | "block" | "unblock"; by: string; lot: string }
  | { do: "lose" | "reserve" | "release" | "consume"; by: string; lot: string; n: bigint }
  | { do: "certify"; by: string; lot: string; passes: boolean; name: string }
  | { do: "amend"; by: string; programme: string; n: bigint }
  | { do: "stop" | "start"; by: string; programme: string };

export class MaterialsModel {
  readonly lots = new Map<string, ModelLot>();
  readonly programmes = new Map<string, ModelProgramme>();
  readonly money = new Map<string, bigint>();

  private lot(name: string, now: bigint): ModelLot | undefined {
    const lot = this.lots.get(name);
    if (lot?.offer !== undefined && lot.offer.until < now) lot.offer = undefined;
    return lot;
  }

  /** Not exhausted, withdrawn, blocked or offered. */
  private isOpen(lot: ModelLot): boolean {
    return lot.left > 0n && !lot.withdrawn && !lot.blocked && lot.offer === undefined;
  }

  /** Applies the action if it is allowed, and returns whether it was. */
  apply(action: Action, now: bigint): boolean {
    switch (action.do) {
      case "register":
        return this.register(action, now);
      case "merge":
        return this.merge(action, now);
      case "amend":
      case "stop":
      case "start":
        return this.changeProgramme(action, now);
      default: {
        const lot = this.lot(action.lot, now);
        return lot !== undefined && this.applyToLot(action, lot, now);
      }
    }
  }

  private register(action: Extract<Action, { do: "register" }>, now: bigint): boolean {
    if (action.by === "Mia" || action.n === 0n || action.n > QUANTITY_MAX) return false;
    if (action.programme !== undefined) {
      const programme = this.programmes.get(action.programme);
      if (programme === undefined || programme.producer !== action.by || programme.kind !== action.kind)
        return false;
      if (programme.stopped || now < programme.from || now > programme.to) return false;
      if (programme.used + action.n > programme.capacity) return false;
      programme.used += action.n;
    }
    this.add(action.name, action.n, {
      owner: action.by,
      kind: action.kind,
      programme: action.programme,
      at: now,
    });
    return true;
  }

  private add(
    name: string,
    n: bigint,
    attributes: Pick<ModelLot, "owner" | "kind" | "programme" | "at">,
    parents: readonly ModelLot[] = [],
  ): void {
    const [first, ...others] = parents;
    this.lots.set(name, {
      ...attributes,
      parents: parents.length,
      registered: n,
      left: n,
      reserved: 0n,
      consumed: 0n,
      moved: 0n,
      lost: 0n,
      passed: new Set([...(first?.passed ?? [])].filter((id) => others.every((lot) => lot.passed.has(id)))),
      failed: new Set(parents.flatMap((lot) => [...lot.failed])),
      makers: new Set(first === undefined ? [attributes.owner] : parents.flatMap((lot) => [...lot.makers])),
      sold: false,
      blocked: false,
      withdrawn: false,
      offer: undefined,
    });
  }

  private merge(action: Extract<Action, { do: "merge" }>, now: bigint): boolean {
    const lots = action.lots.map((name) => this.lot(name, now));
    const [first] = lots;
    if (first === undefined || new Set(action.lots).size < action.lots.length) return false;
    const found = lots.flatMap((lot) => (lot === undefined ? [] : [lot]));
    const areAlike = found.every((lot) => lot.kind === first.kind && lot.programme === first.programme);
    const areFree = found.every((lot) => lot.owner === action.by && this.isOpen(lot) && lot.reserved === 0n);
    const sum = found.reduce((total, lot) => total + lot.left, 0n);
    if (found.length < lots.length || !areAlike || !areFree || sum > QUANTITY_MAX) return false;
    if (new Set(found.flatMap((lot) => [...lot.failed])).size > 16) return false;
    for (const lot of found) {
      lot.moved += lot.left;
      lot.left = 0n;
    }
    this.add(
      action.name,
      sum,
      { owner: action.by, kind: first.kind, programme: first.programme, at: now },
      found,
    );
    this.lots.get(action.name)?.makers.add(action.by);
    return true;
  }

  private changeProgramme(action: Extract<Action, { do: "amend" | "stop" | "start" }>, now: bigint): boolean {
    const programme = this.programmes.get(action.programme);
    if (programme === undefined || action.by !== "Cert" || now > programme.to) return false;
    if (action.do === "amend") {
      // An increase needs an audit, which this walk never records.
      if (action.n < programme.used || action.n > programme.capacity) return false;
      programme.capacity = action.n;
      return true;
    }
    if (programme.stopped === (action.do === "stop")) return false;
    programme.stopped = action.do === "stop";
    return true;
  }

  private applyToLot(action: Extract<Action, { lot: string }>, lot: ModelLot, now: bigint): boolean {
    const isOwner = action.by === lot.owner;
    switch (action.do) {
      case "split": {
        const sum = action.parts.reduce((total, n) => total + n, 0n);
        if (!isOwner || !this.isOpen(lot) || action.parts.includes(0n) || sum > lot.left - lot.reserved)
          return false;
        lot.left -= sum;
        lot.moved += sum;
        for (const [i, n] of action.parts.entries())
          this.add(action.names[i] ?? "", n, { ...lot, at: now }, [lot]);
        return true;
      }
      case "offer":
        if (
          !isOwner ||
          !this.isOpen(lot) ||
          lot.reserved > 0n ||
          action.to === action.by ||
          action.until <= now
        )
          return false;
        lot.offer = { to: action.to, price: action.price, until: action.until };
        return true;
      case "accept":
        return this.accept(action, lot);
      case "rescind":
        if (lot.offer === undefined || !(isOwner || action.by === lot.offer.to)) return false;
        lot.offer = undefined;
        return true;
      case "withdraw":
        return isOwner && this.withdraw(lot, now);
      case "certify":
        return this.certify(action, lot);
      case "block":
      case "unblock":
        return this.block(action, lot);
      default:
        return this.changeQuantity(action, lot);
    }
  }

  private accept(action: Extract<Action, { do: "accept" }>, lot: ModelLot): boolean {
    const { offer, owner } = lot;
    if (
      offer === undefined ||
      offer.to !== action.by ||
      action.n !== lot.left ||
      action.price !== offer.price
    )
      return false;
    const balance = this.money.get(action.by) ?? 0n;
    if (balance < action.price) return false;
    this.money.set(action.by, balance - action.price);
    this.money.set(owner, (this.money.get(owner) ?? 0n) + action.price);
    lot.owner = action.by;
    lot.sold = true;
    lot.offer = undefined;
    return true;
  }

  private withdraw(lot: ModelLot, now: bigint): boolean {
    const isWhole = lot.left === lot.registered && lot.reserved === 0n && lot.failed.size === 0;
    if (!this.isOpen(lot) || !isWhole || lot.parents > 0 || lot.sold || now > lot.at + DAY) return false;
    lot.withdrawn = true;
    const programme = this.programmes.get(lot.programme ?? "");
    if (programme !== undefined) programme.used -= lot.registered;
    return true;
  }

  private certify(action: Extract<Action, { do: "certify" }>, lot: ModelLot): boolean {
    const list = action.passes ? lot.passed : lot.failed;
    const isAccredited = action.by === "Otto" || action.by === "Cert";
    if (!isAccredited || lot.withdrawn || list.size >= 16) return false;
    list.add(action.name);
    return true;
  }

  private block(
    action: Extract<Action, { do: "block" | "unblock" | "rescind" | "withdraw" }>,
    lot: ModelLot,
  ): boolean {
    if (action.by !== "Cert" || lot.programme === undefined || lot.withdrawn) return false;
    if (lot.blocked === (action.do === "block")) return false;
    lot.blocked = action.do === "block";
    lot.offer = undefined;
    return true;
  }

  private changeQuantity(
    action: Extract<Action, { do: "lose" | "reserve" | "release" | "consume" }>,
    lot: ModelLot,
  ): boolean {
    const isOwnedAndUsable =
      action.by === lot.owner && lot.left > 0n && !lot.withdrawn && lot.offer === undefined;
    if (action.do === "release") {
      if (action.n > lot.reserved) return false;
      lot.reserved -= action.n;
      return true;
    }
    if (action.n === 0n) return false;
    if (action.do === "lose") {
      if (!isOwnedAndUsable || action.n > lot.left - lot.reserved) return false;
      lot.left -= action.n;
      lot.lost += action.n;
      return true;
    }
    if (lot.blocked) return false;
    if (action.do === "reserve") {
      if (!isOwnedAndUsable || action.n > lot.left - lot.reserved) return false;
      lot.reserved += action.n;
      return true;
    }
    if (action.n > lot.reserved) return false;
    lot.reserved -= action.n;
    lot.left -= action.n;
    lot.consumed += action.n;
    return true;
  }
}
