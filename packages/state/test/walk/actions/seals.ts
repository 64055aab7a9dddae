import { type Digest, Height, type Id } from "@touchmark/core";
import { blocks } from "../../../src/engine/block-ring.ts";
import type { Op } from "../../../src/modules/all.ts";
import { possessionDigest } from "../../../src/modules/identity/key-registry.ts";
import { type ChipResponse, counterDigest } from "../../../src/modules/seals/chip.ts";
import { bindingDigest, deviceAttestationContext } from "../../../src/modules/seals/lifecycle.ts";
import type { sealsModule } from "../../../src/modules/seals/module.ts";
import { challengeDigest, type ProofPurpose } from "../../../src/modules/seals/proofs.ts";
import { arbiterRoster } from "../../../src/records/governance.ts";
import { orders } from "../../../src/records/orders.ts";
import { type Chip, type Seal, seals } from "../../../src/records/seals.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import { SINGLETON_KEY } from "../../../src/store/keyspace.ts";
import { chipSignerOf, signerOfKey } from "../keys.ts";
import { type Deed, type Deeds, type Entry, isSame, type World } from "../world.ts";

type SealEntry = Entry<Id<"seal">, Seal>;

/** A chip that answers; mostly it counts up, and is whole. */
function answerOf(world: World, chip: Chip, last: number, digest: Uint8Array): ChipResponse | undefined {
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
    const binder = world.mostly(units, (it) => it.status === "MADE")?.[1].owner ?? world.anybody();
    return { kind: "attested", verifiers, threshold: world.chance(0.9) ? verifiers.length : 1, binder };
  }
  const algorithm = world.pick(["ed25519", "p256"] as const);
  const { publicKey: key } = chipSignerOf(`${world.prng.below(60)}`, algorithm);
  return { kind: world.pick(["challenge", "counter"] as const), algorithm, key };
}

function provisioning(world: World): Deed {
  const issuer = world.withRole("sealIssuer");
  const chip = newChip(world);
  const uid = world.prng.bytes(7);
  const birth = (key: Uint8Array) =>
    possessionDigest(world.chain, "seal", key, deviceAttestationContext(issuer, uid));
  const response = chip.kind === "attested" ? undefined : answerOf(world, chip, 0, birth(chip.key));
  return world.by(issuer, { kind: "seal.provision", uid, chip, response });
}

function binding(world: World): Deed | undefined {
  const found = world.mostly(seals, (it) => it.status === "PROVISIONED");
  const binder = found?.[1].chip.kind === "attested" ? found[1].chip.binder : undefined;
  const isFit = (it: Unit) =>
    (it.status === "MADE" || it.status === "LIVE") &&
    isSame(it.owner, it.custodian) &&
    (binder === undefined || isSame(it.owner, binder));
  const on = world.mostly(units, isFit);
  if (found === undefined || on === undefined) return undefined;
  const [[seal, { chip, counter }], [unit, { owner }]] = [found, on];
  const slot = world.pick(["lid", "lid", "base"]);
  const response = answerOf(world, chip, counter, bindingDigest(world.chain, { seal, unit, slot }));
  return world.by(owner ?? world.anybody(), { kind: "seal.bind", seal, unit, slot, response });
}

function unitOf(world: World, { unit }: Seal): Unit | undefined {
  return unit === undefined ? undefined : world.find(units, unit);
}

/** What a seal may be asked, and who would ask. */
function purposeOf(world: World, seal: Seal): { readonly purpose: ProofPurpose; readonly by: Id<"acct"> } {
  const unit = unitOf(world, seal);
  const order = unit?.order === undefined ? undefined : world.find(orders, unit.order);
  const isOpen = order !== undefined && order.status !== "SETTLED" && order.status !== "CANCELLED";
  if (seal.status === "BOUND") {
    const { activation, inspector, buyer, maker } = order?.terms ?? {};
    const named = activation === undefined || !isOpen ? undefined : { inspector, buyer, maker }[activation];
    const other = world.chance(0.5) ? world.withRole("certifier") : world.anybody();
    return { purpose: { kind: "activate" }, by: named ?? other };
  }
  if (order !== undefined && unit?.order !== undefined && isSame(unit.custodian, order.terms.buyer))
    return { purpose: { kind: "receive", order: unit.order }, by: order.terms.buyer };
  return { purpose: { kind: "check" }, by: world.anybody() };
}

/** A block that the state still knows; mostly the newest. */
function blockOf(world: World): { readonly height: Height; readonly block: Digest } | undefined {
  const last = world.height - 1;
  const height = Height.of(Math.max(world.chance(0.9) ? last : last - world.prng.below(5), 0));
  const found = world.find(blocks, height);
  if (found === undefined) return undefined;
  const isFresh = world.now - found.time <= world.parameter("proofAge");
  return isFresh || world.chance(0.1) ? { height, block: found.hash } : undefined;
}

