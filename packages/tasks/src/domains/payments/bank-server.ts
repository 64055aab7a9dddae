/** Calls the server that connects a currency to its issuer's bank account. */
import { InputError } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { formatDecimal } from "@touchmark/client/text";
import { equalBytes, portableVerifier, type Schema, toJson, type ValueOf } from "@touchmark/core";
import { epcQrPayload, inGroups } from "@touchmark/standards/bank-identifiers";
import { currencies, registry, sessionOperations } from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import { callServer, serverOf } from "../../records/servers.ts";
import { verifySession } from "../../records/session-proofs.ts";
import type { TaskClient } from "../../runtime/client.ts";
import {
  BANK_PATHS,
  type BankActivity,
  type BankRequest,
  bankActivity,
  bankRequestDigest,
  type PayInDetails,
  type Payout,
  payInDigest,
  payInReference,
  payInRequest,
  payoutResponse,
  signedBankRequest,
  signedPayInDetails,
} from "./bank-protocol.ts";

/** The proven address of the issuer's server, if it has one. */
export async function bankServerOf(client: TaskClient, currency: string): Promise<string | undefined> {
  const { issuer } = await client.require(currencies, currency);
  return await serverOf(client, issuer);
}

async function requireBankServer(client: TaskClient, currency: string): Promise<string> {
  const url = await bankServerOf(client, currency);
  if (url !== undefined) return url;

  const { issuer } = await client.require(currencies, currency);
  const advice = `Contact its issuer, ${await participantName(client, issuer)}.`;
  throw new InputError(`${currency} cannot be paid in or out by bank transfer`, advice, "NO_BANK_SERVER");
}

/** BK-11: throws unless the issuer's server has signed these details for the caller, and they are still valid. */
export async function verifyPayInDetails(
  client: TaskClient,
  currency: string,
  { details, signature, session: proof }: ValueOf<typeof signedPayInDetails>,
): Promise<void> {
  const [me, { issuer }] = await Promise.all([client.me(), client.require(currencies, currency)]);
  const session = await verifySession(client, proof);

  const message = payInDigest(client.chainId, details);
  const isMine = equalBytes(details.account, me) && details.reference === payInReference(me);
  const isCurrent = details.currency === currency && client.now() <= details.until;
  const isSigned =
    session !== undefined &&
    equalBytes(session.grantor, issuer) &&
    sessionOperations("bank").every((it) => session.ops.includes(registry.operation(it).number)) &&
    portableVerifier.verify({ algorithm: "ed25519", publicKey: session.key, message, signature });
  if (isMine && isCurrent && isSigned) return;

  throw new InputError(
    "the bank details could not be verified",
    `Do not send any money. Check this device's clock, or contact the issuer of ${currency}.`,
    "BANK_DETAILS_INVALID",
  );
}

export interface PayInInstructions extends Pick<PayInDetails, "holder" | "bic" | "testBank"> {
  /** In groups of four, like `reference`. */
  readonly iban: string;
  readonly reference: string;
  /** A decimal, if the caller gave an amount. */
  readonly amount: string | undefined;
  /** The text of the QR code for banking apps. It exists only for euros. */
  readonly epcQr: string | undefined;
}

/** The verified details of a bank transfer that adds money to the caller's balance. */
export async function readPayInInstructions(
  client: TaskClient,
  currency: string,
  minorUnits?: number,
): Promise<PayInInstructions> {
  const [url, account] = await Promise.all([requireBankServer(client, currency), client.me()]);
  const signed = await callServer(client, url, {
    method: "POST",
    path: BANK_PATHS.payIn,
    json: toJson(payInRequest, { account, currency }),
    response: signedPayInDetails,
  });
  await verifyPayInDetails(client, currency, signed);

  const { holder, iban, bic, reference, testBank } = signed.details;
  const { decimals } = await client.currency(currency);
  const amount = minorUnits === undefined ? undefined : formatDecimal(minorUnits, decimals);
  const epcQr = currency === "EUR" ? epcQrPayload(signed.details, reference, amount) : undefined;
  return { holder, iban: inGroups(iban), bic, reference: inGroups(reference), amount, epcQr, testBank };
}

async function callSigned<T>(
  client: TaskClient,
  signer: AsyncSigner,
  { currency, payout }: Omit<BankRequest, "time">,
  [path, response]: readonly [string, Schema<T>],
): Promise<T> {
  const url = await requireBankServer(client, currency);
  const request = { currency, time: client.now(), payout };
  const signature = await signer.sign(bankRequestDigest(client.chainId, request));
  const json = toJson(signedBankRequest, { request, key: signer.publicKey, signature });
  return await callServer(client, url, { method: "POST", path, json, response });
}

/** The issuer's own report. `signer` is the participant's key, or that of a session that may read. */
export function readBankActivity(
  client: TaskClient,
  currency: string,
  signer: AsyncSigner,
): Promise<BankActivity> {
  return callSigned(client, signer, { currency, payout: undefined }, [BANK_PATHS.activity, bankActivity]);
}

/** Tells the issuer's server the bank account of a withdrawal that the caller is about to request. */
export async function sendPayout(client: TaskClient, currency: string, payout: Payout): Promise<void> {
  await callSigned(client, await client.signer(), { currency, payout }, [BANK_PATHS.payouts, payoutResponse]);
}
