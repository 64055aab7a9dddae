/** Orders from their placement to their settlement, with a design and a machine to make them. */
import { setTimeout as sleep } from "node:timers/promises";
import { createdId, op } from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { Amount, DAY, Duration, type Id, ZERO_DIGEST } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { Op } from "@touchmark/state";
import { signerNamed } from "../support/memory-chain.ts";
import { type Clients, fromNow } from "./clients.ts";
import { type ChainGenesis, CURRENCY, MAKER, TRADERS } from "./genesis.ts";
import type { Effect } from "./history.ts";

/** A design's claim must be more than a second old. */
const CLAIM_AGE_MS = 1_200;
const MACHINE = "printer";
const NOTHING = Amount.of(0);
const CONTENT = { contentDigest: nativeHasher.sha256(new Uint8Array(1)), salt: ZERO_DIGEST };
/** The orders end in these ways in turn. An open order keeps its money in escrow until the end of the run. */
const ENDINGS = ["settled", "open", "declined", "settled"] as const;

export class Orders {
  private readonly clients: Clients;
  private readonly genesis: ChainGenesis;
  private readonly version: Id<"vers">;
  private readonly machine: Id<"mach">;
  private count = 0;

  private constructor(clients: Clients, genesis: ChainGenesis, version: Id<"vers">, machine: Id<"mach">) {
    this.clients = clients;
    this.genesis = genesis;
    this.version = version;
    this.machine = machine;
  }

  static async prepare(clients: Clients, genesis: ChainGenesis): Promise<Orders> {
    const { idOf, trusted } = genesis;
    const [proofs, key] = [new ProofBuilder(trusted.chainId), signerNamed(MACHINE)];
    const send = async (signer: string, operation: Op) =>
      await clients.run({ chain: "main", signer, ops: [operation] });
    const machine = op("machine.register", {
      ...{ type: "fabricator", model: "Printer", serial: "1", site: "", region: "", tags: [] },
      ...{ key: key.publicKey, proof: proofs.machineKey(key, idOf(MAKER)), parent: undefined },
    });
    const design = op("design.register", {
      ...{ ...CONTENT, mediaType: "model/stl", metaDigest: ZERO_DIGEST, processDigest: undefined },
      ...{ policy: "open", termsCode: "CC0-1.0", termsDigest: ZERO_DIGEST, requiredSteps: [] },
      ...{ parents: [], remix: "none", remixBps: 0, remixFloor: NOTHING },
      ...{ currency: CURRENCY, price: NOTHING, characteristics: [] },
      authors: [{ payee: idOf("designer"), bps: 10_000 }],
    });
    const claim = op("design.claim", { claim: proofs.claim(idOf("designer"), CONTENT) });
    const [registered] = await Promise.all([send(MAKER, machine), send("designer", claim)]);
    await sleep(CLAIM_AGE_MS);
    // The operation creates the design first, and then its version.
    const version = createdId("vers", await send("designer", design), 0, 1);
    return new Orders(clients, genesis, version, createdId("mach", registered));
  }

  async runOne(): Promise<void> {
    const { clients, machine } = this;
    const ending = ENDINGS[this.count++ % ENDINGS.length];
    const [from, amount] = [clients.random.pick(TRADERS), Amount.of(clients.random.between(1_000, 9_000))];
    const send = async (signer: string, ops: readonly Op[], effect: Effect = { kind: "none" }) =>
      await clients.run({ chain: "main", signer, ops, effect });

    const order = createdId(
      "ordr",
      await send(from, [this.placement(amount)], { kind: "escrow", from, amount }),
    );
    if (ending === "open") return;
    if (ending === "declined") {
      await send(MAKER, [op("order.decline", { order })], { kind: "refund", from, amount });
      return;
    }
    await send(MAKER, [op("order.accept", { order, licence: undefined })]);
    const plan = {
      machine,
      lots: [],
      quantity: 1,
      settingsDigest: CONTENT.contentDigest,
      dueBy: fromNow(DAY / 2n),
    };
    const job = createdId(
      "job",
      await send(MAKER, [op("job.open", { purpose: { kind: "order", order }, ...plan })]),
    );
    await send(MACHINE, [op("job.start", { job, content: CONTENT.contentDigest })]);
    const units = [{ serial: `UNIT-${this.count}`, fingerprints: [], bestBefore: undefined }];
    const unit = createdId(
      "unit",
      await send(MACHINE, [op("job.produce", { job, units, scrap: 0, consumed: [] })]),
    );
    await send(MAKER, [op("job.close", { job }), op("order.ship", { order })]);
    const receipt = [
      op("unit.accept", { unit, what: "custody", price: undefined }),
      op("order.confirm", { order }),
    ];
    await send(from, receipt, { kind: "settle", from, to: MAKER, amount });
  }

  private placement(unitPrice: Amount): Op {
    const [{ idOf }, dueAt] = [this.genesis, fromNow(DAY)];
    return op("order.place", {
      ...{ maker: idOf(MAKER), kit: undefined, unitPrice, acceptBy: dueAt, dueAt },
      agreement: {
        ...{ version: this.version, currency: CURRENCY, quantity: 1, configDigest: undefined },
        ...{ inspector: undefined, inspectionFee: NOTHING, carrier: undefined },
        ...{ lateMax: DAY, lateBpsPerDay: 0, lateCapBps: 0, window: Duration.of(7n * DAY) },
        ...{ requiresSeal: false, requiresInspection: false },
        ...{ lotStandards: [], unitStandards: [], activation: "maker", bond: NOTHING },
        ...{ arbiter: idOf("arbiter"), arbiterFee: NOTHING },
        ...{ termsDigest: ZERO_DIGEST, jurisdiction: "", market: "" },
      },
    });
  }
}
