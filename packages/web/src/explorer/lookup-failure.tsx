import { ApiError, ClientError } from "@touchmark/client";
import { SearchX } from "lucide-preact";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Notice } from "../ui/notice.tsx";
import { Empty, LoadFailure } from "../ui/states.tsx";
import { capitalize } from "../ui/text.ts";

interface NotFoundProps {
  readonly title: string;
  readonly advice: string;
}

export function NotFound({ title, advice }: NotFoundProps) {
  return (
    <Card>
      <Empty
        icon={SearchX}
        title={title}
        actions={<ButtonLink href="/explorer">Back to the explorer</ButtonLink>}
      >
        {advice}
      </Empty>
    </Card>
  );
}

/** For a read that may find nothing, which is a result and not an error. */
export function undefinedIfMissing(error: unknown): undefined {
  if (error instanceof ApiError && (error.status === 404 || error.code === "BLOCK_PRUNED")) return undefined;
  throw error;
}

/** A response that fails verification replaces the whole page. */
export function LookupFailure({ error, reload }: { readonly error: unknown; readonly reload: () => void }) {
  if (!(error instanceof ClientError && error.code === "UNPROVEN"))
    return <LoadFailure error={error} onRetry={reload} />;
  return (
    <Notice tone="danger" title="Not verified">
      <p>
        This node's answer does not match what the validators signed, so it is not shown. Try another node.
      </p>
      <p>{capitalize(error.message)}</p>
    </Notice>
  );
}
