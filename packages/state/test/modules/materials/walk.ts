import {
  Amount,
  addNanos,
  bytesToHex,
  DAY,
  Duration,
  HOUR,
  type Id,
  must,
  Nanos,
  Prng,
  type Quantity,
} from "@touchmark/core";
import { expect } from "vitest";
import type { Receipt } from "../../../src/engine/receipt.ts";
import type { Named } from "../../../src/engine/registry.ts";
import { lots } from "../../../src/records/materials.ts";
import { free } from "../../support/money.ts";
import { CertificationWorld, idIn, plantRole, quantity, REASON } from "../certification/world.ts";
import { type Action, MaterialsModel, type ModelLot } from "./model.ts";
import { workshopRegistry } from "./workshop.ts";

const OWNERS = ["Sue", "Moe", "Mia"] as const;
const SENDERS = [...OWNERS, "Cert", "Otto"] as const;
const PROGRAMMES = ["first", "second"] as const;
const QUANTITY_MAX = BigInt(Number.MAX_SAFE_INTEGER);

/** Drives a ledger and the reference model with the same random actions. */
class Walk {
  readonly world: CertificationWorld;
  readonly model = new MaterialsModel();
  readonly random: Prng;
  private readonly seed: number;
  private readonly ids = new Map<string, Id<"lot">>();
  private readonly certificates = new Map<string, string>();
  private readonly programmes = new Map<string, Id<"prog">>();
  private names = 0;
  private readonly counts: Map<string, number>;

  constructor(seed: number, blockTimersMax: number | undefined, counts: Map<string, number>) {
    this.counts = counts;
    this.seed = seed;
    this.random = new Prng(seed);
    this.world = new CertificationWorld({
      registry: workshopRegistry,
      ...(blockTimersMax === undefined ? {} : { blockTimersMax }),
    });
    plantRole(this.world.ledger, "Moe", "supplier");
    const capacities = { first: 1_000, second: Number.MAX_SAFE_INTEGER };
    for (const name of PROGRAMMES) {
      const to = this.world.after(name === "first" ? 3n * DAY : 300n * DAY);
      const from = this.world.after(name === "first" ? 0n : HOUR);
      const id = this.world.programme({ capacity: capacities[name], from, to });
      this.programmes.set(name, id);
      const capacity = BigInt(capacities[name]);
      this.model.programmes.set(name, {
        producer: "Sue",
        kind: "PA12",
        capacity,
        used: 0n,
        from,
        to,
        stopped: false,
      });
    }
    for (const name of OWNERS) this.model.money.set(name, BigInt(free(this.world.ledger, name)));
  }

  private newName(): string {
    this.names++;
    return `item ${this.names}`;
  }

  private drawQuantity(lot: ModelLot | undefined): bigint {
    const { random } = this;
    const boundaries =
      lot === undefined ? [100n] : [lot.left, lot.left - lot.reserved, lot.reserved, lot.left + 1n];
    const arbitrary = BigInt(random.between(1, 300));
    const picked = random.pick([
      0n,
      1n,
      arbitrary,
      arbitrary,
      ...boundaries,
      ...boundaries,
      random.chance(0.1) ? QUANTITY_MAX : arbitrary,
    ]);
    return picked > QUANTITY_MAX ? QUANTITY_MAX : picked;
  }

  private drawLot(): string {
    const all = [...this.model.lots];
    const live = all.filter(([, lot]) => lot.left > 0n && !lot.withdrawn);
    const from = live.length > 0 && this.random.chance(0.9) ? live : all;
    // Prefer recent lots, so that some get a long history.
    const [name] = from[Math.max(0, from.length - 1 - this.random.below(8))] ?? ["none"];
    return name;
  }

