/** L-57: the operations that a participant can still send when its storage budget or quota is used up. */
import { decode, isRejection, must, type Schema } from "@touchmark/core";
import type { Operation } from "../module.ts";
import type { Named, Registry } from "../registry.ts";
import { type Envelope, operationsHeaderOf, type Transaction } from "../transaction.ts";
import type { ReserveShare } from "./budgets.ts";

/** Always allowed, but sent by programs so often that they would use up the reserve. */
const ROUTINE_OPERATIONS: ReadonlySet<string> = new Set([
  "meter.submit",
  "channel.anchor",
  "file.reportMissing",
  "contract.fund",
]);

/** The essential operations that are not always allowed, by purpose. */
export const ESSENTIAL_OPERATIONS: ReadonlySet<string> = new Set([
  // Settlement and refunds.
  "order.propose",
  "rfq.choose",
  "rfq.cancel",
  "reward.approve",
  "receivable.redeem",
  "advance.repay",
  "advance.consent",
  "participant.close",
  // Disputes.
  "design.contest",
  "seal.report",
  "evidence.deposit",
  "evidence.submit",
  // The documents of disputes and recalls.
  "file.register",
  "file.grant",
  // Recalls.
  "recall.open",
  "recall.fund",
  "recall.offerRemedy",
  "recall.withdraw",
  "lot.block",
  "unit.flag",
  // Revocation of keys.
  "participant.rotate",
  "participant.setMessageKey",
  "participant.setRecoveryKey",
  "participant.setRecoveryCode",
  "participant.recover",
  "participant.recoverSecond",
  "session.revoke",
  "notification.set",
  "machine.rotate",
  "machine.suspend",
  "machine.retire",
  "seal.suspend",
  "seal.retire",
  "file.replace",
  // Revocation of rights.
  "participant.suspend",
  "participant.withdraw",
  "credential.revoke",
  "accreditation.suspend",
  "accreditation.revoke",
  "programme.suspend",
  "programme.revoke",
  "certificate.revoke",
  "licence.revoke",
  "offer.withdraw",
  "design.rescind",
  "file.revoke",
  "gtin.revokePrefix",
  "gtin.deauthorize",
  "pay.freeze",
  // A server adds this to any transaction.
  "pay.cap",
]);

/**
 * A participant must be able to pay and to sign in to the web app. A program can send these without end, so they
 * get only half of the reserve, and only one at a time. The other half remains for disputes and revocations.
 */
export const BASIC_OPERATIONS: ReadonlySet<string> = new Set([
  "pay.transfer",
  "contract.fund",
  "session.grant",
]);

/** The size limit of an essential transaction with several operations. A single one is limited by its format. */
const ESSENTIAL_BYTES_MAX = 8 * 1_024;

function isEssentialOperation({ name, alwaysAllowed }: Operation): boolean {
  return ESSENTIAL_OPERATIONS.has(name) || (alwaysAllowed === true && !ROUTINE_OPERATIONS.has(name));
}

/** L-9: whether the transaction is one essential operation, alone or after its approval. Its format bounds its work. */
export function isSingleEssential(registry: Registry, ops: readonly Named[]): boolean {
  const count = ops[0]?.kind === "approval.approve" ? 2 : 1;
  const isCapped = ops.length === count + 1 && ops[count]?.kind === "pay.cap";
  const last = ops.length === count || isCapped ? ops[count - 1] : undefined;
  return last !== undefined && isEssentialOperation(registry.operation(last.kind));
}

function shareOfSingle(operation: Operation): ReserveShare {
  if (isEssentialOperation(operation)) return "all";
  if (operation.name === "delegation.renewDevices") return "renewals";
  return BASIC_OPERATIONS.has(operation.name) ? "half" : "none";
}

export function reserveShareOf(
  registry: Registry,
  { ops, bytes }: Pick<Transaction, "ops" | "bytes">,
): ReserveShare {
  const operations = ops.map(({ kind }) => registry.operation(kind));
  if (operations.length === 1) return shareOfSingle(must(operations[0], "the only operation"));
  return bytes <= ESSENTIAL_BYTES_MAX && operations.every(isEssentialOperation) ? "all" : "none";
}

/** `reserveShareOf` for unverified bytes. It decodes no large transaction, so a flood of them costs little time. */
export function reserveShareOfBody(
  registry: Registry,
  envelope: Schema<Envelope>,
  body: Uint8Array,
): ReserveShare {
  const header = operationsHeaderOf(body);
  const first = registry.operations.find((it) => it.number === header?.first);
  if (first === undefined) return "none";
  if (header?.count === 1) return shareOfSingle(first);
  if (!isEssentialOperation(first) || body.length > ESSENTIAL_BYTES_MAX) return "none";
  const decoded = decode(envelope, body);
  return isRejection(decoded) ? "none" : reserveShareOf(registry, { ops: decoded.ops, bytes: body.length });
}
