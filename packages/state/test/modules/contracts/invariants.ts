/** State invariants of service contracts (SC-2, SC-3, SC-6, SC-12). */
import { bytesToHex, type Id } from "@touchmark/core";
import { holds, isSameId, type StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import {
  type Contract,
  contractStatements,
  contracts,
  rightsOfUse,
} from "../../../src/modules/contracts/records.ts";
import { units } from "../../../src/records/units.ts";

/** The timer that ends each status of an open contract. */
export const CONTRACT_TIMERS: Readonly<Partial<Record<Contract["status"], string>>> = {
  OFFERED: "contract.offerExpires",
  ACTIVE: "contract.periodEnds",
  SUSPENDED: "contract.periodEnds",
  ENDED: "contract.returnEnds",
  RETURNED: "contract.reviewEnds",
  DISPUTED: "contract.rulingTermEnds",
};

function isRunning(contract: Contract | undefined): boolean {
  return contract?.status === "ACTIVE" || contract?.status === "SUSPENDED";
}

export function contractViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  const violations: string[] = [];
  const all = [...readAll(reader, contracts)];
  if (all.length === 0) return violations;
  const owners = [...readAll(reader, holds)].flatMap(([, { owner }]) =>
    owner.kind === "object" ? [owner.id] : [],
  );
  for (const [id, contract] of all) {
    const owned = owners.filter((it) => isSameId(it, id)).length;
    const faults = [
      ...moneyFaults(view, contract, owned),
      ...unitFaults(view, id, contract),
      ...statementFaults(view, id, contract),
    ];
    violations.push(...faults.map((it) => `contract ${bytesToHex(id)}: ${it}`));
  }
  for (const [id, { contract }] of readAll(reader, rightsOfUse))
    if (!isRunning(view.get(contracts, contract)))
      violations.push(`unit ${bytesToHex(id)}: a right of use without a running contract`);
  for (const [id, { contract }] of readAll(reader, units))
    if (contract !== undefined && view.get(contracts, contract)?.until === undefined)
      violations.push(`unit ${bytesToHex(id)}: locked by a contract that has ended`);
  return violations;
}

function* moneyFaults(view: StateView, contract: Contract, owned: number): Iterable<string> {
  const { terms, status, until, account, escrow, fees, dispute, outcome } = contract;
  const isOpen = CONTRACT_TIMERS[status] !== undefined;
  if (isOpen !== (until !== undefined)) yield `status ${status} does not match the deadline`;
  if ((status === "CLOSED") !== (outcome !== undefined)) yield `status ${status} does not match the outcome`;
  if (dispute?.until === undefined && account?.held) yield "charges are held without an open dispute";
  if (dispute?.until !== undefined && !isOpen) yield "a dispute outlasts the contract";
  if (status === "DISPUTED" && dispute?.until !== until) yield "its dispute has another deadline";
  for (const [name, hold, expected] of [
    ["escrow", escrow, isOpen && account ? account.funds + account.held + terms.deposit : 0],
    ["the provider's fee", fees.provider, isOpen && fees.provider ? terms.arbiterFee : 0],
    ["the customer's fee", fees.customer, isOpen && fees.customer ? terms.arbiterFee : 0],
  ] as const) {
    const left = hold === undefined ? 0 : (view.get(holds, hold)?.left ?? -1);
    if (left !== expected) yield `${name} holds ${left}, expected ${expected}`;
  }
  const referenced = [escrow, fees.provider, fees.customer].filter((it) => it !== undefined).length;
  if (referenced !== owned) yield `owns ${owned} holds but references ${referenced}`;
}

function* unitFaults(view: StateView, id: Id<"ctrt">, contract: Contract): Iterable<string> {
  const { terms, until, status } = contract;
  if (until === undefined) return;
  const unit = view.get(units, terms.unit);
  if (!isSameId(unit?.contract, id)) yield "its unit is not locked";
  if (unit?.status !== "LIVE" || !isSameId(unit.owner, terms.provider) || unit.lien !== undefined)
    yield "its unit is not a LIVE, unpledged unit of the provider";
  const right = view.get(rightsOfUse, terms.unit);
  if (isRunning(contract) && !(isSameId(right?.contract, id) && isSameId(right?.holder, terms.customer)))
    yield "its customer has no right of use";
  if (isRunning(contract) && (status === "ACTIVE") !== (right !== undefined && right.until >= until))
    yield `status ${status} does not match the right of use`;
}

/** The statements follow each other without gaps, and add up to the account. */
function* statementFaults(
  view: StateView,
  id: Id<"ctrt">,
  { terms, account, status }: Contract,
): Iterable<string> {
  if (account === undefined) return;
  let [time, paid, held, charged] = [account.start, 0n, 0n, 0n];
  for (let number = 1; number <= account.statements; number++) {
    const it = view.get(contractStatements, { contract: id, number });
    if (it === undefined || it.from !== time) return yield `statement ${number} is missing or leaves a gap`;
    if (number <= account.periods && (it.charge < terms.minimum || it.charge > terms.cap))
      yield `statement ${number} charges ${it.charge}, outside the minimum and the cap`;
    time = it.to;
    paid += BigInt(it.paid);
    held += BigInt(it.held);
    charged += BigInt(it.charge) + BigInt(it.lateCharge) - BigInt(it.correction) - BigInt(it.credit);
  }
  if (account.paid < paid || account.paid + account.held > paid + held)
    yield `the statements paid ${paid} and held ${held}, and the account paid ${account.paid}`;
  const accounted = account.paid + account.held + account.waived + account.arrears - account.overpaid;
  if (status !== "CLOSED" && charged !== BigInt(accounted))
    yield `the statements charge ${charged}, which does not match the payments and arrears`;
  if (account.statements === account.settled && charged > BigInt(terms.cap) * BigInt(account.settled))
    yield `the statements charge ${charged}, more than the cap for every period`;
}
