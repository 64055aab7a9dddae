/** Payment records: currencies, balances and holds. */
import {
  Amount,
  binary,
  boolean,
  DAY,
  digestSchema,
  type Id,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  trailing,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { type Keyspace, keyspace, type Parties, SINGLETON_KEY, type StateView } from "../store/keyspace.ts";
import { isAmong, keyParties, recordParties } from "../store/visibility.ts";
import { channelLink } from "./channel-link.ts";
import { CUSTOM_NUMBERS } from "./custom.ts";
import { countSchema, currencyCode } from "./fields.ts";
import { acct, type Participant, participants } from "./identity.ts";
import { entity, type Manifest } from "./manifest.ts";

const currency = tuple({
  issuer: acct,
  decimals: integer(0, 9),
  /**
   * The issuer's reserves, as last confirmed by the attestor. The confirmation lasts until `attestedUntil`.
   */
  attested: Amount.schema,
  attestedUntil: Nanos.schema,
  attestor: acct,
  paused: boolean,
  /** BK-3: set by the issuer. */
  minWithdrawal: Amount.schema,
  /** BK-10: how much bank credits can mint in one day without an approval. Set by the attestor. */
  dailyLimit: Amount.schema,
  /** H-7: true in a channel for a main-chain currency. The fund, which cannot sign, is its issuer. */
  bridged: trailing(boolean),
});
export type Currency = ValueOf<typeof currency>;
/** Keyed by currency code, such as `EUR`. */
export const currencies = entity(keyspace("currencies", 50, currencyCode, currency, "public"), {
  noun: "currency",
  columns: ["attested", "decimals", "issuer"],
});

/** The issuer of the currency that an event names. */
export const currencyIssuer: Parties<{ readonly currency: string }> = {
  who: "the currency's issuer",
  includes: (member, event) => isAmong(member, [member.state.get(currencies, event.currency)?.issuer]),
};

const issuerInKey: Parties<{ readonly key: { readonly currency: string } }> = {
  who: "The currency's issuer",
  includes: (member, { key }) => currencyIssuer.includes(member, key),
};

/** L-22: counts an entry's changes. Without it, an amount that returns would bring back its earlier digest (T-13). */
const revision = trailing(countSchema);

/** L-38: the changes of a supply are the amounts of deposits and withdrawals. Every currency has an entry. */
export const supplies = keyspace(
  "supplies",
  748,
  currencyCode,
  tuple({ supply: Amount.schema, revision }),
  {
    who: "The currency's issuer and attestor. For a bridged currency, the channel's members",
    includes(member, { key }) {
      const record = member.state.get(currencies, key);
      const link = record?.bridged === true ? member.state.get(channelLink, SINGLETON_KEY) : undefined;
      return isAmong(member, link?.members.map((it) => it.participant) ?? [record?.issuer, record?.attestor]);
    },
  },
  "blinded",
);

const balanceKey = tuple({ account: acct, currency: currencyCode });
const balance = tuple({
  free: Amount.schema,
  /** The total remaining in this account's holds. It is not part of `free` and cannot be spent. */
  held: Amount.schema,
  /** The digest of the legal order that froze the account, if any. */
  frozen: optional(digestSchema),
  revision,
});
export type Balance = ValueOf<typeof balance>;
/** A balance is never deleted, because the proofs of its neighbours would show that it is empty. */
export const balances = keyspace(
  "balances",
  51,
  balanceKey,
  balance,
  keyParties("The account's holder", ({ account }) => [account]),
  "blinded",
);

export function isEmptyBalance({ free, held, frozen }: Balance): boolean {
  return free === 0 && held === 0 && frozen === undefined;
}

export const ACCOUNT_CURRENCIES_MAX = 256;

/** T-21: the currencies in which an account has a balance entry. Every participant has such a list. */
export const accountCurrencies = keyspace(
  "accountCurrencies",
  749,
  acct,
  list(currencyCode, 0, ACCOUNT_CURRENCIES_MAX),
  keyParties("The participant", (id) => [id]),
  "blinded",
);

/** I-12: the number of an account's balances that are not empty. */
export function countBalances(state: StateView, account: Id<"acct">): number {
  const codes = state.get(accountCurrencies, account) ?? [];
  const owned = codes.flatMap((code) => state.get(balances, { account, currency: code }) ?? []);
  return owned.filter((it) => !isEmptyBalance(it)).length;
}

interface StateWriter {
  put<K, V>(space: Keyspace<K, V>, key: K, value: V): void;
}

export function createAccount(state: StateWriter, id: Id<"acct">, participant: Participant): void {
  state.put(participants, id, participant);
  state.put(accountCurrencies, id, []);
}

export function createCurrency(state: StateWriter, code: string, record: Currency): void {
  state.put(currencies, code, record);
  state.put(supplies, code, { supply: Amount.of(0) });
}

/** BK-8: the balances that are frozen. The issuer needs a proof of this, but must not read the balances. */
export const freezes = keyspace("freezes", 744, balanceKey, boolean, issuerInKey);

/** BK-3: how many redemptions have not ended. Absent if zero. */
export const openRedemptions = keyspace(
  "openRedemptions",
  745,
  balanceKey,
  countSchema,
  keyParties("The account's holder", ({ account }) => [account]),
  "blinded",
);

/** The start of a public key. 128 bits are too many to search for another key that starts the same way. */
export const KEY_FINGERPRINT_BYTES = 16;
const keyFingerprint = binary(KEY_FINGERPRINT_BYTES);

/** BK-1: identifies one credit on the issuer's bank account. The digests are the issuer's, and are opaque here. */
export const bankCredit = tuple({
  /** The digest of the account, the bank's reference and the index of the detail. */
  id: digestSchema,
  /** A keyed digest of the bank account that paid, if the statement names it. */
  payer: optional(digestSchema),
  /** I-28: the new key that the text of the transfer names. */
  recovers: trailing(keyFingerprint),
});

const bankCreditKey = tuple({ currency: currencyCode, id: digestSchema });
const payment = tuple({ to: acct, amount: Amount.schema });
/** BK-1: the bank credits that have been minted. They are never deleted. */
export const bankCredits = keyspace("bankCredits", 740, bankCreditKey, payment, issuerInKey);

/** BK-10: the bank credits that the attestor has approved, until they are minted. */
export const creditApprovals = keyspace(
  "creditApprovals",
  746,
  bankCreditKey,
  payment,
  issuerInKey,
  "blinded",
);

const dailyTotal = tuple({ at: Nanos.schema, amount: Amount.schema });
/** BK-10: the time of the latest bank credit without an approval, and the total of such credits on that day. */
export const dailyCredits = keyspace(
  "dailyCredits",
  747,
  tuple({ currency: currencyCode }),
  dailyTotal,
  issuerInKey,
  "blinded",
);

export function creditedToday(total: ValueOf<typeof dailyTotal> | undefined, now: Nanos): number {
  return total === undefined || total.at / DAY < now / DAY ? 0 : total.amount;
}

/** BK-2: a participant's largest payment in, and the keyed digest of the bank account that made it. */
export const payerAccounts = keyspace(
  "payerAccounts",
  741,
  balanceKey,
  tuple({ payer: digestSchema, amount: Amount.schema }),
  keyParties("The participant", ({ account }) => [account]),
  "blinded",
);

/** I-28: the bank account that first paid for a customer, its total, and the last key that it has named. */
export const knownPayers = keyspace(
  "knownPayers",
  736,
  acct,
  tuple({
    currency: currencyCode,
    payer: optional(digestSchema),
    paid: Amount.schema,
    /** Anyone can be the first to pay, so the customer must confirm that the bank account is its own. */
    isConfirmed: boolean,
    recovers: optional(keyFingerprint),
  }),
  keyParties("The participant", (id) => [id]),
  "blinded",
);

/** BK-4: a random value, by which the issuer's server recognises its own lock. */
export const lockId = digestSchema;

/** Determines who may move the money in a hold. */
const holdOwner = variant({
  /** An entity of another module. Only that module moves the money. */
  object: [
    1,
    {
      id: binary(20),
      /** N-472: the operation of a custom module that created the hold. */
      operation: trailing(integer(CUSTOM_NUMBERS.first, CUSTOM_NUMBERS.last)),
    },
  ],
  /** Created by `pay.hold`. The releaser decides how much of the money goes to the payee. */
  parties: [2, { releaser: acct, payee: acct }],
  /** Created by `pay.redeem`. `payout` is a salted digest of the bank account. A locked hold has no `until`. */
  redemption: [
    3,
    { issuer: acct, payout: digestSchema, lock: trailing(tuple({ id: lockId, at: Nanos.schema })) },
  ],
});
export type HoldOwner = ValueOf<typeof holdOwner>;

function partiesOfHold(owner: HoldOwner): readonly Id<"acct">[] {
  if (owner.kind === "object") return [];
  return owner.kind === "parties" ? [owner.releaser, owner.payee] : [owner.issuer];
}

const hold = tuple({
  payer: acct,
  currency: currencyCode,
  left: Amount.schema,
  owner: holdOwner,
  until: optional(Nanos.schema),
});
export type Hold = ValueOf<typeof hold>;
/** Empty holds are deleted. */
export const holds = entity(
  keyspace(
    "holds",
    52,
    idSchema("hold"),
    hold,
    recordParties("The payer, and the payee, releaser or redeeming issuer", (member, { payer, owner }) =>
      isAmong(member, [payer, ...partiesOfHold(owner)]),
    ),
  ),
  { noun: "hold" },
);

/** In whole units of the currency. */
const DEFAULT_LIMITS = { minWithdrawal: 1, dailyLimit: 10_000 } as const;

export function newCurrency(issuer: Id<"acct">, attestor: Id<"acct">, decimals: number): Currency {
  const unit = Number(`1e${decimals}`);
  const minWithdrawal = Amount.of(DEFAULT_LIMITS.minWithdrawal * unit);
  const dailyLimit = Amount.of(DEFAULT_LIMITS.dailyLimit * unit);
  const reserves = { attested: Amount.of(0), attestedUntil: Nanos.of(0n), attestor };
  return { issuer, decimals, ...reserves, paused: false, minWithdrawal, dailyLimit };
}

export const paymentsManifest = {
  name: "payments",
  keyspaces: [
    currencies,
    balances,
    holds,
    bankCredits,
    payerAccounts,
    knownPayers,
    freezes,
    openRedemptions,
    creditApprovals,
    dailyCredits,
    supplies,
    accountCurrencies,
  ],
  commands: {
    currency: "Issue currencies and attest their reserves",
    pay: "Make payments, place holds and view balances",
  },
  refusals: {
    AMOUNT_ZERO: [500, "Amount is zero", "Use a positive amount."],
    INSUFFICIENT_FUNDS: [501, "Insufficient free balance", "Check the balance and add funds."],
    FROZEN: [502, "Balance is frozen", "Contact the currency's issuer."],
    CURRENCY_PAUSED: [503, "Currency is paused", "Wait until a proposal resumes it."],
    RESERVES_EXCEEDED: [504, "Supply would exceed attested reserves", "Have more reserves attested first."],
    ATTESTATION_EXPIRED: [505, "Reserve attestation has expired", "Ask the attestor to renew it."],
    NOT_RELEASER: [506, "Sender is not the hold's releaser", "Sign as the releaser named in the hold."],
    HOLD_NOT_DUE: [507, "Hold has not expired", "Wait for expiry, or ask the hold's releaser to void it."],
    HOLD_OWNED: [508, "Hold is managed by another record", "Settle or cancel that record instead."],
    SAME_PARTY: [509, "Both parties are the same", "Name two different participants."],
    NOT_FROZEN: [510, "Balance is not frozen", "Check the account and the currency."],
    CREDIT_MINTED: [2700, "Bank credit has already been minted", "Do not mint it again."],
    REDEMPTION_LOCKED: [2701, "Redemption is locked", "Wait for the bank to book or reject the payment."],
    REDEMPTION_NOT_LOCKED: [2702, "Redemption is not locked", "Lock it before you pay it out."],
    LOCK_TOO_RECENT: [2703, "Lock is not abandoned yet", "Wait until it is older than `redemptionTerm`."],
    WITHDRAWAL_TOO_SMALL: [2704, "Withdrawal is below the issuer's minimum", "Enter a larger amount."],
    TOO_MANY_WITHDRAWALS: [2705, "Too many withdrawals are open", "Wait until the bank has paid one."],
    CREDIT_NOT_APPROVED: [2706, "Bank credit exceeds the daily limit", "Ask the attestor to approve it."],
    BRIDGED_CURRENCY: [
      2008,
      "A bridged currency is issued only on the main chain",
      "Deposit to the channel, or withdraw from it.",
    ],
  },
  staffAreas: {
    funds: { reads: ["balances", "accountCurrencies", "holds"] },
    accounts: { events: ["pay", "currency"] },
    company: { reads: ["freezes", "openRedemptions", "supplies"] },
  },
} as const satisfies Manifest;
