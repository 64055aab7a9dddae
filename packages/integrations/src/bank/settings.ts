/** The `bank` section of the configuration file. */
import type { ConfigSection } from "@touchmark/client";
import { Duration, HOUR, MILLISECOND, SECOND } from "@touchmark/core";
import {
  type BankAccount,
  HOLDER_NAME_MAX,
  parseBic,
  parseHolderName,
  parseIban,
} from "@touchmark/standards/bank";
import { isCurrencyCode } from "@touchmark/state";

export interface BankSettings extends BankAccount {
  readonly currency: string;
  readonly inbox: string;
  readonly outbox: string;
  readonly secretFile: string;
  /** Imported files move here. Without it, they are deleted. */
  readonly archive: string | undefined;
  /** The issuer's other accounts. Transfers from and to them need no review. */
  readonly ownAccounts: readonly string[];
  readonly pollMs: number;
  readonly testBank: string | undefined;
}

const POLL_DEFAULT = Duration.of(5n * SECOND);
const POLL_MIN = Duration.of(50n * MILLISECOND);

export function requireBankSettings(config: ConfigSection): BankSettings {
  const required = (key: string, expected: string, parse: (text: string) => string | undefined) =>
    config.parsed(key, expected, parse) ?? config.missing(key);
  const path = (key: string) => config.path(key) ?? config.missing(key);
  const settings = {
    currency: required("currency", "a currency code", (it) => (isCurrencyCode(it) ? it : undefined)),
    iban: required("iban", "an IBAN with valid check digits", parseIban),
    bic: config.parsed("bic", "a BIC of 8 or 11 characters", parseBic),
    holder: required("holder", `a name of at most ${HOLDER_NAME_MAX} characters`, parseHolderName),
    inbox: path("inbox"),
    outbox: path("outbox"),
    secretFile: path("secret-file"),
    archive: config.path("archive"),
    ownAccounts: (config.texts("own-accounts") ?? []).map(
      (it) => parseIban(it) ?? config.fail("own-accounts", `${it} is not a valid IBAN`),
    ),
    pollMs: Number(
      (config.duration("poll-interval", POLL_MIN, Duration.of(HOUR)) ?? POLL_DEFAULT) / MILLISECOND,
    ),
    testBank: config.url("test-bank"),
  };
  const { inbox, outbox, archive } = settings;
  if (inbox === outbox || inbox === archive || outbox === archive) {
    config.fail("outbox", "inbox, outbox and archive must be different directories");
  }
  return settings;
}
