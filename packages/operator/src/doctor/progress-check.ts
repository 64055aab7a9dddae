/** N-1006: explains a height that does not become final. */
import { critical, type Fix, fix, ok, roughly, skipped, warning } from "./finding.ts";
import { type Subject, withNode } from "./subject.ts";
import { ownValidator } from "./validators.ts";

function remedyFor(phase: string, { shell }: Subject): Fix {
  switch (phase) {
    case "execution":
      return fix("Check the load on this host's CPU and disk, and the node's log.", ...shell.log);
    case "batches":
    case "bodies":
    case "block":
      return fix("Check this node's connections, and its log. Any peer can send the data.", ...shell.log);
    default:
      return fix(
        "Ask the operators of the missing validators to run `touchmark node doctor`. If all others are missing, check this node's network and clock first. The chain resumes by itself.",
      );
  }
}

export const checkProgress = withNode(({ report: { progress }, overview }, subject) => {
  if (progress === undefined) return [skipped("Consensus is not running, or its protocol makes no report.")];

  const { height, waitingFor, missing, missingComplaints, stuckSeconds } = progress;
  const view = `View ${progress.view} is led by ${progress.leader}, with a timeout of ${roughly(progress.viewTimeoutMs)}.`;
  if (stuckSeconds === undefined) {
    const receivesVotes = ownValidator(overview)?.isInSet === true;
    if (receivesVotes) return [ok(`No height is stuck. ${view}`)];
    return [skipped("This node receives no votes. Only a validator can tell whether a height is stuck.")];
  }

  const sentences = [`Height ${height} has been stuck for ${roughly(1_000 * stuckSeconds)}.`];
  sentences.push(`It waits for ${waitingFor}.`);
  if (missing.length > 0) sentences.push(`Missing: ${missing.join(", ")}.`);
  sentences.push(view);
  if (missingComplaints.length > 0) {
    sentences.push(`This node asks for another leader, but these do not: ${missingComplaints.join(", ")}.`);
  }

  const finding = stuckSeconds > subject.limits["doctor.stall-seconds"] ? critical : warning;
  return [finding("HEIGHT_STUCK", sentences.join(" "), remedyFor(progress.phase, subject))];
});
