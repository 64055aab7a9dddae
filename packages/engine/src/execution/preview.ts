/**
 * Predicts the result of an unsigned transaction by running its handlers. It writes nothing, and a node never
 * calls it (ADR 102). It does not check quotas and storage budgets, and it runs no timers.
 */

import {
  addNanos,
  bytesToHex,
  type Duration,
  Height,
  type Id,
  type IdKind,
  isRejection,
  type Nanos,
  u64ToBytes,
} from "@touchmark/core";
import { ZERO_SECRET } from "../merkle/ledger-secret.ts";
import type { ParameterName, ParameterValue } from "../records/catalog.ts";
import { isCustomNumber } from "../records/custom.ts";
import { parameters } from "../records/parameters.ts";
import { numberOfKey, SINGLETON_KEY } from "../store/keyspace.ts";
import { Overlay } from "../store/overlay.ts";
import { type Reader, viewOf } from "../store/store.ts";
import { resolveActor } from "./actor.ts";
import { RunContext } from "./context.ts";
import { ledgerHead } from "./ledger-header.ts";
import { LEDGER_VERSION } from "./ledger-version.ts";
import { budgetUsage } from "./limits/budgets.ts";
import { type Chain, chainDigest } from "./module.ts";
import type { Named } from "./named.ts";
import { type RefusalRecord, toRefusalRecord } from "./receipt.ts";
import { COST_MAX } from "./recent-transactions.ts";
import { Refusal } from "./refusal.ts";
import type { Ledger } from "./registry.ts";
import { runAll } from "./runner.ts";
import type { Envelope } from "./transaction.ts";
import { hasReadyQuorum, versionsOf } from "./versions.ts";

export interface PreviewRequest extends Pick<Envelope, "sender" | "for" | "ops"> {
  readonly ledger: Ledger;
  readonly chain: Omit<Chain, "secret">;
  /** The sender's clock. */
  readonly now: Nanos;
  /** How long the transaction will be valid. */
  readonly validFor: Duration;
}

export type Preview =
  /** The ids and times in the events differ from those of the signed transaction. */
  | { readonly kind: "ok"; readonly events: readonly Named[] }
  | { readonly kind: "refused"; readonly refusal: RefusalRecord }
  | { readonly kind: "unknown"; readonly reason: string };

type EntryReader = Pick<Reader, "get">;

/** More blocks than a chain makes while a transaction is valid. */
const BLOCKS_AHEAD_MAX = 10_000;

export function previewOperations(reader: EntryReader, request: PreviewRequest): Preview {
  try {
    const deferred = request.ledger.catalog.manifests.flatMap((it) => it.readAfterRefusal ?? []);
    const isDeferred = (key: Uint8Array) => deferred.some((it) => it.keyspace.number === numberOfKey(key));
    const result = predict({ get: (key) => (isDeferred(key) ? undefined : reader.get(key)) }, request);
    const needsMore =
      result.kind === "refused" && deferred.some((it) => it.codes.includes(result.refusal.code));
    return needsMore ? predict(reader, request) : result;
  } catch (error) {
    // A state that is incomplete, or that mixes two heights, can make a correct handler fail.
    return { kind: "unknown", reason: `a handler failed with ${error}` };
  }
}

