/** N-614: seals whose chip is an NFC tag. The tag cannot sign, so its verifiers attest each tap (SE-5). */

import { InputError, newTapSalt, op, tapDigest } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { bytesToHex, equalBytes, type Id } from "@touchmark/core";
import {
  orders,
  type ProofPurpose,
  publicSeals,
  publicUnits,
  seals,
  sealUids,
  units,
} from "@touchmark/state";
import { submitTap } from "../chips/submit-tap.ts";
import { requireActingAs, requireOwnRole, requireStatus } from "../records/checks.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { ORDER_ACTIONS, requireOrderFor } from "../trade/order-checks.ts";
import { confirmRelease, type OrderProgress } from "../trade/order-delivery.ts";

export interface RegisterTagInput {
  readonly uid: Uint8Array;
  readonly verifiers: readonly Id<"acct">[];
  readonly threshold: number;
  /** The only participant who may attach the tag to a unit. */
  readonly binder: Id<"acct">;
}

/** SE-1: registers a tag as a blank seal. */
export async function registerTag(client: WorkflowClient, input: RegisterTagInput): Promise<Id<"seal">> {
  const { uid, ...chip } = input;
  const receipt = await client.submit("seal.registerTag", input, async () => {
    await requireOwnRole(client, "sealIssuer");
    return op("seal.provision", { uid, chip: { kind: "attested", ...chip }, response: undefined });
  });
  return receipt.id("seal", "seal.provisioned", "seal");
}

export interface AttachTagInput {
  readonly uid: Uint8Array;
  readonly unit: Id<"unit">;
  readonly slot: string;
}

/** SE-3: attaches a registered tag to a unit. The seal must then be activated with a tap. */
export async function attachTag(client: WorkflowClient, input: AttachTagInput): Promise<Id<"seal">> {
  const { uid, unit, slot } = input;
  const seal = await client.get(sealUids, uid);
  const name = `tag ${bytesToHex(uid).toUpperCase()}`;
  if (seal === undefined)
    throw new InputError(
      `${name} is not registered`,
      "A seal issuer must run `touchmark ntag register` first.",
      "NOT_FOUND",
    );
  await client.submit("seal.attachTag", input, async () => {
    const { status } = (await client.get(publicSeals, seal)) ?? (await client.require(seals, seal));
    requireStatus(name, status, ["PROVISIONED"], "A tag can be attached only once. Use another tag.");
    const { chip } = await client.require(seals, seal);
    if (chip.kind === "attested") await requireActingAs(client, [chip.binder], `attach ${name}`);
    return op("seal.bind", { seal, unit, slot, response: undefined });
  });
  return seal;
}

export interface SealTap {
  readonly seal: Id<"seal">;
  /** The URL that the tag produced. It must be unused. */
  readonly url: string;
}

async function unitOfSeal(client: WorkflowClient, seal: Id<"seal">, expected: "BOUND" | "ACTIVE") {
  const record = await client.get(publicSeals, seal);
  const name = shortId("seal", seal);
  if (record?.unit === undefined)
    throw new InputError(
      `seal ${name} is not attached to a unit`,
      "Do not accept the item as genuine.",
      "NOT_FOUND",
    );
  const advice =
    record.status === "BOUND"
      ? "Activate it with this tap, then tap the tag again."
      : `Run \`touchmark seal show ${name}\`.`;
  requireStatus(`seal ${name}`, record.status, [expected], advice);
  return record.unit;
}

async function submitSignedTap(client: WorkflowClient, { seal, url }: SealTap, purpose: ProofPurpose) {
  client.stopDryRunBefore("send the tap to its verifier");
  const step = { ops: [], signer: undefined, refusal: undefined, isAuthorization: true };
  const signer = (await client.options.review?.(step)) ?? (await client.signer());
  const statement = { url, salt: newTapSalt(), purpose };
  const signature = await signer.sign(tapDigest(client.chainId, seal, statement));
  const requester = { participant: await client.me(), signature };
  const outcome = await submitTap(client, seal, { ...statement, requester });
  if (outcome.kind === "replayed")
    throw new InputError("this tap URL has been used before", "Tap the tag again.", "TAP_REPLAYED");
  const status = (await client.get(publicSeals, seal))?.status;
  if (outcome.kind === "attested" && status === "ACTIVE") return;
  // The ledger records an open tamper loop as a successful transaction.
  throw new InputError(
    status === "TAMPERED" ? "the tag's tamper loop is open" : "the verifier did not attest the tap",
    `Do not accept the item as genuine. \`touchmark seal show ${shortId("seal", seal)}\` has the details.`,
    "NOT_GENUINE",
  );
}

/** Confirms that a new seal is on the right unit. */
export async function activateByTap(client: WorkflowClient, tap: SealTap): Promise<void> {
  const unit = await unitOfSeal(client, tap.seal, "BOUND");
  await client.confirm({
    title: `Activate the seal of ${await serialOf(client, unit)}`,
    lines: [],
    notes: ["You confirm that the tag that you tapped is on this unit."],
  });
  await submitSignedTap(client, tap, { kind: "activate" });
}

async function serialOf(client: WorkflowClient, unit: Id<"unit">): Promise<string> {
  return (await client.get(publicUnits, unit))?.serial ?? shortId("unit", unit);
}

/** The buyer's proof of receipt. The order settles once every seal of its units has one. */
export async function receiveByTap(client: WorkflowClient, tap: SealTap): Promise<OrderProgress> {
  const unit = await unitOfSeal(client, tap.seal, "ACTIVE");
  const { order: id, serial } = await client.require(units, unit);
  if (id === undefined)
    throw new InputError(`${serial} has no order`, "Check it with `touchmark ntag check`.", "NOT_FOUND");
  const order = await requireOrderFor(client, id, ORDER_ACTIONS.receive);
  // accepting the unit ends the buyer's right to a dispute without a bond, so it is a separate decision.
  if (!order.received.some((it) => equalBytes(it, unit)))
    throw new InputError(
      `you have not accepted custody of ${serial}`,
      `Check the tag with a tap first. Then run \`touchmark order receive ${shortId("ordr", id)} --custody-only\`, and tap again.`,
      "NOT_RECEIVED",
    );
  await confirmRelease(
    client,
    order,
    "The payment is released once you have tapped every seal of the order.",
  );
  await submitSignedTap(client, tap, { kind: "receive", order: id });
  return { status: (await client.require(orders, id)).status };
}
