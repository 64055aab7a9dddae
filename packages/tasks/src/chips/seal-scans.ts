/** Challenges the chips of seals, to check them, to activate them or to prove receipt. */

import { InputError, proveSeal, type SealChip, TransactionError } from "@touchmark/client";
import { type Authenticity, type ChipChallenge, verifyAuthenticity } from "@touchmark/client/light";
import { bytesToHex, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type Op,
  type ProofPurpose,
  type PublicSeal,
  publicSeals,
  publicUnits,
  sealSlots,
} from "@touchmark/state";
import { batchesOf } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { StepReceipt } from "../runtime/receipt.ts";
import type { Run } from "../runtime/run.ts";
import { suggest } from "../runtime/task.ts";

/** SE-4: the response came too late, or another scan overtook it. A new challenge decides. */
const LATE_CODES: readonly string[] = ["CHALLENGE_EXPIRED", "CHALLENGE_USED", "COUNTER_STALE"];
const WRONG_CHIP_CODES: readonly string[] = [
  "PROOF_INVALID",
  "PROFILE_MISMATCH",
  "PURPOSE_MISMATCH",
  "RESPONSE_REPLAYED",
  "RESPONSE_MALLEATED",
];
const NONCE_BYTES = 16;

/** Whether a refusal of `seal.prove` is about the chip's response, and not about the sender or the seal. */
export function isChipRefusal(code: string): boolean {
  return LATE_CODES.includes(code) || WRONG_CHIP_CODES.includes(code);
}

export interface UnitSeal {
  readonly seal: Id<"seal">;
  readonly record: PublicSeal;
  /** The serial number of the seal's unit. */
  readonly serial: string;
}

/** The seals that are attached to these units. */
export async function sealsOnUnits(
  client: Pick<TaskClient, "get">,
  units: readonly Id<"unit">[],
): Promise<readonly UnitSeal[]> {
  const found: UnitSeal[] = [];
  for (const unit of units) {
    const slots = (await client.get(sealSlots, unit)) ?? [];
    const serial = slots.length === 0 ? "" : ((await client.get(publicUnits, unit))?.serial ?? "");
    for (const { seal } of slots) {
      const record = await client.get(publicSeals, seal);
      if (record !== undefined) found.push({ seal, record, serial });
    }
  }
  return found;
}

/** Picks a seal's chip by its UID. Only the chip's response shows that it is genuine. */
export function chipOf({ record, serial }: UnitSeal, chips: readonly SealChip[]): SealChip {
  const chip = chips.find((it) => equalBytes(it.uid, record.uid));
  if (chip !== undefined) return chip;
  throw new InputError(
    `no chip was found for the seal of ${serial} (UID ${bytesToHex(record.uid)})`,
    record.profile === "attested"
      ? "This chip is checked by its verifiers. Tap it with a phone."
      : "Add the chip's file to your chips. The CLI reads the `chips` directory in its home.",
    "NOT_FOUND",
    { fix: record.profile === "attested" ? suggest("unit.ntag.check", "URL") : undefined },
  );
}

interface Scan {
  readonly seal: Id<"seal">;
  readonly chip: SealChip;
}

async function submitScans(
  client: TaskClient,
  run: Run,
  step: string,
  scans: readonly Scan[],
  purpose: ProofPurpose,
): Promise<StepReceipt> {
  const build = async () => {
    const by = await client.me();
    // Unlock the key first, because a challenge expires while a passphrase prompt waits.
    await client.signer();
    const { height, blockHash: block } = (await client.light.readHead()).header;
    const ops: Op[] = [];
    for (const { seal, chip } of scans) {
      ops.push(await proveSeal(client.chainId, chip, { seal, height, block, by, purpose }));
    }
    return ops;
  };
  // SE-4: only a newer block gives a newer challenge. On an idle chain, the refused transaction creates that block.
  const submit = () => run.submit(step, build, { skipsPreview: true });
  return await submit().catch((error: unknown) => {
    if (error instanceof TransactionError && LATE_CODES.includes(error.code)) return submit();
    throw error;
  });
}

