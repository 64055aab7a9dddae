import { type Digest, Height, type Id } from "@touchmark/core";
import { arbiterRoster, blocks, possessionDigest, SINGLETON_KEY } from "@touchmark/engine";
import type { Op } from "../../../src/ledger/ledger.ts";
import { type ChipResponse, counterDigest } from "../../../src/modules/units/seals/chip.ts";
import {
  bindingDigest,
  deviceAttestationContext,
  type sealsModule,
} from "../../../src/modules/units/seals/module.ts";
import { challengeDigest, type ProofPurpose } from "../../../src/modules/units/seals/proofs.ts";
import { orders } from "../../../src/records/orders.ts";
import { type Chip, type Seal, seals } from "../../../src/records/seals.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import { chipSignerOf, signerOfKey } from "../keys.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";

type SealEntry = Entry<Id<"seal">, Seal>;

/** Signs the digest as the chip would. Sometimes repeats an old counter or reports tampering. */
function chipResponse(world: World, chip: Chip, last: number, digest: Uint8Array): ChipResponse | undefined {
  if (chip.kind === "attested") return undefined;
  const signer = signerOfKey(chip.key);
  if (chip.kind === "challenge") return { kind: "challenge", signature: signer.sign(digest) };
  const counter = world.chance(0.9) ? last + 1 : Math.max(last - world.prng.below(2), 0);
  const reading = { counter, tampered: world.chance(0.03) };
  return { kind: "counter", ...reading, signature: signer.sign(counterDigest(world.chain, digest, reading)) };
}

function newChip(world: World): Chip {
  if (world.chance(0.25)) {
    const first = world.withRole("sealVerifier");
    const second = world.withRole("sealVerifier");
    const verifiers = isSame(first, second) && world.chance(0.8) ? [first] : [first, second];
    const binder = world.pickLikely(units, (it) => it.status === "MADE")?.[1].owner ?? world.anyParticipant();
    return { kind: "attested", verifiers, threshold: world.chance(0.9) ? verifiers.length : 1, binder };
  }
  const algorithm = world.pick(["ed25519", "p256"] as const);
  const { publicKey: key } = chipSignerOf(`${world.prng.below(60)}`, algorithm);
  return { kind: world.pick(["challenge", "counter"] as const), algorithm, key };
}

function provision(world: World): WalkAction {
  const issuer = world.withRole("sealIssuer");
  const chip = newChip(world);
  const uid = world.prng.bytes(7);
  const attestationDigest = (key: Uint8Array) =>
    possessionDigest(world.chain, "seal", key, deviceAttestationContext(issuer, uid));
  const response =
    chip.kind === "attested" ? undefined : chipResponse(world, chip, 0, attestationDigest(chip.key));
  return world.by(issuer, { kind: "seal.provision", uid, chip, response });
}

function bind(world: World): WalkAction | undefined {
  const found = world.pickLikely(seals, (it) => it.status === "PROVISIONED");
  const binder = found?.[1].chip.kind === "attested" ? found[1].chip.binder : undefined;
  const isBindable = (it: Unit) =>
    (it.status === "MADE" || it.status === "LIVE") &&
    isSame(it.owner, it.custodian) &&
    (binder === undefined || isSame(it.owner, binder));
  const target = world.pickLikely(units, isBindable);
  if (found === undefined || target === undefined) return undefined;
  const [[seal, { chip, counter }], [unit, { owner }]] = [found, target];
  const slot = world.pick(["lid", "lid", "base"]);
  const response = chipResponse(world, chip, counter, bindingDigest(world.chain, { seal, unit, slot }));
  return world.by(owner ?? world.anyParticipant(), { kind: "seal.bind", seal, unit, slot, response });
}

function unitOf(world: World, { unit }: Seal): Unit | undefined {
  return unit === undefined ? undefined : world.find(units, unit);
}

/** Picks a proof purpose that suits the seal's status, and the participant that should submit it. */
function purposeOf(world: World, seal: Seal): { readonly purpose: ProofPurpose; readonly by: Id<"acct"> } {
  const unit = unitOf(world, seal);
  const order = unit?.order === undefined ? undefined : world.find(orders, unit.order);
  const isOpen = order !== undefined && order.status !== "SETTLED" && order.status !== "CANCELLED";
  if (seal.status === "BOUND") {
    const { activation, inspector, buyer, maker } = order?.terms ?? {};
    const isReplacement =
      seal.followsCode === true || unit?.unsealedSlots.some((it) => it === seal.slot) === true;
    const activator =
      activation === undefined || !isOpen || isReplacement
        ? undefined
        : { inspector, buyer, maker }[activation];
    const other = world.chance(0.5) ? world.withRole("certifier") : world.anyParticipant();
    return { purpose: { kind: "activate" }, by: activator ?? other };
  }
  if (order !== undefined && unit?.order !== undefined && isSame(unit.custodian, order.terms.buyer))
    return { purpose: { kind: "receive", order: unit.order }, by: order.terms.buyer };
  return { purpose: { kind: "check" }, by: world.anyParticipant() };
}

