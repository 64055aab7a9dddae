import { addNanos, DAY, type Digest, Duration, type Id, toId } from "@touchmark/core";
import { machines, type Named } from "@touchmark/engine";
import { type Job, jobs } from "../../../src/records/fabrication.ts";
import { settingsAuthors } from "../../../src/records/kits.ts";
import { type Order, orders } from "../../../src/records/orders.ts";
import { codeOf, type LedgerOptions } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { DesignFixture } from "./design-fixture.ts";
import { royaltyStubRegistry } from "./stubs.ts";

/** Adds the stub operations and planted jobs and orders that kit, licence and royalty tests need. */
export class RoyaltyFixture extends DesignFixture {
  private entities = 0;

  constructor(options: LedgerOptions = {}) {
    super({ registry: royaltyStubRegistry, ...options });
  }

  sendStub(by: string, op: Named): string {
    return codeOf(this.ledger.sendAny({ by, ops: [op] }));
  }

  /** Plants a completed test job with one unit that passed inspection. */
  testJob(by: string, version: Id<"vers">, settingsDigest: Digest, changes: Partial<Job> = {}): Id<"job"> {
    this.entities++;
    const { ledger } = this;
    const maker = ledger.id(by);
    const machine = toId("mach", new Uint8Array(20).fill(this.entities));
    const defaults = { site: "", region: "", tags: [], parent: undefined, calibratedUntil: undefined };
    const model = { kind: "fabricator", model: "P400", serial: `${this.entities}` } as const;
    const key = keyOf(`machine ${this.entities}`);
    ledger.plant(machines, machine, {
      ...defaults,
      ...model,
      owner: maker,
      key,
      offer: undefined,
      status: "ACTIVE",
    });
    if (ledger.view.get(settingsAuthors, settingsDigest) === undefined)
      ledger.plant(settingsAuthors, settingsDigest, maker);
    const job = toId("job", new Uint8Array(20).fill(this.entities));
    const { priceSeq, currency, table } = this.version(version);
    const unset = {
      order: undefined,
      kit: undefined,
      licence: undefined,
      royaltyHold: undefined,
      lots: [],
    };
    ledger.plant(jobs, job, {
      ...{ maker, type: "test", version, machine, priceSeq, currency, table, settingsDigest, ...unset },
      ...{
        openedAt: ledger.now,
        region: undefined,
        fee: amount(0),
        quantity: 1,
        made: 1,
        scrapped: 0,
        head: digestOf("head"),
        steps: 1,
        seq: 1,
        tested: [],
        stepsDone: [],
      },
      ...{ passed: 1, failed: 0, dueBy: addNanos(ledger.now, Duration.of(DAY)), status: "COMPLETED" },
      ...changes,
    });
    return job;
  }

  kit(by: string, version: Id<"vers">, settingsDigest: Digest, fee = 80): Id<"kit"> {
    const job = this.testJob(by, version, settingsDigest);
    const ops = [{ kind: "kit.publish", job, reportDigest: digestOf("report"), fee: amount(fee) }];
    return idIn(this.ledger.sendAny({ by, ops }), "kit.published", "kit", "kit");
  }

  /** Plants an order that `by` has accepted. */
  order(by: string, version: Id<"vers">, changes: Partial<Order> = {}): Id<"ordr"> {
    this.entities++;
    const { ledger } = this;
    const id = toId("ordr", new Uint8Array(20).fill(this.entities));
    const [buyer, arbiter] = [ledger.id("Cy"), ledger.id("Arb")];
    const { priceSeq, currency, table } = this.version(version);
    const zero = amount(0);
    const day = DAY;
    const soon = addNanos(ledger.now, day);
    const money = {
      inspectionFee: zero,
      fee: zero,
      unitPrice: zero,
      bond: zero,
      arbiterFee: zero,
    };
    const late = { lateMax: day, lateBpsPerDay: 0, lateCapBps: 0, window: day, fundBps: 0 };
    const release = { requiresSeal: false, requiresInspection: false };
    const documents = {
      lotStandards: [],
      unitStandards: [],
      configDigest: undefined,
      termsDigest: digestOf("terms"),
    };
    const parties = { buyer, maker: ledger.id(by), arbiter, inspector: undefined };
    const kit = { kit: undefined, feeSeq: undefined, carrier: undefined, activation: "buyer" } as const;
    const where = { jurisdiction: "", market: "", acceptBy: soon, dueAt: soon };
    const work = { version, priceSeq, currency, table, quantity: 2 };
    const terms = { ...work, ...money, ...late, ...release, ...documents, ...parties, ...kit, ...where };
    const unset = { escrow: undefined, reserve: undefined, bond: undefined, licence: undefined };
    const undelivered = {
      tendered: [],
      shippedAt: undefined,
      deliveredAt: undefined,
      settleBy: undefined,
    };
    const undisputed = {
      dispute: undefined,
      ruling: undefined,
      proposal: undefined,
      inspectionEarned: amount(0),
    };
    const made = { quota: 0, jobs: [], units: [], received: [] };
    const initial = {
      placedAt: ledger.now,
      committedAt: ledger.now,
      until: undefined,
      ...made,
      status: "ACCEPTED",
    } as const;
    ledger.plant(orders, id, { terms, ...unset, ...undelivered, ...undisputed, ...initial, ...changes });
    return id;
  }
}
