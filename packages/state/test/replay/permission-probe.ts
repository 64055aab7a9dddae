/**
 * L-1024: stories show who may send an operation, but seldom who may not. Many permissions are checks in handlers,
 * which no declaration describes. The probe tries each transaction as other senders, and hashes the results.
 */
import { createHash } from "node:crypto";
import { bytesToHex, Height, isRejection } from "@touchmark/core";
import { resolveActor, type StaffRole } from "@touchmark/engine";
import { type Actor, Overlay, RunContext, runAll } from "@touchmark/engine/testing";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";
import type { Ledger, Sent } from "../support/ledger.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { ROOT_PREFIX_BYTES } from "./recording.ts";

/** Both lists are fixed, because a new entry would change the recordings. */
const SENDERS = [
  "Reg",
  "Std",
  "Cert",
  "Aud",
  "Iss",
  "Att",
  "SealIss",
  "Arb",
  "Ada",
  "Mia",
  "Max",
  "Sue",
  "Cy",
];
const STAFF: readonly (readonly StaffRole[])[] = [
  ["buyer", "production", "finance", "warehouse", "quality"],
  ["approver", "viewer", "administrator"],
  ["integration"],
];

function otherActors(ledger: Ledger, overlay: Overlay, sent: Sent): readonly Actor[] {
  const actor = resolveActor(overlay, sent.time, sent.sender ?? keyOf(sent.by), sent.for);
  if (isRejection(actor)) return [];
  return [
    ...SENDERS.flatMap((name) => {
      const other = resolveActor(overlay, sent.time, keyOf(name), undefined);
      return isRejection(other) ? [] : [other];
    }),
    ...STAFF.map(
      (staffRoles): Actor => ({ ...actor, via: "delegation", delegate: ledger.id("Fund"), staffRoles }),
    ),
    { ...actor, isSuspended: true },
  ];
}

function resultsOf(ledger: Ledger, sent: Sent): readonly unknown[] {
  const { registry, chain, store, engine, epoch } = ledger;
  const overlay = new Overlay(store);
  const rules = { ...manufacturingLedger, registry };
  const context = new RunContext(overlay, rules, chain);
  // The staff have no appointments, which a handler may take for a bug.
  Object.assign(context, { epoch, height: Height.of(engine.height + 1), containsFaults: true });
  const results = otherActors(ledger, overlay, sent).map((actor) => {
    const mark = overlay.mark();
    context.begin(digestOf("probe"), sent.time, actor);
    const failure = runAll({ overlay, ledger: rules, context }, sent.ops);
    overlay.revert(mark);
    return [
      failure?.refusal.code,
      context.staffEffects.map((it) => (it.kind === "outflow" ? it.amount : it.kind)),
    ];
  });
  return [
    results,
    sent.ops.map((it) => (registry.operation(it.kind).objects?.(it) ?? []).map((id) => bytesToHex(id))),
  ];
}

/** Probes every later block of the ledger. The returned function ends the probe, and gives its digest. */
export function probePermissions(ledger: Ledger): () => string {
  const hash = createHash("sha256");
  const apply = ledger.block.bind(ledger);
  ledger.block = (sent, ...rest) => {
    for (const it of sent) hash.update(JSON.stringify(resultsOf(ledger, it)));
    return apply(sent, ...rest);
  };
  return () => {
    ledger.block = apply;
    return bytesToHex(hash.digest().subarray(0, ROOT_PREFIX_BYTES));
  };
}
