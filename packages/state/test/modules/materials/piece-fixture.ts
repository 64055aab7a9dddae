import { Amount, type Id, must, toId } from "@touchmark/core";
import { bills, designVersions, partLine } from "../../../src/index.ts";
import { type Pieces, pieceLabels, piecePlaces, pieceSeeds } from "../../../src/records/materials.ts";
import {
  PieceTree,
  patternSerial,
  pieceSecret,
  unitOfPiece,
} from "../../../src/shared/stock/piece-tokens.ts";
import { toPositions } from "../../../src/shared/stock/positions.ts";
import { pageStart, piecePageKey, proveLabel } from "../../../src/shared/warnings/piece-pages.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import type { FabricationFixture } from "../fabrication/fabrication-fixture.ts";

const PATTERN = { kind: "pattern", prefix: "PIN-", start: 0, digits: 1, suffix: "" } as const;
const SEED = digestOf("seed");

interface BatchOptions {
  readonly count?: number;
  readonly passport?: "open" | "restricted";
  readonly serials?: Pieces["serials"];
}

/** A batch that Mia's printer makes from Sue's `material`. The piece at position 0 has the serial number PIN-0. */
export class TestBatch {
  readonly id: Id<"lot">;
  readonly material: Id<"lot">;
  readonly world: FabricationFixture;
  private readonly tree: PieceTree;

  constructor(world: FabricationFixture, { count = 10, passport = "open", serials }: BatchOptions = {}) {
    this.world = world;
    const all = Array.from({ length: count }, (_, at) => patternSerial(PATTERN, at));
    this.tree = new PieceTree(this.hasher, SEED, all);
    // Without a royalty, Mia can afford any quantity.
    const price = Amount.of(0);
    world.plantVersion({ price, table: [{ version: world.version, amount: price }] });
    this.material = world.giveLot("Mia", count * 6);
    const receipt = world.mustSend("Mia", {
      kind: "job.produce",
      job: world.running(world.stock(), { quantity: count, lot: this.material, passport }),
      units: [],
      batch: {
        quantity: count,
        number: world.serial(),
        pieces: { seed: SEED, root: this.tree.root, serials: serials ?? this.unusedPattern() },
      },
      scrap: 0,
      consumed: [{ lot: this.material, quantity: count * 5 }],
    });
    this.id = idIn(receipt, "batch.made", "lot", "lot");
  }

  /** PC-7: a later batch declares another prefix. Its root still has the same serial numbers. */
  private unusedPattern() {
    const isFirst = this.world.ledger.store.all(pieceSeeds).length === 0;
    return isFirst ? PATTERN : { ...PATTERN, prefix: `${this.world.serial()}-` };
  }

  private get hasher() {
    return this.world.ledger.chain.hasher;
  }

  token(position: number) {
    return { batch: this.id, position, secret: pieceSecret(this.hasher, SEED, position) };
  }

  /** An honest node's answer without sign-in. */
  proof(position: number) {
    const page = piecePageKey(this.hasher, SEED, this.id, position);
    const runs = this.world.view.get(pieceLabels, { batch: this.id, first: pageStart(position) });
    const label = runs && proveLabel(this.hasher, SEED, runs, position);
    const { siblings } = this.tree.slice(position, position);
    return { serial: patternSerial(PATTERN, position), siblings, page, label, lot: undefined };
  }

  place(position: number) {
    const places = this.world.view.get(piecePlaces, { batch: this.id, first: pageStart(position) });
    return must(
      places?.findLast((it) => it.first <= position),
      "a place",
    );
  }

  splitOp(positions: readonly number[], lot = this.id) {
    return { kind: "lot.split", lot, quantities: [positions.length], positions: toPositions(positions) };
  }

  split(positions: readonly number[], lot = this.id): Id<"lot"> {
    return idIn(this.world.mustSend("Mia", this.splitOp(positions, lot)), "lot.split", "lot", "part");
  }

  lose(positions: readonly number[], lot = this.id): void {
    this.world.mustSend("Mia", {
      kind: "lot.lose",
      lot,
      quantity: positions.length,
      positions: toPositions(positions),
    });
  }

  /** Starts a job of another version, which reserves one piece. */
  reserve(): Id<"job"> {
    const { world } = this;
    const version = toId("vers", SEED.subarray(0, 20));
    world.ledger.plant(
      designVersions,
      version,
      must(world.view.get(designVersions, world.version), "the version"),
    );
    world.ledger.plant(bills, version, {
      ...must(world.view.get(bills, world.version), "the bill"),
      lines: [partLine(world.version, 1)],
    });
    return world.running({ ...world.stock(), version }, { quantity: 1, lot: this.id, reserve: 1 });
  }

  consume(position: number): void {
    const consumed = [{ lot: this.id, quantity: 1, positions: toPositions([position]) }];
    this.world.mustSend("printer", { ...this.world.produceOp(this.reserve(), 1), consumed });
  }

  convertOp(position: number) {
    const { serial, siblings } = this.proof(position);
    return { kind: "piece.convert", lot: this.place(position).lot, position, serial, siblings };
  }

  convert(position: number, by = "Mia"): Id<"unit"> {
    this.world.mustSend(by, this.convertOp(position));
    return unitOfPiece(this.hasher, this.token(position));
  }

  recall(by: string, id: Id<"lot">): void {
    this.world.mustSend(by, {
      kind: "recall.open",
      source: { kind: "lot", id },
      reason: "Cracks",
      certificates: [],
    });
  }
}