/** The result is "refused" only if the earliest and the latest possible block refuse with the same code. */
function predict(reader: EntryReader, request: PreviewRequest): Preview {
  const { ledger, ops, now, validFor } = request;
  // A client can know the format of a custom operation without having its handler.
  if (ops.some((op) => isCustomNumber(ledger.registry.operation(op.kind).number))) {
    return { kind: "unknown", reason: "the operation belongs to a custom module" };
  }
  if (ops.some((op) => op.kind === "validator.setNextSecret")) {
    return { kind: "unknown", reason: "the result depends on the ledger secret" };
  }
  const state = viewOf(reader);
  const header = state.get(ledgerHead, SINGLETON_KEY)?.header;
  if (header === undefined) return { kind: "unknown", reason: "the chain has no block yet" };
  const { active, scheduled } = versionsOf(state);
  if (active !== LEDGER_VERSION) {
    return { kind: "unknown", reason: "the chain runs another ledger version than this client" };
  }
  const time = now > header.time ? now : header.time;
  if (scheduled !== undefined && scheduled.time <= time + validFor && hasReadyQuorum(state, scheduled)) {
    return { kind: "unknown", reason: "an upgrade may start before the transaction executes" };
  }
  const expected = runInBlock(reader, request, header.height + 1, time);
  if (expected.kind !== "refused") return expected;
  const { code, opIndex } = expected.refusal;
  const isCertain = [
    runInBlock(reader, request, header.height + 1, header.time),
    runInBlock(reader, request, header.height + BLOCKS_AHEAD_MAX, addNanos(time, validFor)),
  ].every((it) => it.kind === "refused" && it.refusal.code === code && it.refusal.opIndex === opIndex);
  return isCertain ? expected : { kind: "unknown", reason: "the result depends on the time of execution" };
}

function runInBlock(reader: EntryReader, request: PreviewRequest, height: number, time: Nanos): Preview {
  const { ledger, chain, sender, ops } = request;
  const newIds: string[] = [];
  // Their absence causes no refusal. Timer keys need the ledger secret, and most senders may not read the others.
  const unread = [
    ledger.registry.timerSpace,
    budgetUsage,
    ...ledger.catalog.manifests.flatMap((it) => it.unreadInPreview ?? []),
  ].map((it) => it.number);
  // No entry has a new id in its key yet.
  const isAbsent = (key: Uint8Array) => {
    const hex = bytesToHex(key);
    return unread.includes(numberOfKey(key)) || newIds.some((id) => hex.includes(id));
  };
  const overlay = new Overlay({ get: (key) => (isAbsent(key) ? undefined : reader.get(key)) });
  const context = new PreviewContext(overlay, request, (id) => newIds.push(bytesToHex(id)));
  context.height = Height.of(height);
  context.blockHash = chainDigest(chain, "preview-block", u64ToBytes(time));
  const actor = resolveActor(overlay, time, sender, request.for);
  if (isRejection(actor)) return refused(new Refusal(actor.code, {}), undefined);
  context.begin(chainDigest(chain, "preview-transaction", u64ToBytes(time)), time, actor);
  // Entries of different heights can form a cycle, such as two units that are installed in each other.
  context.work.start(COST_MAX);
  const failed = runAll({ overlay, ledger, context }, ops);
  if (failed?.refusal.code === "QUOTA") return { kind: "unknown", reason: "the rules need too much work" };
  return failed === undefined
    ? { kind: "ok", events: context.events }
    : refused(failed.refusal, failed.opIndex);
}

function refused(refusal: Refusal, opIndex: number | undefined): Preview {
  return { kind: "refused", refusal: toRefusalRecord(refusal, opIndex) };
}

class PreviewContext extends RunContext {
  private readonly onNewId: (id: Uint8Array) => void;

  constructor(overlay: Overlay, { ledger, chain }: PreviewRequest, onNewId: (id: Uint8Array) => void) {
    super(overlay, ledger, { ...chain, secret: ZERO_SECRET });
    this.onNewId = onNewId;
  }

  override newId<Kind extends IdKind>(kind: Kind): Id<Kind> {
    const id = super.newId(kind);
    this.onNewId(id);
    return id;
  }

  /** The engine loads all parameters at once. A client would need a proof for each of them. */
  override parameter<Name extends ParameterName>(name: Name): ParameterValue<Name>;
  override parameter(name: ParameterName): number | bigint {
    const { number, defaultValue } = this.catalog.parameter(name);
    return this.get(parameters, number)?.value ?? defaultValue;
  }
}
