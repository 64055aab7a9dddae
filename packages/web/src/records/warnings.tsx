/** The open recalls and the failed or revoked certificates of designs, lots and units, as badges or notices. */
import type { Warning } from "@touchmark/api";
import { readWarnings, type TaskClient, WARNING_LABELS, warningsOf } from "@touchmark/tasks/internal";
import type { ComponentChildren } from "preact";
import { useLiveRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { Badge } from "../ui/badge.tsx";
import { Notice } from "../ui/notice.tsx";
import { LoadingText } from "../ui/states.tsx";

interface Batch {
  readonly ids: string[];
  readonly warnings: Promise<readonly Warning[]>;
}

const batches = new WeakMap<TaskClient, Batch>();

/** The rows of a list load at the same moment, and share one request. */
function currentBatch(client: TaskClient): Batch {
  const ids: string[] = [];
  const send = () => {
    batches.delete(client);
    return readWarnings(client.api, ids);
  };
  const batch = batches.get(client) ?? { ids, warnings: new Promise((it) => setTimeout(it)).then(send) };
  batches.set(client, batch);
  return batch;
}

interface WarningProps {
  /** The id of a record, or several. */
  readonly of: string | readonly string[];
}

function useWarnings(of: WarningProps["of"]) {
  const ids = [of].flat();
  const read = async (client: TaskClient) => {
    const batch = currentBatch(client);
    batch.ids.push(...ids);
    return warningsOf(await batch.warnings, ids);
  };
  return useLiveRead(read, [ids.join()]);
}

const toneOf = (kind: Warning["kind"]) =>
  kind === "unitsRecalled" || kind === "failureResolved" ? "warning" : "danger";

/** The children appear only once the node has reported that there is no warning. */
export function WarningBadges({ of, children }: WarningProps & { readonly children?: ComponentChildren }) {
  const load = useWarnings(of);
  if (load.status !== "done") {
    return <>{children && (load.status === "loading" ? <LoadingText /> : <Badge>Unknown</Badge>)}</>;
  }
  const badges = [...new Set(load.value.map((it) => it.kind))].map((kind) => (
    <>
      {" "}
      <Badge tone={toneOf(kind)}>{WARNING_LABELS[kind]}</Badge>
    </>
  ));
  return <>{badges.length === 0 ? children : badges}</>;
}

/** The children appear after the notices, and only if there is one. */
export function WarningNotices({ of, children }: WarningProps & { readonly children?: ComponentChildren }) {
  const warnings = valueOfLoad(useWarnings(of)) ?? [];
  return (
    <>
      {warnings.map(({ kind, detail, source }) => (
        <Notice key={source + detail} tone={toneOf(kind)} title={WARNING_LABELS[kind]}>
          <bdi>{detail}</bdi>{" "}
          {source.startsWith("rcll1") && (
            <a href={`/recalls/${source}`}>
              {kind === "recalled" || kind === "unitsRecalled" ? "See the recall" : "See the notice"}
            </a>
          )}
          {source.startsWith("cert1") && <a href={`/records/${source}`}>See the certificate</a>}
        </Notice>
      ))}
      {warnings.length > 0 && children}
    </>
  );
}
