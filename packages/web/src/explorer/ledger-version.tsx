/** N-373: the ledger versions, as the node reports them. */
import { type LedgerVersions, otherBuildsToText, readinessToText, scheduleToText } from "@touchmark/api";
import { Notice } from "../ui/notice.tsx";

/** N-373: the scheduled upgrade, as the node reports it. */
export function ActivationNotice({ versions }: { readonly versions: LedgerVersions | undefined }) {
  const next = versions?.scheduled;
  if (versions === undefined || next === undefined) return null;
  const { validators, supported } = versions;
  const isOutdated = next.upgrade.kind === "ledger" && supported < next.upgrade.version;
  const otherBuilds = otherBuildsToText(validators, next.upgrade, versions.scheduledDigest);
  return (
    <Notice
      tone={isOutdated || validators.some((it) => !it.isReady) ? "warning" : "info"}
      title={`Scheduled upgrade: ${scheduleToText(next)}`}
    >
      Validators: {readinessToText(validators, versions.readyNeeded)}.
      {otherBuilds !== undefined && ` Builds that the vote did not name: ${otherBuilds}.`}
      {isOutdated && " This node stops then unless it is upgraded."}
    </Notice>
  );
}
