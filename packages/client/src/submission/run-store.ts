import type { Outbox } from "./submit-once.ts";

/** The entry that binds a run's idempotency key to its request. */
export const RUN_REQUEST_KEY = "request";

/** It holds secrets, so it must be private to the user. Names and keys are safe to use as file names. */
export interface RunStore {
  /** The entries stored under one name. */
  open(name: string): Outbox;
  /** Deletes them. A store may delay this until the task's result has been shown to the user. */
  remove(name: string): Promise<void>;
}
