/** A devnet that the previous release writes, and the steps of its upgrade to this release. */
import { join } from "node:path";
import { getLedgerVersions } from "@touchmark/api";
import { createdId, op, readEvents, Submitter, TransactionBuilder } from "@touchmark/client";
import { nativeSignerOf, readKeyFile } from "@touchmark/client/native";
import {
  Duration,
  hexToBytes,
  type Id,
  idToText,
  isRejection,
  MILLISECOND,
  MINUTE,
  must,
  Quantity,
  type Signer,
  toDigest,
  validate,
} from "@touchmark/core";
import { PREVIOUS_DIRECTORY } from "@touchmark/core/internal/launcher";
import { LEDGER_VERSION, type Op, PARTS_MAX, recallSubject, SINGLETON_KEY, versions } from "@touchmark/state";
import { expect, vi } from "vitest";
import { programDigest } from "../../../../scripts/release/rule-check.ts";
import { scratchDirectory, TestDevnet } from "../../../support/devnet.ts";
import { claimPorts } from "../../../support/ports.ts";
import { WAIT } from "../../faults/support/upgrade-devnet.ts";
import { ROOT, run } from "./installation.ts";

export const PROPOSE_UPGRADE = `governance proposal create activate-version ${LEDGER_VERSION} --in 8s --waive-delay`;
/** Operators read this digest in the release's notes. */
export const RULES_DIGEST = programDigest(ROOT);

const VALIDITY = Duration.of(3n * MINUTE);
/** A failure needs about ten blocks to reach the lots of this many splits. */
const SPLITS = 24;

/** Runs the demos with the archive's previous release, and returns the stopped devnet. */
export async function writeReleasedChain(archive: string): Promise<TestDevnet> {
  const home = join(scratchDirectory(), "net");
  const network = [
    "--home",
    home,
    "--port-base",
    `${await claimPorts()}`,
    "--validators",
    "1",
    "--no-servers",
  ];
  const program = join(archive, PREVIOUS_DIRECTORY, "bin/touchmark");

  await run(program, ["devnet", ...network, "--demo", "channel", "--exit"]);
  return new TestDevnet(home);
}

function sign({ actors }: TestDevnet, signer: Signer, operation: Op) {
  const builder = new TransactionBuilder({ chainId: actors.devnet.chainId, signer, validFor: VALIDITY });
  return builder.build(operation);
}

async function apiOf({ actors }: TestDevnet, name: string) {
  const client = await actors.as(name);
  return client.api;
}

/** Splits many small lots off one of Moe's lots. Returns their ids as text. */
export async function splitIntoMany(devnet: TestDevnet, lot: Id<"lot">): Promise<readonly string[]> {
  const moe = await devnet.actors.signer("moe");
  const submitter = new Submitter({ apis: [await apiOf(devnet, "moe")] });
  const quantities = Array.from({ length: PARTS_MAX }, () => Quantity.of(1));
  const split = op("lot.split", { lot, quantities, positions: undefined });

  const transactions = Array.from({ length: SPLITS }, () => sign(devnet, moe, split));
  const outcomes = await Promise.all(transactions.map((it) => submitter.submit(it)));
  expect(new Set(outcomes.map((it) => it.code ?? it.kind))).toEqual(new Set(["ok"]));

  return transactions.flatMap((transaction) =>
    quantities.map((_, item) => idToText("lot", createdId("lot", transaction, 0, item))),
  );
}

/**
 * The certifier fails a lot, and the validator declares in the same request that it is ready for the scheduled
 * upgrade. The new version therefore starts while the failure is spreading, however slow the host is.
 */
export async function failLotAndActivate(devnet: TestDevnet, lot: Id<"lot">, standard: Id<"stnd">) {
  const api = await apiOf(devnet, "certifier");
  await vi.waitUntil(async () => {
    const { scheduled } = await api.call(getLedgerVersions);
    return scheduled !== undefined && Date.now() > Number(scheduled.time / MILLISECOND);
  }, WAIT);

  const failure = op("certificate.issue", {
    subject: { kind: "lot", id: lot },
    standard,
    verdict: "FAIL",
    values: [],
    digest: toDigest(new Uint8Array(32)),
    until: undefined,
    encryptionKey: undefined,
  });
  const readiness = op("validator.setUpgradeReady", {
    upgrade: { kind: "ledger", version: LEDGER_VERSION },
    isReady: true,
    digest: toDigest(must(hexToBytes(RULES_DIGEST), "the digest")),
  });

  const certifier = await devnet.actors.signer("certifier");
  const validatorKey = await readKeyFile(join(devnet.home, "validators/0.json"), () => Promise.resolve(""));
  await api.batch([sign(devnet, certifier, failure), sign(devnet, nativeSignerOf(validatorKey), readiness)]);
}

export async function activationHeight({ actors }: TestDevnet): Promise<number> {
  const client = await actors.as("moe");
  const record = await client.get(versions, SINGLETON_KEY);
  return must(record, "the ledger's versions").from;
}

/** Waits until each of Moe's lots has a warning. Returns the heights at which they got it. */
export async function heightsOfWarnings(devnet: TestDevnet, lots: readonly string[]) {
  const unmarked = new Set(lots);
  const heights: number[] = [];
  const signal = AbortSignal.timeout(WAIT.timeout);

  for await (const { event, height } of readEvents({
    apis: [await apiOf(devnet, "moe")],
    from: "0.0",
    signal,
  })) {
    if (event.kind !== "recall.marked") continue;

    const subject = validate(recallSubject, event["subject"]);
    if (isRejection(subject) || subject.kind !== "lot") continue;

    if (unmarked.delete(idToText("lot", subject.id))) heights.push(height);
    if (unmarked.size === 0) break;
  }

  expect([...unmarked], "lots without a warning").toEqual([]);
  return heights;
}
