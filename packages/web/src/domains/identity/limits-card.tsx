import { requestLimits } from "@touchmark/tasks/governance";
import { readLedgerLimits, showLimits } from "@touchmark/tasks/identity";
import type { Me } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { recordView } from "../../reads/read-view.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Details } from "../../ui/details.tsx";

export function LimitsCard({ me }: { readonly me: Me }) {
  return (
    <Card
      title="Ledger limits"
      description="Every node stores your transactions. Each budget allows a burst of one hour's share. Imports first use a one-time allowance."
      actions={me.isVerified && <TaskButton task={requestLimits} />}
    >
      <Read read={async (client) => recordView(showLimits, await readLedgerLimits(client, me.id))} inline>
        {({ top, facts = [] }) => (
          <>
            {top}
            <Details items={facts} />
          </>
        )}
      </Read>
    </Card>
  );
}
