import type { Op } from "../../src/ledger/ledger.ts";

/** An optional domain's entries in the lists that tests of the whole ledger compare with its declarations. */
export interface ReviewedDomain {
  /** The exports of its file of records. */
  readonly records: Readonly<Record<string, unknown>>;
  /** L-38: the records and events that show an amount to every member. */
  readonly amountsForMembers?: readonly string[];
  /** L-38: the records and events that show an amount to everyone. */
  readonly publicAmounts?: readonly string[];
  /** L-38: the shared records that hold the id of an item or a private design. */
  readonly recordsWithSharedIds?: readonly string[];
  /** I-17: operations that refuse a customer. */
  readonly deniedToCustomers?: readonly string[];
  /** I-20: by noun, the verbs that the role `integration` must not have. */
  readonly deniedToIntegrations: Readonly<Record<string, string>>;
  /** I-21: operations for which an integration needs an approval, because no limit measures what they release. */
  readonly unmeasuredOperations?: readonly string[];
  /** L-6: the codes that a handler reaches only behind a condition that it cannot meet. */
  readonly impossibleCodes: readonly (readonly [codes: string, handlers: string, reason: string])[];
  /** L-57: the always-allowed operations that are not essential, because programs send them routinely. */
  readonly routineOperations?: readonly string[];
  /** L-57: operations that a used-up budget must not block. */
  readonly essentialOperations?: readonly string[];
  /** L-54: the timers that an outage does not move. */
  readonly unmovedTimers?: readonly string[];
  /** The operations that accept another party's terms, so that their tasks must show a digest. */
  readonly acceptances?: readonly Op["kind"][];
  /** T-14: the keyspaces whose keys can be guessed, because money depends on the proven absence of an entry. */
  readonly provenAbsences?: readonly string[];
  /** The kinds of id that only the parties to a record know. */
  readonly privateIds: readonly string[];
}
