/** The steps of a rehearsal that only read the copy. */
import {
  addNanos,
  bytesToHex,
  Duration,
  decode,
  durationToText,
  encode,
  equalBytes,
  Height,
  idToText,
  isRejection,
  type Nanos,
  SECOND,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { BlockHistory } from "@touchmark/node/execution/block-history";
import { firstStoredHeight } from "@touchmark/node/execution/tables";
import { reportProgress } from "@touchmark/node/runtime/progress";
import type { LevelStore } from "@touchmark/node/storage/level-store";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import {
  approvalRequests,
  type Chain,
  decodeStored,
  decodeTransaction,
  envelopeSchema,
  findParameterConflict,
  hasFastPeriods,
  isParameterValue,
  isUpgradeAction,
  keyOf,
  type Named,
  type ParameterName,
  type ParameterValue,
  parameters,
  participants,
  previewOperations,
  proposals,
  type Reader,
  readAll,
  requestedOperations,
  type StateView,
  type StoredParameter,
  viewOf,
  votersOf,
} from "@touchmark/state";
import type { RehearsalReport } from "./report.ts";

/** The rehearsal reads the latest blocks until it reaches one of these limits. */
const RECENT_BLOCKS_MAX = 100_000;
const RECENT_TRANSACTIONS_MAX = 100_000;
/** These refusals of a proposal concern its sender, and not its action. */
const SENDER_CODES = ["DUPLICATE", "TOO_MANY_OPEN"];

/** Reads each record through its migrations, and encodes it as its next write would. Returns their number. */
export function checkRecords(store: Reader, report: RehearsalReport): number {
  let count = 0;
  for (const space of nodeLedger.keyspaces) {
    for (const { key, value } of store.entries(space.number)) {
      reportProgress("Checking records", ++count);
      try {
        keyOf(space, key);
        const record = decodeStored(space.value, value, "the record");
        encode(space.value, record);
        for (const it of space.projections ?? []) it.encode(record);
      } catch (error) {
        const example = `key ${bytesToHex(key)}: ${error}`;
        report.add("failure", `a record in ${space.name} cannot be read or written`, example);
      }
    }
  }
  report.steps.push(`Read and encoded ${count} records.`);
  return count;
}

function retiredAmong(ops: readonly Named[]): readonly string[] {
  return ops.map((it) => it.kind).filter((it) => nodeLedger.registry.operation(it).isRetired);
}

export function checkRecentBlocks(store: LevelStore, latest: Height, report: RehearsalReport): void {
  const blocks = new BlockHistory(nodeLedger, store);
  const envelope = envelopeSchema(nodeLedger.registry);
  const first = Math.max(firstStoredHeight(store), latest - RECENT_BLOCKS_MAX + 1);

  let height = latest;
  let transactions = 0;
  try {
    for (; height >= first && transactions < RECENT_TRANSACTIONS_MAX; height = Height.of(height - 1)) {
      reportProgress("Reading recent blocks", latest - height);
      for (const body of blocks.bodies(height)) {
        transactions++;
        const transaction = decodeTransaction(envelope, nativeHasher, body);
        if (isRejection(transaction)) {
          report.add("failure", "a transaction does not decode", `height ${height}`);
          continue;
        }
        for (const name of retiredAmong(transaction.ops)) {
          report.add("warning", `clients still send the retired operation ${name}`, `height ${height}`);
        }
      }

      // Reading a receipt decodes its events.
      for (const _ of blocks.receipts(height));
    }
  } finally {
    blocks.close();
  }

  report.steps.push(`Read the latest ${latest - height} blocks, with ${transactions} transactions.`);
}

export function checkApprovalRequests(store: Reader, now: Nanos, report: RehearsalReport): void {
  const schema = requestedOperations(nodeLedger.registry);
  for (const [id, { status, until, operations }] of readAll(store, approvalRequests)) {
    const ops = status === "PENDING" && until >= now ? decode(schema, operations) : [];
    const refused = isRejection(ops) ? ["an operation that does not decode"] : retiredAmong(ops);
    for (const operation of refused) {
      report.add("warning", `a request for ${operation} can no longer be approved`, idToText("aprq", id));
    }
  }
}

function textOf(stored: StoredParameter | undefined): string {
  return stored?.kind === "duration" ? durationToText(stored.value) : `${stored?.value}`;
}

/** `before` has the stored values from before the activation, by number. */
export function checkParameters(
  state: StateView,
  before: ReadonlyMap<number, StoredParameter>,
  report: RehearsalReport,
): void {
  const { catalog } = nodeLedger;
  function current<Name extends ParameterName>(name: Name): ParameterValue<Name>;
  function current(name: ParameterName): number | bigint {
    const { number, defaultValue } = catalog.parameter(name);
    return state.get(parameters, number)?.value ?? defaultValue;
  }

  for (const name of catalog.parameterNames) {
    const parameter = catalog.parameter(name);
    const stored = state.get(parameters, parameter.number);
    const old = before.get(parameter.number);
    if (old !== undefined && old.value !== stored?.value) {
      report.add("warning", `the activation changes ${name}`, `from ${textOf(old)} to ${textOf(stored)}`);
    }
    if (stored !== undefined && !isParameterValue(parameter, stored, hasFastPeriods(state))) {
      report.add("failure", `the parameter ${name} is outside its bounds`, `it is ${textOf(stored)}`);
    }
  }

  const conflict = findParameterConflict(catalog, current);
  if (conflict !== undefined) report.add("failure", "the parameters violate a constraint", conflict.name);
}

/** Tries each open proposal as if a validator opened it again. The timers execute those that have passed. */
export function checkProposals(store: Reader, chain: Chain, now: Nanos, report: RehearsalReport): void {
  const state = viewOf(store);
  const validFor = Duration.of(0n);
  for (const [id, { status, action, proposer }] of readAll(store, proposals)) {
    if (status !== "OPEN" || isUpgradeAction(action)) continue;
    // The proposer itself would be refused for a duplicate.
    const voter = votersOf(state).find((it) => !equalBytes(it.participant, proposer));
    const sender = voter && state.get(participants, voter.participant)?.key;
    if (sender === undefined) continue;
    const ops = [{ kind: "proposal.open", action, closesAt: addNanos(now, Duration.of(SECOND)) }];
    const request = { ledger: nodeLedger, chain, sender, for: undefined, ops, now, validFor };
    const preview = previewOperations(store, request);
    const code = preview.kind === "refused" ? preview.refusal.code : undefined;
    if (code !== undefined && !SENDER_CODES.includes(code)) {
      report.add(
        "warning",
        `an open proposal of ${action.kind} would fail with ${code}`,
        idToText("prop", id),
      );
    }
  }
}
