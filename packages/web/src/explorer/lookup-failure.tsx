import { ApiError, ClientError } from "@touchmark/client";
import { SearchX } from "lucide-preact";
import type { Load } from "../network/use-load.ts";
import { ButtonLink } from "../ui/button.tsx";
import { Notice } from "../ui/notice.tsx";
import { EmptyCard, LoadFailure, Loading } from "../ui/states.tsx";
import { capitalize } from "../ui/text.ts";

interface LookupStatusProps {
  readonly title: string;
  readonly advice: string;
  readonly load: Load<unknown>;
}

/** For a read that may find nothing, which is a result and not an error. */
export function undefinedIfMissing(error: unknown): undefined {
  if (error instanceof ApiError && (error.status === 404 || error.code === "BLOCK_PRUNED")) return undefined;
  throw error;
}

/** A response that fails verification replaces the whole page. */
function LookupFailure({ error, reload }: { readonly error: unknown; readonly reload: () => void }) {
  if (!(error instanceof ClientError && error.code === "UNPROVEN")) {
    return <LoadFailure error={error} onRetry={reload} />;
  }
  return (
    <Notice tone="danger" title="Not verified">
      <p>
        This node's answer does not match what the validators signed, so it is not shown. Try another node.
      </p>
      <p>{capitalize(error.message)}</p>
    </Notice>
  );
}

/** Renders the states of a lookup that has no result: loading, failed and not found. */
export function LookupStatus({ load, title, advice }: LookupStatusProps) {
  if (load.status === "loading") return <Loading />;
  if (load.status === "failed") return <LookupFailure {...load} />;
  if (load.value !== undefined) return null;
  const back = <ButtonLink href="/explorer">Back to the explorer</ButtonLink>;
  return (
    <EmptyCard icon={SearchX} title={title} actions={back}>
      {advice}
    </EmptyCard>
  );
}
