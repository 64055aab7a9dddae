/**
 * SC-10, SC-13 to SC-15: disputes. One that opens during the term runs beside the contract's status, and decides
 * on the charges. In the status DISPUTED it also decides on the deposit, and its end closes the contract.
 */
import {
  Amount,
  addNanos,
  boolean,
  digestSchema,
  equalBytes,
  type Id,
  must,
  optional,
} from "@touchmark/core";
import {
  addDependent,
  type Context,
  check,
  choice,
  fromNow,
  HOLDING_CODES,
  holdFor,
  operation,
  postponeUntil,
  removeDependent,
  requireActing,
  timer,
} from "@touchmark/engine";
import {
  deadlineExtended,
  drawBackup,
  extendDispute,
  requireArbiter,
} from "../../shared/arbitration/disputes.ts";
import { granted } from "../../shared/file-access/grants.ts";
import { clampAmount, unreadCharges } from "./billing.ts";
import { CLOSING_EVENTS, closeContract, endDispute, refundContract } from "./closing.ts";
import {
  accountOf,
  billed,
  type ContractId,
  changeContract,
  contractField,
  contractObject,
  hasOpenDispute,
  isRunning,
  partiesOf,
  requireContract,
  rulingRequested,
  statusChanged,
  TIMERS,
} from "./lifecycle.ts";
import { settlePeriod, updateRightOfUse, writeStatement } from "./periods.ts";
import { type Contract, type ContractAccount, type ContractDispute, contracts } from "./records.ts";

/** The deadline of the status DISPUTED is that of its dispute. */
function withDispute({ status }: Pick<Contract, "status">, opened: ContractDispute) {
  return { dispute: opened, ...(status === "DISPUTED" && { status, until: opened.until }) };
}

/** Gives the arbiter a whole ruling term. */
function requestRuling(
  ctx: Context,
  id: ContractId,
  status: Contract["status"],
  opened: ContractDispute,
): void {
  const until = fromNow(ctx, "rulingTerm");
  changeContract(ctx, id, withDispute({ status }, { ...opened, until }));
  const { terms } = ctx.require(contracts, id);
  ctx.emit(rulingRequested, { ...partiesOf(id, terms), arbiter: terms.arbiter, until });
}

/** SC-14: after the term, a dispute that is still open becomes part of the new one. */
function openDispute(ctx: Context, id: ContractId, filings: ContractDispute["filings"]): void {
  const contract = ctx.require(contracts, id);
  const earlier = hasOpenDispute(contract) ? contract.dispute : undefined;
  requestRuling(ctx, id, isRunning(contract) ? contract.status : "DISPUTED", {
    at: earlier?.at ?? ctx.now,
    filings: [...(earlier?.filings ?? []), ...filings],
    hasBackup: true,
    until: undefined,
    ruling: undefined,
  });
  // The final bill is held for the ruling, and the amounts before the arbiter can no longer change.
  if (contract.status === "ENDED") writeStatement(ctx, id);
}

/** The sides that can open a dispute now. */
export function disputants(contract: Contract): readonly (keyof Contract["fees"])[] {
  if (isRunning(contract)) return hasOpenDispute(contract) ? [] : ["provider", "customer"];
  // The provider must wait for the return. An earlier dispute would make the default (SC-10) favour it.
  if (contract.status === "ENDED") return ["customer"];
  return contract.status === "RETURNED" ? ["provider"] : [];
}

export const dispute = operation({
  name: "contract.dispute",
  number: 1509,
  fields: { ...contractField, digest: digestSchema },
  who: "Either side during the term. Afterwards, the customer before the return and the provider after it",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Ask the arbiter to rule. `digest` identifies your statement. During the term, the contract continues and its later charges stay in escrow until the dispute ends. After the term, the ruling also decides on the deposit. If an earlier ruling spent your prepaid fee, the arbiter's fee is held again.",
  codes: HOLDING_CODES,
  events: [billed, statusChanged, rulingRequested],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id, digest }) {
    const contract = requireContract(ctx, id, "ACTIVE", "SUSPENDED", "ENDED", "RETURNED");
    const { terms, fees } = contract;
    const sides = disputants(contract);
    check(sides.length > 0, "WRONG_STATUS", { reason: "a dispute is already open" });
    requireActing(ctx, ...sides.map((it) => terms[it]));
    const side = equalBytes(ctx.acting, terms.provider) ? "provider" : "customer";
    if (fees[side] === undefined) {
      changeContract(ctx, id, {
        fees: { ...fees, [side]: holdFor(ctx, id, terms.currency, terms.arbiterFee) },
      });
    }
    openDispute(ctx, id, [{ by: ctx.acting, digest }]);
  },
});

export const returnEnds = timer({
  ...TIMERS.returnEnds,
  number: 1502,
  description: "Open a dispute if the customer has not returned the unit with a final reading in time.",
  events: [billed, rulingRequested, ...CLOSING_EVENTS],
  run: (ctx, { contract }) => openDispute(ctx, contract, []),
  postpone: (ctx, { contract }, by) => postponeUntil(ctx, contracts, contract, by),
  refund: refundContract,
});

