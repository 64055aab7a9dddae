import { describeLedgerLimits, readLedgerLimits } from "@touchmark/tasks/identity";
import type { Me } from "../account/account.ts";
import { Read } from "../account/reads.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";

export function LimitsCard({ me }: { readonly me: Me }) {
  return (
    <Card
      title="Ledger limits"
      description="Every node stores your transactions. Each budget allows a burst of one hour's share, and the validators can raise your limits."
    >
      <Read read={async (client) => describeLedgerLimits(await readLedgerLimits(client, me.id))} inline>
        {({ state, dailyBudget, burstUsed, rateQuota, openRecords, warnings }) => (
          <>
            {warnings.map((it) => (
              <Notice tone="warning">{it}</Notice>
            ))}
            <Details
              items={[
                ["Ledger state", state],
                ["Daily budget", dailyBudget],
                ["Burst used", burstUsed],
                ["Rate quota", rateQuota],
                ["Open records", openRecords],
              ]}
            />
          </>
        )}
      </Read>
    </Card>
  );
}
