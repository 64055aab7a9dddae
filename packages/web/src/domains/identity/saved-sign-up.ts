/** Keeps a sign-up that waits for its code, because a phone may reload the page while its user reads the email. */
import {
  addNanos,
  binary,
  Duration,
  fromJson,
  idSchema,
  isRejection,
  list,
  MINUTE,
  Nanos,
  optional,
  text,
  toJson,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { countryCode, roleSchema, TRADING_ROLES } from "@touchmark/state";
import { CODE_VALID_MINUTES, TICKET_BYTES } from "@touchmark/tasks/internal/identity";

const SIGN_UP = "touchmark.sign-up";
const ENTRY_BYTES_MAX = 1_024;
const CODE_VALIDITY = Duration.of(BigInt(CODE_VALID_MINUTES) * MINUTE);

const entry = text(1, ENTRY_BYTES_MAX);
const business = tuple({ legalId: optional(entry), roles: list(roleSchema, 0, TRADING_ROLES.size) });
const savedSchema = tuple({
  registrar: idSchema("acct"),
  profile: tuple({ name: entry, country: countryCode, business: optional(business) }),
  sent: tuple({ email: entry, ticket: binary(TICKET_BYTES) }),
  recoveryCode: entry,
  sentAt: Nanos.schema,
});
type SavedSignUp = ValueOf<typeof savedSchema>;

export function saveSignUp(signUp: SavedSignUp): void {
  sessionStorage.setItem(SIGN_UP, JSON.stringify(toJson(savedSchema, signUp)));
}

export function deleteSignUp(): void {
  sessionStorage.removeItem(SIGN_UP);
}

/** Deletes a sign-up whose code has expired. */
export function readSignUp(now: Nanos): SavedSignUp | undefined {
  try {
    const saved = fromJson(savedSchema, JSON.parse(sessionStorage.getItem(SIGN_UP) ?? "null"));
    if (!isRejection(saved) && now <= addNanos(saved.sentAt, CODE_VALIDITY)) return saved;
    deleteSignUp();
    return undefined;
  } catch {
    // The page must still appear if the browser denies storage.
    return undefined;
  }
}
