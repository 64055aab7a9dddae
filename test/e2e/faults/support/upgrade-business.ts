/** The transactions whose results differ between the ledger versions of `next-release.ts`. */
import {
  createdId,
  op,
  type PlannedParticipant,
  type SignedTransaction,
  Submitter,
  TransactionBuilder,
} from "@touchmark/client";
import {
  Amount,
  DAY,
  Duration,
  idToText,
  MILLISECOND,
  MINUTE,
  Nanos,
  Quantity,
  type Signer,
  toDigest,
  toId,
} from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { expect } from "vitest";
import { signerNamed } from "../../../support/memory-chain.ts";
import type { TestNetwork } from "../../../support/network.ts";
import { NEXT_VERSION, REFUSED_AMOUNT, REMARKS_BYTES, TIME_SUFFIX } from "./next-release.ts";

const [BODY, LAB, SUPPLIER] = [signerNamed("Body"), signerNamed("Lab"), signerNamed("Supplier")];
const [CLERK, BUYER] = [signerNamed("Clerk"), signerNamed("Buyer")];
export const PARTICIPANTS: readonly PlannedParticipant[] = [
  { signer: BODY, name: "Body", roles: ["standards"] },
  { signer: LAB, name: "Lab", roles: [] },
  { signer: SUPPLIER, name: "Supplier", roles: ["supplier"] },
  { signer: CLERK, name: "Clerk", roles: [] },
  { signer: BUYER, name: "Buyer", roles: [] },
];

const digest = toDigest(new Uint8Array(32));
const remarks = "r".repeat(REMARKS_BYTES);
const validFor = Duration.of(3n * MINUTE);
const fromNow = (duration: bigint) => Nanos.of(BigInt(Date.now()) * MILLISECOND + duration);

/** Lets the laboratory certify a lot, and gives party 1 two members of staff. Returns a certificate to issue. */
export async function prepareBusiness(network: TestNetwork): Promise<Op> {
  const { idOf } = network.genesis;
  const send = async (signer: Signer, operation: Op) => {
    const transaction = network.sign(signer, operation);
    expect(await network.submit(transaction, 0), operation.kind).toBe("ok");
    return transaction;
  };
  const [company, until, day] = [network.party(1), fromNow(DAY), Duration.of(DAY)];
  const employ = async (person: Signer, role: "finance" | "buyer") => {
    const limit = { currency: "EUR", amount: Amount.of(1_000) };
    const terms = { roles: [role], limit, period: day, until, administers: undefined };
    const invitation = await send(company, op("delegation.invite", { to: idOf(person), ...terms }));
    await send(
      person,
      op("delegation.accept", { from: idOf(company), delegation: createdId("dlgt", invitation) }),
    );
  };
  const material = {
    class: "PA12",
    unit: "mg",
    quantity: Quantity.of(10),
    producedAt: fromNow(-DAY),
    digest,
  };
  const [published, registered] = await Promise.all([
    send(BODY, op("standard.publish", { code: "ISO 9001", version: 2015, digest, auditMaxAge: day })),
    send(SUPPLIER, op("lot.register", { ...material, programme: undefined, bestBefore: undefined })),
    send(SUPPLIER, op("assessor.appoint", { assessor: idOf(LAB) })),
    employ(CLERK, "finance"),
    employ(BUYER, "buyer"),
  ]);
  const standard = createdId("stnd", published);
  await send(BODY, op("accreditation.grant", { standard, holder: idOf(LAB), office: "lab", until }));
  const subject = { kind: "lot", id: createdId("lot", registered) } as const;
  return op("certificate.issue", {
    subject,
    standard,
    verdict: "PASS",
    values: [],
    digest,
    until,
    encryptionKey: undefined,
  });
}

export interface Business {
  readonly network: TestNetwork;
  readonly certificate: Op;
  /** From the SDK of the next release. */
  readonly NextBuilder: typeof TransactionBuilder;
}

/** Checks every change through a node that runs the next release. */
export async function expectRulesOf(version: number, business: Business, node: number): Promise<void> {
  const { network, certificate, NextBuilder } = business;
  const { chainId, idOf } = network.genesis;
  const [api, isNext] = [network.api(node), version >= NEXT_VERSION];
  const transfer = op("pay.transfer", { to: idOf(network.party(2)), currency: "EUR", amount: Amount.of(1) });
  const asStaff = (signer: Signer) =>
    new TransactionBuilder({ chainId, signer, validFor, for: idOf(network.party(1)) }).build(transfer);
  const run = async (transaction: SignedTransaction) => {
    const { kind, code } = await new Submitter({ apis: [api] }).submit(transaction);
    return { result: code ?? kind, time: (await api.transaction(transaction.txid)).time };
  };
  const outcomes = await Promise.all(
    [
      network.sign(LAB, certificate),
      asStaff(CLERK),
      asStaff(BUYER),
      network.payment(1, 2, REFUSED_AMOUNT),
      network.sign(LAB, op("kit.reprice", { kit: toId("kit", new Uint8Array(20)), fee: Amount.of(1) })),
    ].map(run),
  );
  expect(outcomes.map((it) => it.result)).toEqual(
    isNext
      ? ["ok", "ok", "ok", "NOT_PERMITTED", "KIND_RETIRED"]
      : ["ok", "ok", "OUT_OF_SCOPE", "ok", "NOT_FOUND"],
  );
  expect(outcomes.every(({ time = 0n }) => time % 1_000n === TIME_SUFFIX)).toBe(isNext);

  const extended = { ...certificate, remarks };
  const signed = new NextBuilder({ chainId, signer: LAB, validFor }).build(extended);
  const submitting = api.submit(signed, { wait: "received" });
  if (!isNext) return await expect(submitting).rejects.toMatchObject({ status: 422 });
  await submitting;
  const path = `/v1/certificates/${idToText("cert", createdId("cert", signed))}`;
  await expect.poll(async () => JSON.stringify(await api.unvalidated({ path }))).toContain(remarks);
}
