import { Committee, type Message } from "@touchmark/consensus";
import { Epoch, Height, must, Nanos, toDigest, View } from "@touchmark/core";
import { expect, test } from "vitest";
import { isSendersFault } from "../../src/consensus/loop.ts";
import { keyOf } from "../p2p/nodes.ts";

const digest = toDigest(new Uint8Array(32));
const signature = new Uint8Array(64);
const [NOW, NEXT] = [Epoch.of(3), Epoch.of(4)];
const validator = must(new Committee(NOW, [keyOf(1)]).indexOf(keyOf(1)), "a validator");

function vote(epoch: Epoch): Message {
  return { kind: "prepare", epoch, view: View.of(0), height: Height.of(9), digest, validator, signature };
}

test("N-56 a bad signature is the sender's fault unless the committee of its epoch is not final on this node", () => {
  expect(isSendersFault(vote(NOW), "BAD_SIGNATURE", NOW)).toBe(true);
  expect(isSendersFault(vote(NEXT), "BAD_SIGNATURE", NOW)).toBe(false);
  expect(isSendersFault(vote(NEXT), "UNKNOWN_VALIDATOR", NOW)).toBe(false);
  expect(isSendersFault(vote(NOW), "UNKNOWN_EPOCH", NOW)).toBe(false);
  const finality = {
    epoch: NEXT,
    height: Height.of(9),
    digest,
    blockHash: digest,
    stateRoot: digest,
    validatorsSince: NEXT,
    nextValidatorsHash: digest,
    liveHash: undefined,
    signers: [{ validator, signature }],
  };
  expect(isSendersFault({ kind: "finality", finality }, "BAD_SIGNATURE", NOW)).toBe(false);
  const change = { epoch: NOW, view: View.of(1), finality, prepared: [], validator, signature };
  expect(isSendersFault({ kind: "viewChange", ...change }, "CERTIFICATE_MISMATCH", NOW)).toBe(true);
  const newView: Message = {
    kind: "newView",
    epoch: NOW,
    view: View.of(1),
    viewChanges: [change],
    chosen: [],
    signature,
  };
  expect(isSendersFault(newView, "CERTIFICATE_MISMATCH", NOW)).toBe(true);
  const pong = { nonce: Nanos.of(1n), time: Nanos.of(1n), validator, epoch: NOW, signature };
  expect(isSendersFault({ kind: "pong", ...pong }, "BAD_SIGNATURE", NOW)).toBe(true);
});