function asking(world: World, seal: Id<"seal">, record: Seal) {
  const found = blockOf(world);
  if (found === undefined) return undefined;
  const { purpose, by } = purposeOf(world, record);
  const question = { seal, height: found.height, salt: world.prng.bytes(16), purpose };
  return { question, by, challenge: challengeDigest(world.chain, { ...question, block: found.block, by }) };
}

function isLive({ status }: Seal): boolean {
  return status === "BOUND" || status === "ACTIVE";
}

function proving(world: World): Deed | undefined {
  const found = world.mostly(seals, (it) => isLive(it) && it.chip.kind !== "attested");
  const asked = found && asking(world, ...found);
  if (found === undefined || asked === undefined) return undefined;
  const [, { chip, counter }] = found;
  const response = answerOf(world, chip, counter, asked.challenge);
  return response && world.by(asked.by, { kind: "seal.prove", ...asked.question, response });
}

/** The same salt for all verifiers, so that they speak of one response. */
function attesting(world: World): Deed | undefined {
  const found = world.mostly(seals, (it) => isLive(it) && it.chip.kind === "attested");
  const at = blockOf(world);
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
    counter: record.counter + 1,
    tampered: false,
  } as const;
  return world.by(world.pick(found[1].chip.verifiers), op);
}

function accusing(world: World): Deed | undefined {
  const found = world.mostly(seals, (it) => it.chip.kind === "counter" && isLive(it));
  const chip = found?.[1].chip;
  if (found === undefined || chip?.kind !== "counter") return undefined;
  const signer = signerOfKey(chip.key);
  const said = (digest: Digest) => {
    const reading = { counter: 5, tampered: false };
    const signature = signer.sign(counterDigest(world.chain, digest, reading));
    return { digest, response: { kind: "counter", ...reading, signature } } as const;
  };
  const first = said(world.digest());
  const second = world.chance(0.9) ? said(world.digest()) : first;
  return world.by(world.anybody(), { kind: "seal.reportClone", seal: found[0], first, second });
}

function reporting(world: World): Deed | undefined {
  const found = world.mostly(seals, (it) => it.status === "ACTIVE");
  if (found === undefined) return undefined;
  const [seal, record] = found;
  const unit = unitOf(world, record);
  const order = unit?.order === undefined ? undefined : world.find(orders, unit.order);
  const by = world.pick([unit?.owner, unit?.custodian, record.issuer, order?.terms.buyer]) ?? world.anybody();
  return world.by(by, { kind: "seal.report", seal, currency: world.currency(), digest: world.digest() });
}

function clearing(world: World): Deed | undefined {
  const found = world.mostly(seals, (it) => it.status === "SUSPECT");
  const roster = world.find(arbiterRoster, SINGLETON_KEY) ?? [];
  if (found === undefined) return undefined;
  const by = roster.length === 0 ? world.anybody() : world.pick(roster);
  const op = {
    kind: "seal.clear",
    seal: found[0],
    isGenuine: world.chance(0.5),
    digest: world.digest(),
  } as const;
  return world.by(by, op);
}

/** By whoever has a say in it. */
function keeping(
  kind: Extract<Op["kind"], "seal.suspend" | "seal.resume" | "seal.retire">,
  ...statuses: readonly Seal["status"][]
): (world: World) => Deed | undefined {
  return (world) => {
    const found: SealEntry | undefined = world.mostly(seals, (it) => statuses.includes(it.status));
    if (found === undefined) return undefined;
    const [seal, record] = found;
    const owner = unitOf(world, record)?.owner ?? record.issuer;
    const by = record.suspendedBy ?? world.pick([owner, owner, record.issuer]);
    return world.by(by, { kind, seal });
  };
}

/** Seals: provisioned, bound, proven in every way, doubted, cleared, kept. */
export const sealDeeds: Deeds<keyof (typeof sealsModule)["operations"]> = {
  "seal.provision": [4, provisioning],
  "seal.bind": [5, binding],
  "seal.prove": [9, proving],
  "seal.attest": [3, attesting],
  "seal.reportClone": [0.5, accusing],
  "seal.report": [1, reporting],
  "seal.clear": [1, clearing],
  "seal.suspend": [0.6, keeping("seal.suspend", "ACTIVE")],
  "seal.resume": [1, keeping("seal.resume", "SUSPENDED")],
  "seal.retire": [0.7, keeping("seal.retire", "ACTIVE", "TAMPERED", "SUSPENDED", "PROVISIONED", "SUSPECT")],
};