  private drawSimilarLot(lot: ModelLot | undefined): string {
    const others = [...this.model.lots].filter(
      ([, it]) => it.left > 0n && it.reserved === 0n && isAlike(it, lot),
    );
    const [name] =
      this.random.chance(0.3) || others.length === 0 ? [this.drawLot()] : this.random.pick(others);
    return name;
  }

  draw(): Action {
    const { random } = this;
    const lot = this.drawLot();
    const record = this.model.lots.get(lot);
    const owner = record !== undefined && random.chance(0.8) ? record.owner : random.pick(SENDERS);
    const by = owner;
    const n = this.drawQuantity(record);
    const programme = random.pick([...PROGRAMMES, undefined]);
    const now = this.world.ledger.now;
    const until = now + random.pick([1n, 2n, HOUR, DAY]) * 1n + 1_000_000_000n;
    const price = random.pick([0n, 0n, 1n, 500n, 9_999n]);
    const { offer } = record ?? {};
    if (offer !== undefined && record !== undefined && random.chance(0.4)) {
      if (random.chance(0.3)) return { do: "rescind", by: random.pick([offer.to, record.owner]), lot };
      return { do: "accept", by: offer.to, lot, n: record.left, price: offer.price };
    }
    if (record !== undefined && record.reserved > 0n && random.chance(0.3)) {
      const action = random.pick(["consume", "release"] as const);
      return {
        do: action,
        by,
        lot,
        n: random.pick([record.reserved, record.reserved, 1n, record.reserved + 1n]),
      };
    }
    if (record?.blocked === true && random.chance(0.4)) return { do: "unblock", by: "Cert", lot };
    return random.pick<() => Action>([
      () => ({
        do: "register",
        by: random.pick(OWNERS),
        programme,
        kind: random.pick(["PA12", "PA12", "PA11"]),
        n,
        name: this.newName(),
      }),
      () => ({
        do: "register",
        by: "Sue",
        programme,
        kind: "PA12",
        n: BigInt(random.between(1, 400)),
        name: this.newName(),
      }),
      () => {
        const parts = Array.from({ length: random.between(1, 4) }, () =>
          random.chance(0.7) ? n / 4n : this.drawQuantity(record),
        );
        return { do: "split", by, lot, parts, names: parts.map(() => this.newName()) };
      },
      () => ({
        do: "merge",
        by,
        lots: [lot, ...Array.from({ length: random.between(1, 3) }, () => this.drawSimilarLot(record))],
        name: this.newName(),
      }),
      () => ({ do: "offer", by, lot, to: random.pick(OWNERS), price, until }),
      () => ({
        do: "accept",
        by: offer?.to ?? by,
        lot,
        n: record?.left ?? n,
        price: random.chance(0.9) ? (offer?.price ?? price) : price,
      }),
      () => ({ do: "accept", by, lot, n, price }),
      () => ({ do: random.pick(["rescind", "withdraw"]), by, lot }),
      () => ({ do: "block", by: random.chance(0.3) ? "Cert" : by, lot }),
      () => ({ do: "unblock", by: random.chance(0.9) ? "Cert" : by, lot }),
      () => ({
        do: random.pick(["lose", "reserve", "reserve", "release", "consume", "consume"]),
        by,
        lot,
        n,
      }),
      () => ({
        do: "certify",
        by: random.chance(0.8) ? "Otto" : by,
        lot,
        passes: random.chance(0.6),
        name: this.newName(),
      }),
      () => ({
        do: "amend",
        by: random.pick(["Cert", "Sue"]),
        programme: random.pick(PROGRAMMES),
        n: n > QUANTITY_MAX - 300n ? QUANTITY_MAX : n + 300n,
      }),
      () => ({
        do: random.pick(["stop", "start", "start"]),
        by: random.pick(["Cert", "Sue"]),
        programme: random.pick(PROGRAMMES),
      }),
    ])();
  }

  private idOf(lot: string): Id<"lot"> {
    return must(this.ids.get(lot), lot);
  }

