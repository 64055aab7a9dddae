/** The date filter that all lists share. */
import { MILLISECOND, type Nanos } from "@touchmark/core";
import type { Parameter } from "./parameters.ts";

/** In Unix milliseconds. It includes both ends. */
export interface Period {
  readonly since?: number | undefined;
  readonly until?: number | undefined;
}

const ISO_TIME = /^([12]\d{3}-\d\d-\d\d)(T\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d))?$/;

function timeParameter(side: string, timeOfDay: string): Parameter<number | undefined> {
  return {
    description: `Only items created on or ${side} this UTC date or this time, such as 2027-02-01 or 2027-02-01T08:00:00Z.`,
    schema: { type: "string", pattern: ISO_TIME.source },
    isRequired: false,
    read(text) {
      const [, date = "", time = timeOfDay] = ISO_TIME.exec(text) ?? [];
      const parsed = Date.parse(date + time);
      // `Date` reads 30 February as a day in March.
      return Number.isNaN(parsed) || !new Date(date).toISOString().startsWith(date) ? undefined : parsed;
    },
    write: (time) => (time === undefined ? undefined : new Date(time).toISOString()),
  };
}

export const PERIOD_QUERY = {
  since: timeParameter("after", "T00:00:00Z"),
  until: timeParameter("before", "T23:59:59.999Z"),
};

export function hasPeriod({ since, until }: Period): boolean {
  return since !== undefined || until !== undefined;
}

export function isInPeriod({ since, until }: Period, time: Nanos): boolean {
  const milliseconds = Number(time / MILLISECOND);
  return (since === undefined || milliseconds >= since) && (until === undefined || milliseconds <= until);
}

/** The smallest number from `from` that passes the test, or `end`. */
export async function bisect(
  from: number,
  end: number,
  test: (it: number) => Promise<boolean>,
): Promise<number> {
  let low = from;
  let high = end;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (await test(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
