import type { Manifest } from "./manifest.ts";

/** The largest validator set that consensus supports. */
export const VALIDATORS_MAX = 31;

/** The maximum number of validators and joiners together. */
export const MEMBERS_MAX = 64;

/** The numbers of the engine's own keyspaces. Each is defined next to the code that uses it. */
export const ENGINE_KEYSPACES = {
  chain: 1,
  timers: 2,
  recent: 3,
  blocks: 4,
  parameters: 5,
  versions: 6,
  withdrawn: 7,
  validators: 8,
  validatorSet: 9,
  ledgerHead: 10,
  budgetUsage: 15,
  stateUsage: 16,
  raisedLimits: 17,
  pauses: 690,
  parkedTimers: 691,
  parking: 692,
  timerQueues: 693,
  timerPages: 694,
  enabledDomains: 695,
  recoveryCount: 742,
  secretRotations: 743,
  allowanceUsage: 792,
  importUsage: 4000,
  importRefunds: 4001,
  importGrants: 4002,
  versionDigests: 4150,
} as const;

export const engineManifest = {
  name: "engine",
  keyspaces: Object.entries(ENGINE_KEYSPACES).map(([name, number]) => ({ name, number })),
  commands: {},
  refusals: {
    // Checks that precede an operation (L-3).
    WRONG_CHAIN: [1, "Transaction is for another chain", "Sign it for the chain id in /v1/status."],
    REPLAYED: [
      2,
      "Sender has already used this `at` timestamp",
      "Another transaction with this `at` was ordered. Check what it did before you sign again.",
    ],
    NOT_YET_VALID: [
      3,
      "Transaction is not valid yet",
      "Correct the sender's clock, then sign a new transaction.",
    ],
    EXPIRED: [
      4,
      "Transaction was ordered after `validUntil`",
      "Sign a new transaction. If that one also expires, compare your clock with the chain's time.",
    ],
    VALID_TOO_LONG: [5, "Validity period is too long", "Move `validUntil` closer to `at`."],
    QUOTA: [
      6,
      "Sender's quota is used up",
      "Wait 20 seconds and sign a new transaction. If that one fails too, send fewer operations at once. The validators can raise a company's quota with a proposal.",
    ],
    UNKNOWN_SENDER: [
      7,
      "Signing key is not registered or not active",
      "Sign with a current, registered key.",
    ],
    NOT_DELEGATED: [8, "No delegation from the participant in `for`", "Get a delegation, or omit `for`."],
    SUSPENDED: [
      9,
      "Participant is suspended",
      "Its own registrar can lift a suspension that it imposed. Any other needs a vote of the validators.",
    ],
    CLOSED: [10, "Account is closed", "Use an open account."],
    SESSION_OVER: [11, "Session has expired or was revoked", "Grant a new session."],
    KIND_WITHDRAWN: [13, "Operation was disabled by a vote", "Wait until a proposal enables it again."],
    KIND_RETIRED: [
      14,
      "Operation was retired by an upgrade",
      "Install the current release. Its changelog names the replacement.",
    ],
    DAILY_BUDGET: [
      18,
      "Sender's daily storage budget is used up",
      "The budget refills continuously, so wait and sign a new transaction. The validators can raise it with a proposal.",
    ],
    QUEUE_FULL: [
      4010,
      "Sender's company has queued too much work, such as copying warnings or updating labels",
      "Wait and sign a new transaction. The validators can raise the daily budget with a proposal.",
    ],
    STATE_QUOTA: [
      19,
      "Participant's quota of ledger state is full",
      "Ask the validators to raise it with a proposal.",
    ],
    BLOCK_FULL: [
      97,
      "Sender's company has used up its share of the block",
      "Nothing changed. Sign a new transaction. If that keeps failing, send fewer operations at once.",
    ],
    RESUMING: [
      98,
      "Chain is still extending deadlines after an outage",
      "Wait and sign a new transaction. The `deadlinesLeft` field in the error details shows the progress.",
    ],
    // Common codes, which any operation can use without declaring them.
    NOT_PERMITTED: [20, "This kind of key cannot sign the operation", "Use a key that the operation allows."],
    OUT_OF_SCOPE: [21, "Session or delegation does not cover this request", "Ask for a wider scope."],
    SPENDING_LIMIT: [22, "Spending limit is too low", "Raise the limit, or use the participant's own key."],
    NOT_FOUND: [
      23,
      "A referenced record does not exist",
      "Check the ids. The `record` field in the error details says which type of record is missing.",
    ],
    NOT_YOURS: [24, "Sender is not the owner or a permitted party", "Sign as a permitted party."],
    ROLE_MISSING: [25, "Participant does not have the required role", "Have the role granted first."],
    NOT_VERIFIED: [
      26,
      "Participant is not verified",
      "Ask a registrar to verify the participant. If it is suspended, it must be reinstated instead.",
    ],
    WRONG_STATUS: [
      27,
      "Not allowed in the record's current status",
      "Check the record, then choose a step that fits its status.",
    ],
    DEADLINE_PASSED: [28, "Deadline has passed", "Check the record's deadline, or choose a future time."],
    DEADLINE_OUT_OF_BOUNDS: [
      29,
      "Deadline is too near or too far",
      "Check that the times are in order and within the limits set by the chain's governance parameters.",
    ],
    OVERFLOW: [30, "A number or count exceeds its limit", "Use smaller amounts or fewer operations."],
    TOO_MANY_OPEN: [31, "Participant has too many unfinished records", "Complete or cancel some first."],
    NOT_INDEPENDENT: [
      32,
      "Parties are not independent",
      "Use a party that is not affiliated with the other.",
    ],
    DUPLICATE: [33, "Record or value already exists", "Use the existing record, or a new value."],
    KEY_USED: [34, "Key has already been registered", "Generate a new key. Keys cannot be reused."],
    KEY_INVALID: [35, "Key is not a valid public key", "Generate a new key with the required algorithm."],
    POSSESSION_UNPROVEN: [36, "Proof of possession is invalid", "Sign the proof with the new key."],
    DOMAIN_DISABLED: [
      90,
      "Domain is not enabled on this network",
      "A validator's operator can propose it with `touchmark governance proposal create enable-domain`.",
    ],
    HANDLER_FAULT: [
      99,
      "Operation or timer failed because of a bug in the ledger, and changed nothing",
      "Tell a validator's operator, whose log has the details. Sending the same operation again will probably fail too.",
    ],
  },
  staffAreas: {
    orders: { reads: ["allowanceUsage", "budgetUsage", "stateUsage", "raisedLimits", "importUsage"] },
  },
} as const satisfies Manifest;
