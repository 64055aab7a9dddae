/** N-516: what a network lacks for trade. The founders check their genesis, and `doctor` the current state. */
import { boolean, type Id, type Nanos, text, tuple, type ValueOf } from "@touchmark/core";
import {
  arbiterRoster,
  type Currency,
  channelLink,
  choice,
  hasRole,
  isImpartial,
  isIndependent,
  participants,
  type Role,
  SINGLETON_KEY,
  type StateView,
  servers,
} from "@touchmark/engine";

const MESSAGE_BYTES_MAX = 8_192;

/** Each is reported at most once. */
export const TRADE_GAP_CODES = [
  "CURRENCY_MISSING",
  "ARBITER_MISSING",
  "REGISTRAR_MISSING",
  "SEAL_ISSUER_MISSING",
  "STANDARDS_BODY_MISSING",
  "CERTIFIER_MISSING",
  "SEAL_VERIFIER_MISSING",
  "ATTESTATION_MISSING",
  "SIGN_UP_SERVER_MISSING",
  "BANK_SERVER_MISSING",
] as const;

export const tradeGap = tuple({
  code: choice(TRADE_GAP_CODES),
  /** False if a sealed order is possible in spite of the gap. */
  isRequired: boolean,
  message: text(1, MESSAGE_BYTES_MAX),
});
export type TradeGap = ValueOf<typeof tradeGap>;

interface Ledger {
  readonly state: StateView;
  readonly now: Nanos;
  readonly currencies: readonly Currency[];
  /** Every account that has a role. Undefined if there are too many participants to search. */
  readonly accounts: readonly Id<"acct">[] | undefined;
}

function required(code: TradeGap["code"], message: string): TradeGap {
  return { code, isRequired: true, message };
}

function optional(code: TradeGap["code"], message: string): TradeGap {
  return { code, isRequired: false, message };
}

function holds({ state, now }: Ledger, id: Id<"acct">, role: Role): boolean {
  const participant = state.get(participants, id);
  return participant?.status === "VERIFIED" && hasRole(participant, role, now);
}

function independentOf({ state, now }: Ledger, party: Id<"acct">, ids: readonly Id<"acct">[]) {
  return ids.filter((it) => isIndependent(state, party, it, now));
}

function hasIndependentPair(
  { state, now }: Ledger,
  firsts: readonly Id<"acct">[],
  seconds = firsts,
): boolean {
  return firsts.some((a) => seconds.some((b) => isIndependent(state, a, b, now)));
}

function* currencyGaps(ledger: Ledger): Iterable<TradeGap> {
  const { state, now } = ledger;
  const usable = ledger.currencies.filter(
    ({ paused, issuer, attestor }) =>
      !paused &&
      holds(ledger, issuer, "issuer") &&
      holds(ledger, attestor, "attestor") &&
      isImpartial(state, attestor, issuer, now),
  );
  if (usable.length === 0) {
    yield required(
      "CURRENCY_MISSING",
      "There is no active currency with an issuer and an independent attestor, so buyers cannot get money.",
    );
  } else if (!usable.some((it) => it.attested > 0 && now <= it.attestedUntil)) {
    yield required(
      "ATTESTATION_MISSING",
      "No currency has a current attestation of its reserves, so no money can be minted.",
    );
  }
}

/** an order names two arbiters that are independent of each other and of its parties. */
function* arbiterGaps(ledger: Ledger): Iterable<TradeGap> {
  const { state } = ledger;
  const arbiters = (state.get(arbiterRoster, SINGLETON_KEY) ?? []).filter((it) =>
    holds(ledger, it, "arbiter"),
  );
  const namesOf = (ids: readonly Id<"acct">[]) =>
    ids
      .map((it) => state.get(participants, it)?.name ?? "an unnamed participant")
      .toSorted((a, b) => Number(a > b) - Number(a < b))
      .join(", ");
  if (!hasIndependentPair(ledger, arbiters)) {
    const found = arbiters.length === 0 ? "none" : `only ${namesOf(arbiters)}`;
    const message = `Every order needs two arbiters that are independent of each other, and the network has ${found}.`;
    yield required("ARBITER_MISSING", message);
    return;
  }
  const excluded = arbiters.filter((it) => !hasIndependentPair(ledger, independentOf(ledger, it, arbiters)));
  if (excluded.length === 0) return;
  yield {
    code: "ARBITER_MISSING",
    isRequired: excluded.some((it) => holds(ledger, it, "maker")),
    message: `These arbiters cannot buy or sell, because their orders need two other independent arbiters: ${namesOf(excluded)}.`,
  };
}

/** Only a proposal can grant these roles after the genesis. */
function* roleGaps(ledger: Ledger): Iterable<TradeGap> {
  const { accounts } = ledger;
  if (accounts === undefined) return;
  const holdersOf = (role: Role) => accounts.filter((it) => holds(ledger, it, role));
  const registrars = holdersOf("registrar");
  const bodies = holdersOf("standards");
  if (registrars.length === 0) {
    yield required("REGISTRAR_MISSING", "There is no registrar, so no maker, designer or customer can join.");
  } else if (!hasIndependentPair(ledger, registrars)) {
    yield optional(
      "REGISTRAR_MISSING",
      "There is no second independent registrar, so an account whose keys are lost cannot be recovered.",
    );
  }
  if (holdersOf("sealIssuer").length === 0) {
    yield required("SEAL_ISSUER_MISSING", "There is no seal issuer, so no unit can be sealed.");
  }
  if (bodies.length === 0) {
    yield optional(
      "STANDARDS_BODY_MISSING",
      "There is no standards body, so nothing can be calibrated, inspected or certified.",
    );
  }
  const certifiers = holdersOf("certifier");
  if (bodies.length === 0 ? certifiers.length === 0 : !hasIndependentPair(ledger, bodies, certifiers)) {
    yield optional(
      "CERTIFIER_MISSING",
      "There is no certifier that is independent of a standards body, so nothing can be certified.",
    );
  }
  if (holdersOf("sealVerifier").length === 0) {
    yield optional(
      "SEAL_VERIFIER_MISSING",
      "There is no seal verifier, so NFC tags cannot be used as seals.",
    );
  }
}

function* serverGaps(ledger: Ledger): Iterable<TradeGap> {
  const listed = ledger.state.get(servers, SINGLETON_KEY) ?? [];
  const lacks = (role: Role) => !listed.some((it) => holds(ledger, it.participant, role));
  if (lacks("registrar")) {
    yield optional(
      "SIGN_UP_SERVER_MISSING",
      "No registrar has a server, so customers cannot sign up in the shop.",
    );
  }
  if (lacks("issuer")) {
    yield optional(
      "BANK_SERVER_MISSING",
      "No issuer has a server, so customers cannot pay by bank transfer.",
    );
  }
}

/** The required gaps come first. A channel has none, because its members agree on its roles for their own purpose. */
export function findTradeGaps(ledger: Ledger): readonly TradeGap[] {
  if (ledger.state.get(channelLink, SINGLETON_KEY) !== undefined) return [];
  return [currencyGaps, arbiterGaps, roleGaps, serverGaps]
    .flatMap((find) => [...find(ledger)])
    .toSorted((a, b) => Number(b.isRequired) - Number(a.isRequired));
}
