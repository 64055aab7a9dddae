/**
 * The names that a domain adds to the responses of shared endpoints. Each name belongs to one domain. The domain's
 * own endpoints are not listed here, so that a client loads only those that it calls.
 */
export interface Domain {
  readonly name: string;
  /** What an inbox item can ask a participant to do. */
  readonly inboxActions: readonly string[];
  /** The inbox actions that come before all others, whatever their deadlines. */
  readonly urgentActions?: readonly string[];
  /** Why money moved, in a statement. */
  readonly movementReasons: readonly string[];
  /** Why money is on hold. */
  readonly holdPurposes: readonly string[];
}
