import { countOf, fix, orOk, roughly, warning } from "./finding.ts";
import { type Check, NEEDS_NODE } from "./subject.ts";

const DAY_MS = 86_400_000;

/** N-660: warns of each service thread that has restarted in the last 24 hours. */
export const checkServices: Check = ({ restarts, shell, now }) => {
  if (restarts === undefined) return [NEEDS_NODE];
  const advice = fix(
    "Consensus was not affected. Report a bug, and include the error from the node's log.",
    ...shell.log,
  );
  const problems = restarts
    .filter((it) => now - it.at < DAY_MS)
    .map(({ service, count, at, cause }) => {
      const message = `The ${service} thread has failed ${countOf(count, "time")}, most recently ${roughly(now - at)} ago: ${cause}`;
      return warning("SERVICE_RESTARTED", message, advice);
    });
  return orOk(problems, "No service has restarted in the last 24 hours.");
};
