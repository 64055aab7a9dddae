import type { Duration } from "@touchmark/core";
import { arrivalTime } from "@touchmark/tasks/internal/shop";
import { useClient } from "../../account/account.ts";
import { dateOf } from "../../ui/notation.ts";

const DAY_AND_MONTH = new Intl.DateTimeFormat("en-GB", { weekday: "short", day: "numeric", month: "short" });

/** The day on which an order that is placed now should arrive. */
export function DeliveryDate({ after }: { readonly after: Duration }) {
  const date = dateOf(arrivalTime(useClient().now(), after));
  return <time dateTime={date.toISOString()}>{DAY_AND_MONTH.format(date)}</time>;
}
