import { InputError } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { CONTRACT_PERIODS_MAX, METERS, type Meter, type Unit, units } from "@touchmark/state";
import { resolveParticipant, type WorkflowClient } from "@touchmark/tasks";
import { offerContract } from "@touchmark/tasks/contracts";
import { Package } from "lucide-preact";
import { useLocation } from "preact-iso";
import type { Me } from "../account/account.ts";
import { ActionForm } from "../account/action-controls.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { useCurrencyCodes } from "../records/currencies.ts";
import { parseId } from "../records/ids.ts";
import { isMe, useProven } from "../records/own-records.tsx";
import { ParticipantField } from "../records/participant-field.tsx";
import { Card } from "../ui/card.tsx";
import { DurationField, type DurationText, inDays, parseDuration } from "../ui/forms/duration-field.tsx";
import { Select, TextField } from "../ui/forms/fields.tsx";
import { parseCount } from "../ui/forms/form-input.ts";
import { type Bind, useForm } from "../ui/forms/use-form.ts";
import { Page } from "../ui/page.tsx";
import { Empty, Loaded } from "../ui/states.tsx";













function OfferForm({ products }: { readonly products: readonly ControlOption[] }) {
  const { route, query } = useLocation();
  const unit = (products.find((it) => it.value === query["unit"]) ?? products[0])?.value;
  return (
    <TaskForm task={createContract} fixed={{ maker: [] }} initial={{ unit, period: "30d", periods: "12" }} choices={{ unit: products }} onDone={({ fields }) => route(`/contracts/${fields?.["contract"]}`)} />
  );
}

function OwnProducts({ me }: { readonly me: Me }) {
  const owned = useProven(units, me, (it) => isMe(me, it.owner) && isFreeForContract(it));
  return (
    <Card>
      <Loaded load={owned}>
        {(found) => {
          const products = found
            .map(({ id, record }) => ({ value: idToText("unit", id), label: record.serial }))
            .toSorted((a, b) => a.label.localeCompare(b.label));
          if (products.length > 0)
            return <OfferForm products={products} />;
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

export function NewContractPage() {
  return (
    <Page
      narrow
      title="Offer a contract"
      description="You keep ownership. The customer pays into escrow, and you are paid after each period."
      back={{ href: "/contracts", label: "Contracts" }}
    >
      <SignedIn to="offer a contract">{(me) => <OwnProducts me={me} />}</SignedIn>
    </Page>
  );
}
