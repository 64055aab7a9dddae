/** N-614: seals whose chip is an NFC tag. The tag cannot sign, so its verifiers attest each tap (SE-5). */

import { findTappedSeal, InputError, ignoreDenial, newTapSalt, op, tapDigest } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { bytesToHex, equalBytes, hexToBytes, type Id, idToText } from "@touchmark/core";
import { type Order, orders, type ProofPurpose, publicSeals, seals, sealUids, units } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { unitFields, wherePrivate } from "../../fields/units.ts";
import { acknowledgeWarningsField } from "../../fields/warnings.ts";
import { requireStatus } from "../../records/checks.ts";
import { namedSeals, namedUnits } from "../../records/production-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { sealsOnUnits } from "../../shared/chips/seal-scans.ts";
import { submitTap } from "../../shared/chips/submit-tap.ts";
import { canAct, requireOrderFor } from "../trade/order-checks.ts";
import { adviseDispute, confirmationOf, confirmRelease, paymentText } from "../trade/order-delivery.ts";
import { isSealable, SLOT_FIELD } from "./seal-fields.ts";

const UID_BYTES = 7;

/** Accepts the separators that NFC tools print, as in 04:DE:5F:1E:AC:C0:40. */
export function parseTagUid(text: string): Uint8Array {
  const uid = hexToBytes(text.replaceAll(/[: ]/g, "").toLowerCase());
  if (uid?.length === UID_BYTES) return uid;
  throw new InputError(
    `invalid tag UID ${JSON.stringify(text)}`,
    `Expected ${2 * UID_BYTES} hex digits, such as 04DE5F1EACC040.`,
  );
}

const UID_FIELD = field
  .parsed<Uint8Array>("Tag UID", "The tag's 14 hex digits", {
    parse: parseTagUid,
    display: (it) => bytesToHex(it).toUpperCase(),
  })
  .positional();

/** SE-1: a seal issuer registers an NFC tag as a blank seal. */
export const registerTag = task({
  name: "unit.ntag.register",
  operations: ["seal.provision"],
  audience: ["sealIssuer"],
  title: "Register an NFC tag",
  summary: "Register a tag as a blank seal, as a seal issuer",
  details:
    "Each verifier needs the role sealVerifier, and must be independent of the maker and of the others.",
  examples: ["04DE5F1EACC040 --verifier auditor --maker mia --as sealer"],
  input: {
    uid: UID_FIELD,
    verifiers: field
      .participant("Verifiers", "Who checks the tag's taps", "sealVerifier")
      .list()
      .flag("verifier"),
    maker: field.participant("Maker", "The only participant who may attach the tag", "maker"),
    threshold: field
      .integer("Threshold", "How many verifiers must attest each tap", 1, Number.MAX_SAFE_INTEGER)
      .default("1"),
  },
  async execute(_, { uid, verifiers, maker: binder, threshold }, run) {
    const chip = { kind: "attested", verifiers, threshold, binder } as const;
    const receipt = await run.submitOnly(() => op("seal.provision", { uid, chip, response: undefined }));
    return receipt.event("seal.provisioned").seal;
  },
  report: ({ shown }) => ({
    message: "Registered the tag.",
    next: [{ ...suggest("unit.ntag.attach", undefined, { uid: shown.uid }), by: shown.maker }],
  }),
  output: (out) => ({ seal: out.id("Seal", "seal", (it) => it.result) }),
});

/** SE-3: binds a registered tag to a unit. */
export const attachTag = task({
  name: "unit.ntag.attach",
  operations: ["seal.bind"],
  title: "Attach an NFC tag",
  summary: "Attach a registered tag to a unit",
  examples: ["04DE5F1EACC040 WHEEL-HUB-1 --as mia"],
  input: {
    uid: UID_FIELD,
    ...unitFields({ where: wherePrivate((it, viewer) => viewer.isMe(it.maker) && isSealable(it, viewer)) }),
    slot: SLOT_FIELD,
  },
  async execute(client, { uid, unit, slot }, run) {
    const seal = await client.get(sealUids, uid).catch(ignoreDenial);
    const name = `tag ${bytesToHex(uid).toUpperCase()}`;
    if (seal === undefined) {
      throw new InputError(
        `${name} is not registered`,
        "A seal issuer must register it for you first.",
        "NOT_FOUND",
      );
    }
    await run.submitOnly(async () => {
      const { status } = await client.require(namedSeals, seal);
      requireStatus(name, status, ["PROVISIONED"], "A tag can be attached only once. Use another tag.");
      return op("seal.bind", { seal, unit, slot, response: undefined });
    });
    return seal;
  },
  report: () => ({
    message: "Attached the tag. It must now be activated with a tap.",
    next: [{ ...suggest("unit.ntag.activate"), by: "the inspector" }],
  }),
  output: (out) => ({ seal: out.id("Seal", "seal", (it) => it.result) }),
});

interface SealTap {
  readonly seal: Id<"seal">;
  readonly url: string;
}

const TAP_FIELDS = {
  tap: field.text("Tap", "The URL of an unused tap").positional(),
  /** The seal that the user was shown. Without it, the tap's verifier names the seal. */
  seal: field.provided<Id<"seal">>("Seal", (it) => it).optional(),
};

