import type { Product } from "@touchmark/client/light";
import { ProcessCard } from "../ui/process-card.tsx";
import { Party } from "./party.tsx";

export function Process({ product: { process, machine } }: { readonly product: Product }) {
  const machineName = machine && <bdi>{`${machine.model} (${machine.serial})`}</bdi>;
  return (
    <ProcessCard
      rows={process?.map((it) => ({
        ...it,
        signedBy: it.party ? <Party party={it.party} /> : it.signer && machineName,
      }))}
    />
  );
}
