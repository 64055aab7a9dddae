/** The reasons, other than failures, for which an agent stops working on a record and tries again later. */

import { InputError } from "@touchmark/client";

/** The agent does not act on an RFQ or order now. The message is the reason. */
export class Declined extends Error {}

/** The next step belongs to a person or to another company. Without a message, the agent looks again at once. */
export class Waiting extends Declined {}

/** For checks that throw an `InputError` if the maker cannot take an order. */
export function declineInputError(error: unknown): never {
  throw error instanceof InputError ? new Declined(error.message) : error;
}
