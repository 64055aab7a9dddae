/** The routes that participants' clients call. */
import {
  Amount,
  Duration,
  equalBytes,
  HOUR,
  type Id,
  type Json,
  MINUTE,
  must,
  portableVerifier,
  toJson,
} from "@touchmark/core";
import { parseHolderName, parseIban } from "@touchmark/standards/bank";
import { keys, participants } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { proveSession, sessionOfKey } from "@touchmark/tasks/internal/identity";
import {
  ACTIVITY_ITEMS_MAX,
  BANK_PATHS,
  bankActivity,
  bankRequestDigest,
  payInDigest,
  payInReference,
  payInRequest,
  payoutDigest,
  payoutResponse,
  signedBankRequest,
  signedPayInDetails,
} from "@touchmark/tasks/internal/payments";
import { HttpError } from "../server/http-error.ts";
import type { Call, ServerContext } from "../server/integration.ts";
import { parseBody } from "../server/json-body.ts";
import type { Bank } from "./bank.ts";
import { isPaused } from "./ledger.ts";
import { PAYOUTS_PER_ACCOUNT_MAX } from "./withdrawal-store.ts";

const BODY_BYTES_MAX = 2_048;
const DETAILS_LIFETIME = Duration.of(24n * HOUR);
const CLOCK_DIFFERENCE_MAX = 5n * MINUTE;

function requireCurrency({ account }: Bank, currency: string): void {
  if (currency !== account.code) {
    throw new HttpError(404, "NO_BANK_SERVER", `${currency} cannot be paid in or out by bank transfer.`);
  }
}

/** The participant whose current key, or active session with read access, this is. */
async function findReader(client: TaskClient, key: Uint8Array): Promise<Id<"acct"> | undefined> {
  const use = await client.get(keys, key);
  if (use?.kind === "participant") {
    return equalBytes((await client.require(participants, use.id)).key, key) ? use.id : undefined;
  }
  const session = await sessionOfKey(client, key);
  return session !== undefined && session.status !== "ended" && session.record.read
    ? session.record.grantor
    : undefined;
}

async function authenticate(client: TaskClient, bank: Bank, body: Uint8Array) {
  const { request, key: publicKey, signature } = parseBody(signedBankRequest, body);
  requireCurrency(bank, request.currency);

  const age = client.now() - request.time;
  if (age > CLOCK_DIFFERENCE_MAX || -age > CLOCK_DIFFERENCE_MAX) {
    throw new HttpError(401, "REQUEST_EXPIRED", "The request's time is wrong. Check your device's clock.");
  }

  const message = bankRequestDigest(client.chainId, request);
  const isSigned = portableVerifier.verify({ algorithm: "ed25519", publicKey, message, signature });
  const account = isSigned ? await findReader(client, publicKey) : undefined;
  if (account !== undefined) return { account, payout: request.payout };
  throw new HttpError(
    401,
    "SIGNATURE_INVALID",
    "Sign with your current key, or with a session that may read.",
  );
}

/** It needs no signature, because the reference follows from the account's id and the rest is the same for all. */
async function payInDetails(client: TaskClient, bank: Bank, body: Uint8Array): Promise<Json> {
  const { account, currency } = parseBody(payInRequest, body);
  requireCurrency(bank, currency);
  const status = (await client.get(participants, account))?.status;
  if (status === undefined || status === "CLOSED") {
    throw new HttpError(404, "NOT_FOUND", "The account does not exist, or is closed.");
  }

  const { holder, iban, bic, testBank } = bank.account;
  const reference = payInReference(account);
  bank.store.addReference(account, reference);
  const details = {
    account,
    currency,
    holder,
    iban,
    bic,
    reference,
    until: client.after(DETAILS_LIFETIME),
    testBank,
  };

  const signer = await client.signer();
  const signature = await signer.sign(payInDigest(client.chainId, details));
  const key = await client.publicKey();
  const session = must(await proveSession(client, key), "the server's session");
  return toJson(signedPayInDetails, { details, signature, session });
}

async function activity(client: TaskClient, bank: Bank, body: Uint8Array): Promise<Json> {
  const { account } = await authenticate(client, bank, body);
  const withdrawals = bank.withdrawals.of(account, ACTIVITY_ITEMS_MAX);
  return toJson(bankActivity, {
    incoming: bank.store.incoming(payInReference(account), ACTIVITY_ITEMS_MAX).map((it) => Amount.of(it)),
    withdrawals: withdrawals.map(({ hold, amount, requestedAt, status }) => ({
      hold,
      amount,
      requestedAt,
      status,
    })),
  });
}

/** A stored account has no effect until the participant's own key signs its digest (BK-3). */
async function addPayout(client: TaskClient, bank: Bank, body: Uint8Array): Promise<Json> {
  const { account, payout } = await authenticate(client, bank, body);
  if (
    payout === undefined ||
    parseIban(payout.iban) !== payout.iban ||
    parseHolderName(payout.holder) !== payout.holder
  ) {
    throw new HttpError(400, "PAYOUT_INVALID", "Send a valid IBAN without spaces, and its holder's name.");
  }
  if (payout.iban === bank.account.iban) {
    throw new HttpError(400, "PAYOUT_INVALID", "This is the account for adding money. Enter your own IBAN.");
  }
  if (await isPaused(bank.ledger, bank.store)) {
    throw new HttpError(409, "BANK_PAUSED", "Withdrawals are paused. Try again later.");
  }

  const digest = payoutDigest(client.chainId, payout);
  if (bank.withdrawals.addPayout(account, digest, payout)) return toJson(payoutResponse, { payout: digest });
  const detail = `You have started ${PAYOUTS_PER_ACCOUNT_MAX} withdrawals without finishing them. Try again tomorrow.`;
  throw new HttpError(409, "TOO_MANY_OPEN", detail);
}

export function addBankRoutes(server: ServerContext, bank: Bank): void {
  const handlers = [
    [BANK_PATHS.payIn, payInDetails, payInRequest, signedPayInDetails],
    [BANK_PATHS.activity, activity, signedBankRequest, bankActivity],
    [BANK_PATHS.payouts, addPayout, signedBankRequest, payoutResponse],
  ] as const;
  for (const [path, handle, request, response] of handlers) {
    server.route({
      method: "POST",
      path,
      listener: "public",
      access: "anonymous",
      cors: true,
      description: { request, responses: { 200: [response] } },
      bodyBytesMax: BODY_BYTES_MAX,
      // Only members may read keys and sessions, so the handlers read as the issuer.
      handle: ({ body }: Call) => handle(server.client, bank, body),
    });
  }
}
