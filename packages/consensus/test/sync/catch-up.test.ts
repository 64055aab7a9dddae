import * as core from "@touchmark/core";
import { expect, test } from "vitest";
import type { FinalityCertificate } from "../../src/protocol/messages.ts";
import { defaultParams } from "../../src/protocol/params.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { BLOCKS_AHEAD, CatchUp } from "../../src/sync/catch-up.ts";
import { CHAIN, keyOf, signerOf, T0 } from "../lanes/lane-world.ts";

const MIB = 1_024 * 1_024;

/** A replica that has delivered height 10. Speculative requests are recorded with a "?" suffix. */
class Rig {
  readonly state: ReplicaState;
  readonly catchUp: CatchUp;
  private requested: string[] = [];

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
    this.catchUp = new CatchUp(
      this.state,
      { block: (height, isFinal) => this.requested.push(`${height}${isFinal ? "" : "?"}`) },
      () => false,
    );
  }

  deliver(height: number): void {
    this.state.delivered = { ...this.state.delivered, height: core.Height.of(height) };
  }

  learnFinal(height: number): void {
    const finality: FinalityCertificate = {
      epoch: core.Epoch.of(0),
      height: core.Height.of(height),
      digest: core.ZERO_DIGEST,
      blockHash: core.ZERO_DIGEST,
      stateRoot: core.ZERO_DIGEST,
      validatorsSince: core.Epoch.min,
      nextValidatorsHash: core.ZERO_DIGEST,
      liveHash: core.ZERO_DIGEST,
      signers: [],
    };
    this.state.highestFinality = finality;
  }

  /** The requests made by one tick. */
  get requests(): readonly string[] {
    this.requested = [];
    this.catchUp.tick();
    return this.requested;
  }
}

test("Y-1 a replica that is one height behind makes no speculative requests", () => {
  const rig = new Rig();
  rig.learnFinal(11);
  expect(rig.requests).toEqual(["11"]);
  rig.catchUp.onBlock(core.Height.of(11), 1_000);
  rig.deliver(11);
  expect(rig.requests).toEqual([]);
});

test("Y-1 after catching up, a replica requests further blocks for as long as they arrive", () => {
  const rig = new Rig();
  rig.learnFinal(12);
  expect(rig.requests).toEqual(["11", "12"]);
  rig.deliver(12);
  expect(rig.requests).toEqual(Array.from({ length: BLOCKS_AHEAD }, (_, i) => `${13 + i}?`));
  expect(rig.requests).toEqual([]);
  rig.catchUp.onBlock(core.Height.of(13), 1_000);
  rig.learnFinal(13);
  rig.deliver(13);
  expect(rig.requests[0]).toBe("14?");
});

test("E-1 no block beyond the epoch's end is requested before the next epoch starts", () => {
  const rig = new Rig();
  rig.learnFinal(12);
  rig.state.epochEnd = core.Height.of(12);
  expect(rig.requests).toEqual(["11", "12"]);
  rig.deliver(12);
  expect(rig.requests).toEqual([]);
  rig.state.epochEnd = core.Height.of(14);
  expect(rig.requests).toEqual(["13?", "14?"]);
});

test("Y-1 fewer requests are in flight for large blocks, but at least eight", () => {
  const rig = new Rig();
  rig.learnFinal(100);
  expect(rig.requests.length).toBe(BLOCKS_AHEAD);
  for (let i = 0; i < 40; i++) rig.catchUp.onBlock(core.Height.of(11), MIB / 2);
  expect(rig.requests.length).toBe(16);
  for (let i = 0; i < 40; i++) rig.catchUp.onBlock(core.Height.of(11), 16 * MIB);
  expect(rig.requests.length).toBe(8);
});
