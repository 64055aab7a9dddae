import { POSITION_RANGES_MAX } from "../../src/records/materials.ts";
import { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { TestBatch } from "../modules/materials/piece-fixture.ts";
import { type Case, casesOf } from "./cases.ts";

export const PIECES: readonly Case[] = casesOf(
  (options) => new TestBatch(new FabricationFixture(options), { count: 600 }),
  {
    "piece.convert": {
      ok: (it) => it.convert(1),
      NOT_YOURS: (it) => it.world.send("Max", it.convertOp(1)),
      WRONG_STATUS: (it) => it.world.send("Mia", { kind: "lot.quarantine", lot: it.id }, it.convertOp(1)),
      PIECES_MISMATCH: (it) => it.world.send("Mia", { ...it.convertOp(1), lot: it.material }),
      LOT_RESERVED: (it) => {
        it.reserve();
        it.world.send("Mia", it.convertOp(1));
      },
      LIST_FULL: (it) => {
        it.lose(Array.from({ length: POSITION_RANGES_MAX - 1 }, (_, at) => 2 * at + 1));
        it.world.send("Mia", it.convertOp(550));
      },
    },
  },
);
