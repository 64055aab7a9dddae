/** State invariants of warranty claims. */
import { bytesToHex, type Id } from "@touchmark/core";
import { holds, isSameId } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import type { Price } from "../../src/records/materials.ts";
import { openWarrantyClaims, unhonouredWarranties, warrantyClaims } from "../../src/records/warranties.ts";

export function warrantyViolations(reader: Reader): readonly string[] {
  return [...claimFaults(reader)];
}

/** Whether the hold has exactly this amount from this payer. No amount means no hold. */
export function isHeld(reader: Reader, id: Id<"hold"> | undefined, payer: Uint8Array, money: Price): boolean {
  const hold = id && viewOf(reader).get(holds, id);
  if (money === undefined || hold === undefined) return money === undefined && id === undefined;
  return isSameId(hold.payer, payer) && hold.currency === money.currency && hold.left === money.amount;
}

function* claimFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  const unhonoured = new Map<string, number>();
  for (const [id, it] of readAll(reader, warrantyClaims)) {
    const { unit, claimant, warrantor, fee, status } = it;
    const name = `warranty claim ${bytesToHex(id)}: ${status}`;
    const isOpen = ["OPEN", "ANSWERED", "DISPUTED"].includes(status);
    if (
      isOpen !== (it.until !== undefined) ||
      isOpen !== isSameId(view.get(openWarrantyClaims, { unit, claimant }), id)
    )
      yield `${name} does not match its deadline or the index of open claims`;
    const isStaked =
      isHeld(reader, it.warrantorStake, warrantor, isOpen && status !== "OPEN" ? fee : undefined) &&
      isHeld(reader, it.claimantStake, claimant, status === "DISPUTED" ? fee : undefined);
    if (!isStaked) yield `${name} does not match its stakes`;
    if (status !== "UNHONOURED") continue;
    unhonoured.set(bytesToHex(warrantor), (unhonoured.get(bytesToHex(warrantor)) ?? 0) + 1);
    if (view.get(unhonouredWarranties, warrantor) === undefined) yield `${name} is not counted`;
  }
  for (const [id, count] of readAll(reader, unhonouredWarranties))
    if (count > (unhonoured.get(bytesToHex(id)) ?? 0))
      yield `${bytesToHex(id)} has more unhonoured warranties than claims`;
}