  private opOf(action: Action): Named {
    const { world } = this;
    const programmeOf = (name: string) => must(this.programmes.get(name), "a programme");
    const priceOf = (n: bigint) => (n === 0n ? undefined : { currency: "EUR", amount: Amount.of(Number(n)) });
    switch (action.do) {
      case "register": {
        const programme = action.programme === undefined ? undefined : programmeOf(action.programme);
        const producedAt = world.ledger.now;
        const goods = {
          class: action.kind,
          unit: "mg",
          quantity: toQuantity(action.n),
          programme,
          producedAt,
          bestBefore: undefined,
        };
        return { kind: "lot.register", ...goods, digest: REASON };
      }
      case "split":
        return { kind: "lot.split", lot: this.idOf(action.lot), quantities: action.parts.map(toQuantity) };
      case "merge":
        return { kind: "lot.merge", lots: action.lots.map((lot) => this.idOf(lot)), digest: REASON };
      case "offer": {
        const to = world.ledger.id(action.to);
        return {
          kind: "lot.offer",
          lot: this.idOf(action.lot),
          to,
          price: priceOf(action.price),
          until: Nanos.of(action.until),
        };
      }
      case "accept":
        return {
          kind: "lot.accept",
          lot: this.idOf(action.lot),
          quantity: toQuantity(action.n),
          price: priceOf(action.price),
        };
      case "certify":
        return world.certificateOp(this.idOf(action.lot), action.passes ? "PASS" : "FAIL");
      case "amend": {
        const programme = programmeOf(action.programme);
        return {
          kind: "programme.amend",
          programme,
          capacity: toQuantity(action.n),
          audit: undefined,
        };
      }
      case "stop":
        return { kind: "programme.suspend", programme: programmeOf(action.programme), reason: REASON };
      case "start":
        return { kind: "programme.reinstate", programme: programmeOf(action.programme) };
      case "rescind":
      case "withdraw":
        return { kind: `lot.${action.do}`, lot: this.idOf(action.lot) };
      case "block":
        return { kind: "lot.block", lot: this.idOf(action.lot), reason: REASON };
      case "unblock":
        return { kind: "lot.unblock", lot: this.idOf(action.lot) };
      case "lose":
        return { kind: "lot.lose", lot: this.idOf(action.lot), quantity: toQuantity(action.n) };
      default:
        return { kind: `workshop.${action.do}`, lot: this.idOf(action.lot), quantity: toQuantity(action.n) };
    }
  }

  private recordIds(action: Action, receipt: Receipt): void {
    const receiptWith = (event: Named) => ({ ...receipt, events: [event] });
    switch (action.do) {
      case "register":
        this.ids.set(action.name, idIn(receipt, "lot.registered", "lot", "lot"));
        return;
      case "merge":
        this.ids.set(action.name, idIn(receipt, "lot.merged", "lot", "lot"));
        return;
      case "split": {
        const events = receipt.events.filter((event) => event.kind === "lot.split");
        for (const [i, event] of events.entries())
          this.ids.set(must(action.names[i], "a name"), idIn(receiptWith(event), "lot.split", "lot", "part"));
        return;
      }
      case "certify":
        this.certificates.set(
          bytesToHex(idIn(receipt, "certificate.issued", "cert", "certificate")),
          action.name,
        );
        return;
      default:
    }
  }

