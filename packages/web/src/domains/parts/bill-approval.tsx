import type { Id } from "@touchmark/core";
import { approveBill, needsBillApproval, setBill } from "@touchmark/tasks/internal/parts";
import { useWorkplace } from "../../account/account.ts";
import { ActionButton } from "../../account/action-button.tsx";
import { useLiveRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { DesignTitle } from "../../records/links.tsx";
import { useIsPermitted } from "../../tasks/permission.ts";
import { Notice } from "../../ui/notice.tsx";

export function BillApproval({ part }: { readonly part: Id<"vers"> }) {
  const load = useLiveRead((client) => needsBillApproval(client, part), [part.join()]);
  const title = useWorkplace() ? "Ask to approve the bill" : "Approve the bill";
  const isPermitted = useIsPermitted();
  if (!valueOfLoad(load)) return null;
  return (
    <Notice tone="warning" title="Each bill that staff enter needs one approval">
      <p>
        Until the bill of <DesignTitle version={part} /> has it, staff need an approval for every batch.
      </p>
      {isPermitted(setBill) && (
        <ActionButton
          small
          title={title}
          success="Approved the bill."
          run={(client) => approveBill(client, part)}
        >
          {title}
        </ActionButton>
      )}
    </Notice>
  );
}