/** Picks a block that is still in the state, usually the latest. */
function recentBlock(world: World): { readonly height: Height; readonly block: Digest } | undefined {
  const last = world.height - 1;
  const height = Height.of(Math.max(world.chance(0.9) ? last : last - world.prng.below(5), 0));
  const found = world.find(blocks, height);
  if (found === undefined) return undefined;
  const isFresh = world.now - found.time <= world.parameter("proofAge");
  return isFresh || world.chance(0.1) ? { height, block: found.hash } : undefined;
}

function drawChallenge(world: World, seal: Id<"seal">, record: Seal) {
  const found = recentBlock(world);
  if (found === undefined) return undefined;
  const { purpose, by } = purposeOf(world, record);
  const request = { seal, height: found.height, salt: world.prng.bytes(16), purpose };
  return {
    question: request,
    by,
    challenge: challengeDigest(world.chain, { ...request, block: found.block, by }),
  };
}

function isLive({ status }: Seal): boolean {
  return status === "BOUND" || status === "ACTIVE";
}

function prove(world: World): WalkAction | undefined {
  const found = world.pickLikely(seals, (it) => isLive(it) && it.chip.kind !== "attested");
  const drawn = found && drawChallenge(world, ...found);
  if (found === undefined || drawn === undefined) return undefined;
  const [, { chip, counter }] = found;
  const response = chipResponse(world, chip, counter, drawn.challenge);
  return response && world.by(drawn.by, { kind: "seal.prove", ...drawn.question, response });
}

/** All verifiers use the same salt, so that their attestations refer to the same response. */
function attest(world: World): WalkAction | undefined {
  const found = world.pickLikely(seals, (it) => isLive(it) && it.chip.kind === "attested");
  const at = recentBlock(world);
  if (found === undefined || at === undefined || found[1].chip.kind !== "attested") return undefined;
  const [seal, record] = found;
  const { purpose, by } = purposeOf(world, { ...record });
  const salt = new Uint8Array(16);
  const op = {
    kind: "seal.attest",
    seal,
    height: at.height,
    salt,
    purpose,
    by,
    counter: Math.min(record.counter + 1, Number.MAX_SAFE_INTEGER),
    tampered: false,
  } as const;
  return world.by(world.pick(found[1].chip.verifiers), op);
}

function reportClone(world: World): WalkAction | undefined {
  const found = world.pickLikely(seals, (it) => it.chip.kind === "counter" && isLive(it));
  const chip = found?.[1].chip;
  if (found === undefined || chip?.kind !== "counter") return undefined;
  const signer = signerOfKey(chip.key);
  const signedResponse = (digest: Digest) => {
    const reading = { counter: 5, tampered: false };
    const signature = signer.sign(counterDigest(world.chain, digest, reading));
    return { digest, response: { kind: "counter", ...reading, signature } } as const;
  };
  const first = signedResponse(world.digest());
  const second = world.chance(0.9) ? signedResponse(world.digest()) : first;
  return world.by(world.anyParticipant(), { kind: "seal.reportClone", seal: found[0], first, second });
}

function reportSeal(world: World): WalkAction | undefined {
  const found = world.pickLikely(seals, (it) => it.status === "ACTIVE");
  if (found === undefined) return undefined;
  const [seal, record] = found;
  const unit = unitOf(world, record);
  const order = unit?.order === undefined ? undefined : world.find(orders, unit.order);
  const by =
    world.pick([unit?.owner, unit?.custodian, record.issuer, order?.terms.buyer]) ?? world.anyParticipant();
  return world.by(by, { kind: "seal.report", seal, currency: world.currency(), digest: world.digest() });
}

function clear(world: World): WalkAction | undefined {
  const found = world.pickLikely(seals, (it) => it.status === "SUSPECT");
  const roster = world.find(arbiterRoster, SINGLETON_KEY) ?? [];
  if (found === undefined) return undefined;
  const by = roster.length === 0 ? world.anyParticipant() : world.pick(roster);
  const op = {
    kind: "seal.clear",
    seal: found[0],
    isGenuine: world.chance(0.5),
    digest: world.digest(),
  } as const;
  return world.by(by, op);
}

/** Builds a status change sent by the unit's owner or the seal's issuer. */
function statusChange(
  kind: Extract<Op["kind"], "seal.suspend" | "seal.resume" | "seal.retire">,
  ...statuses: readonly Seal["status"][]
): (world: World) => WalkAction | undefined {
  return (world) => {
    const found: SealEntry | undefined = world.pickLikely(seals, (it) => statuses.includes(it.status));
    if (found === undefined) return undefined;
    const [seal, record] = found;
    const owner = unitOf(world, record)?.owner ?? record.issuer;
    const by = world.pick([owner, owner, record.issuer]);
    return world.by(by, { kind, seal });
  };
}

export const sealActions: ActionTable<keyof (typeof sealsModule)["operations"]> = {
  "seal.provision": [4, provision],
  "seal.bind": [5, bind],
  "seal.prove": [9, prove],
  "seal.attest": [3, attest],
  "seal.reportClone": [0.5, reportClone],
  "seal.report": [1, reportSeal],
  "seal.clear": [1, clear],
  "seal.suspend": [0.6, statusChange("seal.suspend", "ACTIVE")],
  "seal.resume": [1, statusChange("seal.resume", "SUSPENDED")],
  "seal.retire": [
    0.7,
    statusChange("seal.retire", "ACTIVE", "TAMPERED", "SUSPENDED", "PROVISIONED", "SUSPECT"),
  ],
};
