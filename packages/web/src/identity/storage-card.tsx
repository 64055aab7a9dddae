import { describeLedgerStorage, readLedgerStorage } from "@touchmark/tasks/identity";
import { type Me } from "../account/account.ts";
import { useRead } from "../account/reads.ts";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Loaded, LoadingText } from "../ui/states.tsx";

export function StorageCard({ me }: { readonly me: Me }) {
  const load = useRead(async (client) => describeLedgerStorage(await readLedgerStorage(client, me.id)));
  return (
    <Card
      title="Ledger storage"
      description="Every node stores your transactions. Each budget allows a burst of one hour's share, and the validators can raise your limits."
    >
      <Loaded load={load} loading={<LoadingText />}>
        {({ state, dailyBudget, burstUsed }) => (
          <Details
            items={[
              ["Ledger state", state],
              ["Daily budget", dailyBudget],
              ["Burst used", burstUsed],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
