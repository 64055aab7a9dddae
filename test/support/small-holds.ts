import { INBOX_PAGE_MAX } from "@touchmark/api";
import { op } from "@touchmark/client";
import { Amount, addNanos, DAY, Duration, type Id } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";

const HOLDS_PER_TRANSACTION = 50;

/** Fills one page of the payee's inbox with holds of one cent, which end tomorrow. */
export async function fillInboxPage(payer: TaskClient, payee: Id<"acct">): Promise<void> {
  const until = addNanos(payer.now(), Duration.of(DAY));
  const hold = op("pay.hold", { currency: "EUR", amount: Amount.of(1), releaser: payee, payee, until });

  for (let held = 0; held < INBOX_PAGE_MAX; held += HOLDS_PER_TRANSACTION) {
    await payer.submit("hold", [held], () => new Array<typeof hold>(HOLDS_PER_TRANSACTION).fill(hold));
  }
}
