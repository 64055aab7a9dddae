import * as core from "@touchmark/core";
import { expect, test } from "vitest";
import type { FinalityCertificate } from "../../src/protocol/messages.ts";
import { defaultParams } from "../../src/protocol/params.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { BLOCKS_AHEAD, CatchUp } from "../../src/sync/catch-up.ts";
import { CHAIN, keyOf, signerOf, T0 } from "../lanes/lane-world.ts";

const MIB = 1_024 * 1_024;

/** A replica that has delivered height 10, and what it asks for: "12?" where that may not be there yet. */
class Rig {
  readonly state: ReplicaState;
  readonly catchUp: CatchUp;
  private asked: string[] = [];

  constructor() {
    const [genesisDigest, signer] = [core.ZERO_DIGEST, signerOf(1)];
    const genesis = {
      digest: genesisDigest,
      time: T0,
      stateRoot: genesisDigest,
      validators: [keyOf(signer)],
    };
    this.state = new ReplicaState({ chain: CHAIN, params: defaultParams(1), genesis, signer });
    this.deliver(10);
    this.catchUp = new CatchUp(this.state, { block: (height, isFinal) => this.asked.push(`${height}${isFinal ? "" : "?"}`) }, () => false);
  }

  deliver(height: number): void {
    this.state.delivered = { ...this.state.delivered, height: core.Height.of(height) };
  }

  know(height: number): void {
    const finality: FinalityCertificate = {
      epoch: core.Epoch.of(0),
      height: core.Height.of(height),
      digest: core.ZERO_DIGEST,
      blockHash: core.ZERO_DIGEST,
      stateRoot: core.ZERO_DIGEST,
      nextValidatorsHash: core.ZERO_DIGEST,
      liveHash: core.ZERO_DIGEST,
      signers: [],
    };
    this.state.highestFinality = finality;
  }

  /** What one tick asks for. */
  get asks(): readonly string[] {
    this.asked = [];
    this.catchUp.tick();
    return this.asked;
  }
}

test("Y-1 who hears of each height and is given it asks for nothing that may not be there", () => {
  const rig = new Rig();
  rig.know(11);
  expect(rig.asks).toEqual(["11"]);
  rig.catchUp.onBlock(core.Height.of(11), 1_000);
  rig.deliver(11);
  expect(rig.asks).toEqual([]);
});

test("Y-1 who has got all that it knew of asks for what may have come after it, as long as something does", () => {
  const rig = new Rig();
  rig.know(12);
  expect(rig.asks).toEqual(["11", "12"]);
  rig.deliver(12);
  expect(rig.asks).toEqual(Array.from({ length: BLOCKS_AHEAD }, (_, i) => `${13 + i}?`));
  expect(rig.asks).toEqual([]);
  rig.catchUp.onBlock(core.Height.of(13), 1_000);
  rig.know(13);
  rig.deliver(13);
  expect(rig.asks[0]).toBe("14?");
});

test("E-1 nothing is asked for behind the end of the epoch, before the next one has begun", () => {
  const rig = new Rig();
  rig.know(12);
  rig.state.epochEnd = core.Height.of(12);
  expect(rig.asks).toEqual(["11", "12"]);
  rig.deliver(12);
  expect(rig.asks).toEqual([]);
  rig.state.epochEnd = core.Height.of(14);
  expect(rig.asks).toEqual(["13?", "14?"]);
});

test("Y-1 of large blocks fewer are on their way, and never less than eight", () => {
  const rig = new Rig();
  rig.know(100);
  expect(rig.asks.length).toBe(BLOCKS_AHEAD);
  for (let i = 0; i < 40; i++) rig.catchUp.onBlock(core.Height.of(11), MIB / 2);
  expect(rig.asks.length).toBe(16);
  for (let i = 0; i < 40; i++) rig.catchUp.onBlock(core.Height.of(11), 16 * MIB);
  expect(rig.asks.length).toBe(8);
});
