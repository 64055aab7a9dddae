import { idToText } from "@touchmark/core";
import { units } from "@touchmark/state";
import { type ControlOption, findRelated } from "@touchmark/tasks/internal";
import { createContract, isFreeForContract } from "@touchmark/tasks/internal/contracts";
import { Package } from "lucide-preact";
import { useLocation } from "preact-iso";
import type { Me } from "../../account/account.ts";
import { useLiveRead } from "../../account/reads.tsx";
import { signedInPage } from "../../account/signed-in.tsx";
import { isMe } from "../../records/own-records.tsx";
import { TaskForm } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Empty, Loaded } from "../../ui/states.tsx";

function OfferForm({ products }: { readonly products: readonly ControlOption[] }) {
  const { route, query } = useLocation();
  const unit = (products.find((it) => it.value === query["unit"]) ?? products[0])?.value;
  return (
    <TaskForm
      task={createContract}
      fixed={{ maker: [] }}
      initial={{ unit, period: "30d", periods: "12" }}
      choices={{ unit: products }}
      onDone={({ fields }) => route(`/contracts/${fields?.["contract"]}`)}
    />
  );
}

function OwnProducts({ me }: { readonly me: Me }) {
  const owned = useLiveRead((client) =>
    findRelated(client, units, me.idText, (it) => isMe(me, it.owner) && isFreeForContract(it)),
  );
  return (
    <Card>
      <Loaded load={owned}>
        {(found) => {
          const products = found
            .map(({ id, record }) => ({ value: idToText("unit", id), label: record.serial }))
            .toSorted((a, b) => a.label.localeCompare(b.label));
          if (products.length > 0) return <OfferForm products={products} />;
          return (
            <Empty icon={Package} title="You have no product to offer">
              A contract needs a product that you own, and that is not installed, pledged or under contract.
            </Empty>
          );
        }}
      </Loaded>
    </Card>
  );
}

export const NewContractPage = signedInPage("offer a contract", OwnProducts, {
  narrow: true,
  title: "Offer a contract",
  description: "You keep ownership. The customer pays into escrow, and you are paid after each period.",
  back: { href: "/contracts", label: "Contracts" },
});