async function tapOf({ tap: url, seal }: Values<typeof TAP_FIELDS>): Promise<SealTap> {
  return { url, seal: seal ?? (await findTappedSeal(url)) };
}

async function unitOfSeal(client: TaskClient, seal: Id<"seal">, expected: "BOUND" | "ACTIVE") {
  const record = await client.get(publicSeals, seal);
  const name = shortId("seal", seal);
  if (record?.unit === undefined) {
    throw new InputError(
      `seal ${name} is not attached to a unit`,
      "Do not accept the item as genuine.",
      "NOT_FOUND",
    );
  }
  const advice =
    record.status === "BOUND"
      ? "Activate it with this tap, then tap the tag again."
      : "Check the seal's state.";
  requireStatus(`seal ${name}`, record.status, [expected], advice);
  return record.unit;
}

async function submitSignedTap(client: TaskClient, { seal, url }: SealTap, purpose: ProofPurpose) {
  client.stopDryRunBefore("send the tap to its verifier");

  const signer = await client.participantSigner();
  const statement = { url, salt: newTapSalt(), purpose };
  const signature = await signer.sign(tapDigest(client.chainId, seal, statement));
  const requester = { participant: await client.me(), signature };

  const outcome = await submitTap(client, seal, { ...statement, requester });
  if (outcome.kind === "replayed") {
    throw new InputError("this tap URL has been used before", "Tap the tag again.", "TAP_REPLAYED");
  }

  const status = (await client.get(publicSeals, seal))?.status;
  if (outcome.kind === "attested" && status === "ACTIVE") return;
  // The ledger records an open tamper loop as a successful transaction.
  throw new InputError(
    status === "TAMPERED" ? "the tag's tamper loop is open" : "the verifier did not attest the tap",
    "Do not accept the item as genuine.",
    "NOT_GENUINE",
    { fix: suggest("unit.seal.show", idToText("seal", seal)) },
  );
}

export const activateByTap = task({
  name: "unit.ntag.activate",
  localReason: "chip",
  operations: ["seal.attest"],
  title: "Activate the seal",
  summary: "Confirm with a tap that a new tag is on the right unit",
  examples: ["tap.txt --as ivo"],
  input: TAP_FIELDS,
  async execute(client, input) {
    const tap = await tapOf(input);
    const { serial } = await client.require(namedUnits, await unitOfSeal(client, tap.seal, "BOUND"));
    const notes = ["You confirm that the tag that you tapped is on this unit."];
    await client.confirmNow({ title: `Activate the seal of ${serial}`, lines: [], notes });
    await submitSignedTap(client, tap, { kind: "activate" });
    return tap.seal;
  },
  report: "Activated the seal.",
  output: (out) => ({ seal: out.id("Seal", "seal", (it) => it.result) }),
});

/** Whether the buyer gave the latest proof of each of the order's other seals. */
async function isLastSeal(client: TaskClient, order: Order, tapped: Id<"seal">): Promise<boolean> {
  for (const { seal } of await sealsOnUnits(client, order.units)) {
    if (equalBytes(seal, tapped)) continue;
    const { lastProof } = await client.require(seals, seal);
    if (lastProof === undefined || !equalBytes(lastProof.by, order.terms.buyer)) return false;
  }
  return true;
}

export const receiveByTap = task({
  name: "unit.ntag.receive",
  localReason: "chip",
  operations: ["seal.attest", "order.confirm"],
  title: "Confirm receipt",
  summary: "Confirm the receipt of a unit with a tap, as its buyer",
  details: "Take custody first. The tap of the order's last seal also releases the payment.",
  examples: ["tap.txt --as cy"],
  input: { ...TAP_FIELDS, acknowledgeWarnings: acknowledgeWarningsField },
  async execute(client, input, run) {
    const tap = await tapOf(input);
    const unit = await unitOfSeal(client, tap.seal, "ACTIVE");
    const { order: id, serial } = await client.require(units, unit);
    if (id === undefined) {
      throw new InputError(`${serial} has no order`, "There is no receipt to confirm.", "NOT_FOUND");
    }

    const order = await requireOrderFor(client, id, "receive", "confirm");
    if (!order.received.some((it) => equalBytes(it, unit))) {
      throw new InputError(
        `you have not accepted custody of ${serial}`,
        "Check the tag with a tap first. Then take custody only, and tap again.",
        "NOT_RECEIVED",
        { fix: suggest("order.receive", idToText("ordr", id), { isCustodyOnly: "true" }) },
      );
    }

    const prove = () => submitSignedTap(client, tap, { kind: "receive", order: id }).catch(adviseDispute(id));
    const completesOrder =
      (await canAct(client, order, "confirm")) && (await isLastSeal(client, order, tap.seal));
    if (!completesOrder) {
      await prove();
      return { status: order.status, payment: "Other seals of the order still need a tap." };
    }

    const retry = suggest("order.confirm", idToText("ordr", id));
    const confirmation = await confirmationOf(client, id, order, input.acknowledgeWarnings, retry);
    await confirmRelease(client, order);

    if (!(await run.isSigned("confirm"))) await prove();
    await run.submit("confirm", () => confirmation);
    return {
      status: (await client.require(orders, id)).status,
      payment: await paymentText(client, id, true),
    };
  },
  report: ({ result }) => `Confirmed receipt. ${result.payment}`,
  output: (out) => ({ status: out.text("Status", (it) => it.result.status) }),
});
