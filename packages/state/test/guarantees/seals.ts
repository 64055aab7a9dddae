/** Plausible fields for the operations on seals. The attackers can sign for the chips that they have ordered. */
import { Height, toDigest, toId } from "@touchmark/core";
import {
  bindingDigest,
  blocks,
  challengeDigest,
  counterDigest,
  deviceAttestationContext,
  possessionDigest,
  seals,
} from "../../src/index.ts";
import { digestOf, keyOf, signerOf } from "../support/parties.ts";
import type { Arguments } from "./arguments.ts";
import * as ops from "./operations.ts";
import { bytesOf, type Fields, hex } from "./values.ts";
import type { World } from "./world.ts";

const SALT = new Uint8Array(16);

/** A chip's key is named after its UID. Its counter is the height of the chain. */
function respond({ chain, height }: World, uid: string, message: Uint8Array, tampered = false): Fields {
  const reading = { counter: height, tampered };
  return {
    kind: "counter",
    ...reading,
    signature: hex(signerOf(uid).sign(counterDigest(chain, message, reading))),
  };
}

function drawSeal(draw: Arguments, { view }: World) {
  const seal = draw.id("seal");
  const it = view.state.find(seals, seal);
  return { seal, uid: it?.chip.kind === "counter" ? it.uid : undefined };
}

export const SEALS: Readonly<Record<string, (draw: Arguments, world: World) => Fields | undefined>> = {
  "seal.provision": (draw, world) => {
    const attested = ops.provisionSeal(
      draw.prng.pick([draw.deal.party ?? "Rival", draw.party()]),
      draw.text(),
    );
    if (draw.prng.chance(0.4)) return attested;
    const uid = String(attested["uid"]);
    const context = deviceAttestationContext(toId("acct", bytesOf("SealIss")), bytesOf(uid));
    return {
      uid,
      chip: { kind: "counter", algorithm: "ed25519", key: hex(keyOf(uid)) },
      response: respond(world, uid, possessionDigest(world.chain, "seal", keyOf(uid), context)),
    };
  },
  "seal.bind": (draw, world) => {
    const { seal, uid } = drawSeal(draw, world);
    const [unit, slot] = [draw.id("unit"), draw.text()];
    const binding = { seal: toId("seal", bytesOf(seal)), unit: toId("unit", bytesOf(unit)), slot };
    return { seal, unit, slot, response: uid && respond(world, uid, bindingDigest(world.chain, binding)) };
  },
  "seal.attest": (draw, world) => ops.activateSeal(world, draw.id("seal"), "Cert"),
  "seal.prove": (draw, world) => {
    const { seal, uid } = drawSeal(draw, world);
    const block = world.view.state.find(blocks, world.height)?.hash;
    if (uid === undefined || block === undefined) return undefined;
    const purpose = { kind: draw.prng.pick(["activate", "activate", "check"] as const) };
    const message = challengeDigest(world.chain, {
      seal: toId("seal", bytesOf(seal)),
      height: Height.of(world.height),
      block: toDigest(bytesOf(block)),
      by: toId("acct", bytesOf(draw.company)),
      salt: SALT,
      purpose,
    });
    const response = respond(world, uid, message, draw.prng.chance(0.3));
    return { seal, height: world.height, salt: hex(SALT), purpose, response };
  },
  "seal.reportClone": (draw, world) => {
    const { seal, uid } = drawSeal(draw, world);
    if (uid === undefined) return undefined;
    const [first, second] = ["one", "another"]
      .map((it) => digestOf(it))
      .map((it) => ({ digest: hex(it), response: respond(world, uid, it) }));
    return { seal, first, second };
  },
};
