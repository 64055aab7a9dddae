import {
  Amount,
  addNanos,
  Duration,
  Epoch,
  encode,
  type Id,
  must,
  Nanos,
  type Prng,
  SECOND,
  SIGNATURE_BYTES,
  toDigest,
  toId,
  toTxid,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  balances,
  currencies,
  type Keyspace,
  keys,
  newParticipant,
  PARAMETERS,
  parameters,
  participants,
  STORAGE_LIMIT_MIB_MAX,
  storeKey,
  supplies,
  type Transaction,
  type Unit,
  validatorSet,
  validators,
  type Write,
} from "@touchmark/state";

/**
 * Fixtures: funded accounts, and blocks of transfers between them in which each account sends at most once.
 */
export const CHAIN_ID = "bench-0011223344556677";
const GENESIS = 1_790_000_000_000_000_000n;
/** The participant, its key and its balance. */
export const KEYS_PER_ACCOUNT = 3;
/** Long enough that old replay records expire, as on a real chain. */
const BLOCK_GAP = 30n * SECOND;
export const FUNDS = 1_000_000_000;

export interface Account {
  readonly id: Id<"acct">;
  readonly key: Uint8Array;
}

function entry<K, V>(space: Keyspace<K, V>, key: K, value: V): Write {
  return { key: storeKey(space, key), value: encode(space.value, value) };
}

function participantOf(key: Uint8Array) {
  return newParticipant({
    legalDigest: toDigest(key),
    name: undefined,
    country: "DE",
    key,
    status: "VERIFIED",
    memberSince: Nanos.of(GENESIS),
  });
}

export function drawAccounts(prng: Prng, count: number): readonly Account[] {
  return Array.from({ length: count }, () => ({ id: toId("acct", prng.bytes(20)), key: prng.bytes(32) }));
}

/** A unit that its maker owns and holds. */
export function unitOf({ id }: Account): Unit {
  return {
    job: toId("job", id),
    order: undefined,
    version: toId("vers", id),
    kit: undefined,
    maker: id,
    serial: "1",
    fingerprints: [],
    owner: id,
    custodian: id,
    royalty: "PAID",
    quality: "PASS",
    isVerdictStated: false,
    concession: undefined,
    parent: undefined,
    slot: undefined,
    children: [],
    height: 0,
    market: "",
    bestBefore: undefined,
    flag: "none",
    lien: undefined,
    compromisedSeal: undefined,
    unsealedSlots: [],
    batch: undefined,
    ...{ passport: "open", madeOn: Nanos.of(0n), isTest: false, partProblems: [] },
    ...{ flagHandle: undefined, counterHandle: undefined, lastChallenge: undefined, matchesBill: undefined },
    offer: undefined,
    head: ZERO_DIGEST,
    seq: 1,
    status: "LIVE",
  };
}

const BALANCE = { free: Amount.of(FUNDS), held: Amount.of(0), frozen: undefined };

/** The state entries of a funded account. */
export const ACCOUNT_ENTRIES: readonly ((account: Account) => Write)[] = [
  ({ id, key }) => entry(participants, id, participantOf(key)),
  ({ id, key }) => entry(keys, key, { kind: "participant", id }),
  ({ id }) => entry(balances, { account: id, currency: "EUR" }, BALANCE),
];

export function accountEntries(accounts: readonly Account[]): readonly Write[] {
  return accounts.flatMap((account) => ACCOUNT_ENTRIES.map((entryOf) => entryOf(account)));
}

/** The state entries of the currency and of a set with one validator. */
export function chainEntries(first: Account, accounts: number): readonly Write[] {
  const euro = {
    issuer: first.id,
    decimals: 2,
    attested: Amount.of(FUNDS * accounts),
    minWithdrawal: Amount.of(0),
    dailyLimit: Amount.of(0),
    attestedUntil: Nanos.of(GENESIS),
    attestor: first.id,
    paused: false,
  };
  return [
    entry(currencies, "EUR", euro),
    entry(supplies, "EUR", { supply: euro.attested }),
    entry(parameters, PARAMETERS.dailyBudgetMiB.number, { kind: "number", value: STORAGE_LIMIT_MIB_MAX }),
    entry(validatorSet, 0, { epoch: Epoch.of(0), current: [first.key], members: [first.key] }),
    entry(validators, first.key, {
      participant: first.id,
      status: "ACTIVE",
      since: Nanos.of(GENESIS),
      runsSince: undefined,
      replaces: undefined,
      suspendedAt: undefined,
    }),
  ];
}

export function ledgerEntries(accounts: readonly Account[]): readonly Write[] {
  const first = must(accounts[0], "an account");
  return [...accountEntries(accounts), ...chainEntries(first, accounts.length)];
}

export interface Block {
  readonly transactions: readonly Transaction[];
  readonly time: Nanos;
}

export function drawBlock(prng: Prng, accounts: readonly Account[], count: number, height: number): Block {
  const time = Nanos.of(GENESIS + BigInt(height) * BLOCK_GAP);
  const offset = (height * count) % accounts.length;
  const transactions = Array.from({ length: count }, (_, i): Transaction => {
    const { key } = must(accounts[(offset + i) % accounts.length], "a sender");
    const to = must(
      accounts[(offset + i + 1 + prng.below(accounts.length - 1)) % accounts.length],
      "a payee",
    ).id;
    const at = addNanos(time, Duration.of(BigInt(i)));
    const validUntil = addNanos(at, Duration.of(60n * SECOND));
    const ops = [{ kind: "pay.transfer", to, currency: "EUR", amount: Amount.of(1 + prng.below(100)) }];
    const txid = toTxid(prng.bytes(32));
    const signature = new Uint8Array(SIGNATURE_BYTES);
    return {
      chainId: CHAIN_ID,
      sender: key,
      for: undefined,
      at,
      validUntil,
      ops,
      signature,
      txid,
      bytes: 200,
    };
  });
  return { transactions, time };
}
