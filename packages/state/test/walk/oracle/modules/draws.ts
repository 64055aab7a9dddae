/** AR-1, AR-2: the oracle does not model the roster, so a timer's events tell it which period of a draw follows. */
import type { Named } from "../../../../src/engine/registry.ts";

/** The parameter that sets the case's next period. Undefined if the timer neither continued a draw nor extended the case. */
export function periodAfterDraw(events: readonly Named[], rulingTerm: string): string | undefined {
  const has = (kind: string) => events.some((it) => it.kind === kind);
  if (has("arbiter.deadlineExtended")) return "rulingTerm";
  if (has("arbiter.drawStarted")) return "caseAnswerTerm";
  if (has("arbiter.drawn")) return "drawRejectionTerm";
  return has("arbiter.appointed") ? rulingTerm : undefined;
}
