/** Service contracts: power by the hour and rentals. See docs/spec/manufacturing/modules/contracts.md. */

import type { Context, Module } from "@touchmark/engine";
import type { Unit } from "../../records/units.ts";
import { type Lease, leaseHook } from "../../shared/digital-thread/lease.ts";
import { accept, cancel, offer, offerExpires } from "./agreement.ts";
import { acceptReturn, refundablePeriodEnds, returnUnit, reviewEnds } from "./closing.ts";
import { dispute, returnEnds, rule, rulingTermEnds } from "./disputes.ts";
import { isRunning } from "./lifecycle.ts";
import { fund, reportOutage, restore, terminate } from "./periods.ts";
import { contracts } from "./records.ts";

function leaseOf(ctx: Context, unit: Unit): Lease | undefined {
  if (unit.contract === undefined) return undefined;
  const contract = ctx.require(contracts, unit.contract);
  const { terms, status, account } = contract;
  return {
    customer: terms.customer,
    isMetered: terms.meter !== undefined && status !== "OFFERED",
    hasOutage: account?.outageSince !== undefined,
    isRunning: isRunning(contract),
  };
}

export const contractsModule = {
  name: "contracts",
  operations: {
    "contract.offer": offer,
    "contract.cancel": cancel,
    "contract.accept": accept,
    "contract.fund": fund,
    "contract.reportOutage": reportOutage,
    "contract.restore": restore,
    "contract.terminate": terminate,
    "contract.return": returnUnit,
    "contract.acceptReturn": acceptReturn,
    "contract.dispute": dispute,
    "contract.rule": rule,
  },
  timers: [offerExpires, refundablePeriodEnds, returnEnds, reviewEnds, rulingTermEnds],
  hooks: [leaseHook.handler(leaseOf)],
} as const satisfies Module;