function requireSound(found: readonly UnitSeal[]): void {
  const bad = found.find(({ record }) => record.status === "SUSPECT" || record.status === "TAMPERED");
  if (bad?.record.unit === undefined) return;
  const problem = bad.record.status === "SUSPECT" ? "is a suspected clone" : "was tampered with";
  throw new InputError(
    `the seal of ${bad.serial} ${problem}`,
    "Do not accept the item as genuine. Its passport has the details.",
    "NOT_GENUINE",
    { fix: suggest("unit.verify", idToText("unit", bad.record.unit)) },
  );
}

function isScanDue({ profile, status }: PublicSeal, purpose: ProofPurpose): boolean {
  return profile !== "attested" && status === (purpose.kind === "activate" ? "BOUND" : "ACTIVE");
}

/** An earlier attempt's transaction does not cover the seals that have become due since. */
async function scanRemaining(client: TaskClient, run: Run, scans: readonly Scan[], purpose: ProofPurpose) {
  const left: Scan[] = [];
  for (const it of scans) {
    const record = await client.get(publicSeals, it.seal);
    if (record !== undefined && isScanDue(record, purpose)) left.push(it);
  }
  const step = `remaining ${purpose.kind} ${left.map((it) => bytesToHex(it.seal))}`;
  if (left.length > 0) await submitScans(client, run, step, left, purpose);
}

export interface ScanSealsInput {
  readonly units: readonly Id<"unit">[];
  readonly purpose: ProofPurpose;
  /** The chips within reach. Those of other seals are ignored. */
  readonly chips: readonly SealChip[];
}

/**
 * Scans every seal of the units that still needs this proof, as steps of `run`, and returns those seals. For
 * a receipt, it first activates the seals that wait for the buyer. Throws NOT_GENUINE if a seal is cloned or
 * tampered with, because the ledger records such a response as a successful transaction.
 */
export async function scanSeals(
  client: TaskClient,
  run: Run,
  { units, purpose, chips }: ScanSealsInput,
): Promise<readonly Id<"seal">[]> {
  if (purpose.kind === "receive") {
    await scanSeals(client, run, { units, purpose: { kind: "activate" }, chips });
  }
  const found = await sealsOnUnits(client, units);
  requireSound(found);
  const scans: Scan[] = [];
  for (const it of found) {
    if (isScanDue(it.record, purpose)) scans.push({ seal: it.seal, chip: chipOf(it, chips) });
  }
  const scanned: Id<"seal">[] = [];
  // A step is named after all seals of its batch, so that a retry finds it after some have changed their status.
  for (const batch of batchesOf(
    found.filter((it) => it.record.profile !== "attested").map((it) => it.seal),
  )) {
    const step = `scan ${purpose.kind} ${batch.map((it) => bytesToHex(it))}`;
    const due = scans.filter((it) => batch.includes(it.seal));
    const wasSigned = await run.isSigned(step);
    if (due.length === 0 && !wasSigned) continue;
    client.progress({ message: "Scanning the seals" });
    await submitScans(client, run, step, due, purpose);
    if (wasSigned) await scanRemaining(client, run, due, purpose);
    scanned.push(...(due.length === 0 ? batch : due.map((it) => it.seal)));
  }
  if (scanned.length > 0) requireSound(await sealsOnUnits(client, units));
  return scanned;
}

async function challengeSeal(client: TaskClient, scan: Scan): Promise<ChipChallenge> {
  // N-162: a scan is never resumed, because the earlier attempt may have scanned another item.
  const nonce = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
  try {
    const { height } = await client.run("seal.scan", nonce, (run) =>
      submitScans(client, run, "check", [scan], { kind: "check" }),
    );
    return { kind: "executed", height };
  } catch (error) {
    if (!(error instanceof TransactionError) || !isChipRefusal(error.code)) throw error;
    return { kind: "failed", detail: `${error.code}: ${error.message}` };
  }
}

/** N-162: challenges one chip and checks its unit. Accept the item only if the result has `isPresent`. */
export async function checkSeal(client: TaskClient, scan: Scan): Promise<Authenticity> {
  // Only an active seal can be challenged. The result then gives the seal's status as its reason.
  if ((await client.get(publicSeals, scan.seal))?.status !== "ACTIVE") {
    const authenticity = await verifyAuthenticity(client.light, { seal: scan.seal });
    if (authenticity.result !== "genuine") return authenticity;
  }
  const challenge = await challengeSeal(client, scan);
  return await verifyAuthenticity(client.light, { seal: scan.seal, challenge });
}
