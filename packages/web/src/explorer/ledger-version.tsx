/** N-373: the ledger versions, as the node reports them. */
import type { LedgerVersions } from "@touchmark/api";
import { Notice } from "../ui/notice.tsx";
import { formatCount } from "../ui/text.ts";

/** N-373: the next ledger version, as the node reports it. */
export function ActivationNotice({ versions }: { readonly versions: LedgerVersions | undefined }) {
  const next = versions?.scheduled[0];
  if (versions === undefined || next === undefined) return null;
  const { validators, supported } = versions;
  const ready = validators.filter((it) => (it.supported ?? 0) >= next.version).length;
  const isOutdated = supported < next.version;
  return (
    <Notice
      tone={isOutdated || ready < validators.length ? "warning" : "info"}
      title={`Ledger version ${next.version} starts at block ${formatCount(next.from)}`}
    >
      {ready} of {validators.length} validators are known to support it.
      {isOutdated && " This node stops at that block unless it is upgraded."}
    </Notice>
  );
}
