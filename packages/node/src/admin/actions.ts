import { binary, boolean, integer, optional, text, tuple, type ValueOf, variant } from "@touchmark/core";
import { choice } from "@touchmark/state";
import { LOG_LEVELS } from "../telemetry/log.ts";

const WHO_CHARACTERS_MAX = 64;
const ADDRESS_CHARACTERS_MAX = 256;
const SAID_CHARACTERS_MAX = 1_024;
const WEEK_SECONDS = 7 * 24 * 3_600;
const PROFILE_SECONDS_MAX = 300;

/** N-101: what an operator may do to a running node. */
export const adminAction = variant({
  logLevel: [1, { level: choice([...LOG_LEVELS, "silent"]) }],
  /** A peer's key in hexadecimal, or an address. */
  ban: [2, { who: text(1, WHO_CHARACTERS_MAX), seconds: integer(1, WEEK_SECONDS) }],
  unban: [3, { who: text(1, WHO_CHARACTERS_MAX) }],
  /** At once, and at this address if one is said. */
  dial: [4, { key: binary(32), address: optional(text(1, ADDRESS_CHARACTERS_MAX)) }],
  /** Where the loop's time goes. */
  profile: [5, { seconds: integer(1, PROFILE_SECONDS_MAX) }],
  stop: [6, {}],
});
export type AdminAction = ValueOf<typeof adminAction>;

/** What was done, or why it wasn't. */
export const adminAnswer = tuple({ isDone: boolean, said: text(0, SAID_CHARACTERS_MAX) });
export type AdminAnswer = ValueOf<typeof adminAnswer>;