/** SC-10: the deposit, and the cap for every period that no reading covers. */
export function awardLimit(contract: Contract): Amount {
  const { terms, status } = contract;
  if (status !== "DISPUTED") return Amount.of(0);
  return clampAmount(BigInt(terms.deposit) + BigInt(unreadCharges(terms, accountOf(contract))));
}

/** SC-13: the current period ends now. Its charge is held like the others, so the same ruling can waive it. */
function endTerm(ctx: Context, id: ContractId, account: ContractAccount): void {
  changeContract(ctx, id, { account: { ...account, periods: account.settled + 1, endedAt: ctx.now } });
  settlePeriod(ctx, id);
}

export const rule = operation({
  name: "contract.rule",
  number: 1510,
  fields: {
    ...contractField,
    waiver: Amount.schema,
    endsTerm: boolean,
    award: optional(Amount.schema),
    isReturned: boolean,
    feeFrom: choice(["provider", "customer"]),
    digest: digestSchema,
  },
  who: "The contract's arbiter",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "End a dispute. `endsTerm` ends a running term now, and bills its last period. Up to `waiver` of the arrears are then cancelled and of the held charges refunded. The provider gets the other held charges. `feeFrom` pays your fee, and `digest` identifies your reasons. A ruling on a DISPUTED contract also closes it, and needs `award`: the provider's part of the deposit and of the cap for periods without readings. If `isReturned`, custody then passes to the provider.",
  codes: ["AWARD_TOO_HIGH"],
  events: [billed, ...CLOSING_EVENTS],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id, endsTerm, award, isReturned, ...ruling }) {
    const contract = requireContract(ctx, id, "ACTIVE", "SUSPENDED", "ENDED", "RETURNED", "DISPUTED");
    const { terms, status } = contract;
    const until = contract.dispute?.until;
    requireArbiter(ctx, terms.arbiter);
    check(until !== undefined, "WRONG_STATUS", { reason: "no dispute is open" });
    check(ctx.now <= until, "DEADLINE_PASSED");
    const max = awardLimit(contract);
    check((award ?? 0) <= max, "AWARD_TOO_HIGH", { max, currency: terms.currency });

    if (status === "DISPUTED") {
      // SC-14: the arbiter may have signed before the deposit became part of the dispute.
      check(award !== undefined, "WRONG_STATUS", { reason: "the ruling must also decide on the deposit" });
      endDispute(ctx, id, ruling);
      return closeContract(ctx, id, { reason: "ruled", award, isReturned });
    }

    check(award === undefined, "WRONG_STATUS", { reason: "the deposit is not in dispute" });
    if (endsTerm && isRunning(contract)) endTerm(ctx, id, accountOf(contract));
    endDispute(ctx, id, ruling);
    const after = ctx.require(contracts, id);
    if (isRunning(after)) {
      changeContract(ctx, id, { status: updateRightOfUse(ctx, id, terms, accountOf(after)) });
    }
  },
});

function caseOf(ctx: Context, id: ContractId, contract: Contract, { filings, hasBackup }: ContractDispute) {
  const { terms } = contract;
  return {
    case: { kind: "contract", id },
    sides: [terms.provider, terms.customer],
    arbiter: terms.arbiter,
    hasBackup,
    documents: [[terms.provider, terms.termsDigest], ...filings.map((it) => [it.by, it.digest] as const)],
    appoint(arbiter: Id<"acct">) {
      removeDependent(ctx, terms.arbiter);
      addDependent(ctx, arbiter);
      ctx.put(contracts, id, { ...contract, terms: { ...terms, arbiter } });
    },
  } as const;
}

export const rulingTermEnds = timer({
  ...TIMERS.rulingTermEnds,
  number: 1504,
  description:
    "Pass an undecided dispute to a backup arbiter, and then end it. The provider receives the held charges, and a contract that is not DISPUTED continues. A DISPUTED one closes. A customer that returned the unit with a final reading gets the deposit back. Otherwise the provider receives it, and the cap for every period without readings.",
  events: [...CLOSING_EVENTS, rulingRequested, granted, deadlineExtended],
  run(ctx, { contract: id }): void {
    const contract = ctx.require(contracts, id);
    const opened = must(contract.dispute, "an open dispute");
    const arbitration = caseOf(ctx, id, contract, opened);
    if (extendDispute(ctx, rulingTermEnds, { contract: id }, arbitration)) return;
    if (opened.hasBackup) {
      arbitration.appoint(drawBackup(ctx, arbitration));
      return requestRuling(ctx, id, contract.status, { ...opened, hasBackup: false });
    }
    if (contract.status !== "DISPUTED") return endDispute(ctx, id);
    const award = accountOf(contract).returnedAt === undefined ? awardLimit(contract) : Amount.of(0);
    // The provider has not agreed that it has the unit, so custody stays where it is.
    closeContract(ctx, id, { reason: "undecided", award, isReturned: false });
  },
  postpone(ctx, { contract: id }, by) {
    const contract = ctx.require(contracts, id);
    const opened = must(contract.dispute, "an open dispute");
    const until = addNanos(must(opened.until, "the deadline of an open dispute"), by);
    ctx.put(contracts, id, { ...contract, ...withDispute(contract, { ...opened, until }) });
    return until;
  },
  refund: refundContract,
});