  step(): void {
    const action = this.draw();
    if ("lot" in action && !this.ids.has(action.lot)) return;
    if (action.do === "merge" && action.lots.some((lot) => !this.ids.has(lot))) return;
    const { ledger } = this.world;
    const offer = "lot" in action ? this.model.lots.get(action.lot)?.offer : undefined;
    // Sometimes act exactly at an offer's deadline, or one nanosecond after it.
    const isAtEdge = offer !== undefined && offer.until > ledger.now && this.random.chance(0.3);
    const time = isAtEdge
      ? Nanos.of(offer.until + BigInt(this.random.below(2)))
      : addNanos(ledger.now, Duration.of(this.random.pick([1n, 1n, 1_000_000_000n, HOUR])));
    const op = this.opOf(action);
    const isAllowed = this.model.apply(action, time);
    const receipt = ledger.sendAny({ by: action.by, ops: [op], time });
    const description = `seed ${this.seed}: ${JSON.stringify(action, (_, value) => (typeof value === "bigint" ? `${value}` : value))} ${receipt.refusal?.code}`;
    expect(receipt.refusal === undefined, description).toBe(isAllowed);
    const outcome = `${action.do} ${isAllowed ? "accepted" : "refused"}`;
    this.counts.set(outcome, (this.counts.get(outcome) ?? 0) + 1);
    if (isAllowed) this.recordIds(action, receipt);
  }

  /** Asserts that the ledger and the model agree on every lot, programme and balance. */
  compare(): void {
    const { world, model, seed } = this;
    for (const [name, lot] of model.lots) {
      const record = must(world.view.get(lots, must(this.ids.get(name), name)), name);
      const { registered, left, reserved, consumed, moved, lost } = record;
      expect(
        [registered, left, reserved, consumed, moved, lost].map(BigInt),
        `${name}, seed ${seed}`,
      ).toEqual([lot.registered, lot.left, lot.reserved, lot.consumed, lot.moved, lot.lost]);
      expect(record.owner, `${name}, seed ${seed}`).toEqual(world.ledger.id(lot.owner));
      expect(record.producers, `${name}, seed ${seed}`).toHaveLength(lot.makers.size);
      const namesOf = (ids: readonly Uint8Array[]) =>
        ids.map((id) => this.certificates.get(bytesToHex(id))).sort();
      expect(namesOf(record.certificates), `${name}, seed ${seed}`).toEqual([...lot.passed].sort());
      expect(namesOf(record.findings), `${name}, seed ${seed}`).toEqual([...lot.failed].sort());
    }
    for (const [name, programme] of model.programmes) {
      const record = world.programmeRecord(must(this.programmes.get(name), name));
      expect([BigInt(record.used), BigInt(record.capacity)], `${name}, seed ${seed}`).toEqual([
        programme.used,
        programme.capacity,
      ]);
    }
    for (const name of OWNERS)
      expect(BigInt(free(world.ledger, name)), `${name}, seed ${seed}`).toBe(model.money.get(name));
    world.expectInvariants();
  }
}

function isAlike(a: ModelLot, b: ModelLot | undefined): boolean {
  return a.owner === b?.owner && a.kind === b.kind && a.programme === b.programme;
}

function toQuantity(n: bigint): Quantity {
  return quantity(Number(n));
}

const KINDS: readonly Action["do"][] = [
  "register",
  "split",
  "merge",
  "offer",
  "accept",
  "rescind",
  "withdraw",
  "block",
  "unblock",
  "lose",
  "reserve",
  "release",
  "consume",
  "certify",
  "amend",
  "stop",
  "start",
];

/**
 * Runs `walks` walks with consecutive seeds, and asserts that every kind of action was both accepted and
 * refused.
 */
export function runWalks(
  seed: number,
  walks: number,
  { ops, blockTimersMax }: { readonly ops: number; readonly blockTimersMax: number | undefined },
): void {
  const counts = new Map<string, number>();
  for (let i = 0; i < walks; i++) {
    const walk = new Walk(seed + i, blockTimersMax, counts);
    for (let step = 1; step <= ops; step++) {
      walk.step();
      if (step % 50 === 0) walk.compare();
    }
  }
  // A walk that refuses everything, or nothing, would test little.
  for (const kind of KINDS) {
    expect(counts.get(`${kind} accepted`) ?? 0, kind).toBeGreaterThan(4);
    expect(counts.get(`${kind} refused`) ?? 0, kind).toBeGreaterThan(4);
  }
}
