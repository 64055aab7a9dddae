/** A maker's standing price for one design. */

import { type Id, idToText } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { createOffer, ownFabricators } from "@touchmark/tasks/internal/trade";
import { useLocation } from "preact-iso";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { DesignLine } from "../../records/designs/design-image.tsx";
import { DesignPicker } from "../../records/designs/design-picker.tsx";
import { parseId } from "../../records/ids.ts";
import { Money } from "../../records/money.tsx";
import { useStartTask } from "../../tasks/task-controls.tsx";
import { useTaskFields } from "../../tasks/task-fields.tsx";
import { Card } from "../../ui/card.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { OrderTermsFields } from "../trade/terms-fields.tsx";
import { machineOption } from "../units/labels.tsx";

const OFFERS_PATH = "/workshop/offers";
const DEAL = ["unitPrice", "quantity", "leadTime", "expires"];

export function NewOfferPage() {
  const { design } = useLocation().query;
  return (
    <Page
      narrow
      title="Publish an offer"
      description="Buyers can then order the design from you at your price."
      back={{ href: OFFERS_PATH, label: "Offers" }}
    >
      <SignedIn to="publish an offer">
        {() =>
          design === undefined ? (
            <DesignPicker hrefOf={(version) => `${OFFERS_PATH}/new?design=${version}`} />
          ) : (
            <OfferForDesign design={design} />
          )
        }
      </SignedIn>
    </Page>
  );
}

async function readChoices(client: TaskClient, id: Id<"vers">) {
  const [version, machines] = await Promise.all([client.require(designVersions, id), ownFabricators(client)]);
  return { id, version, machines };
}

function OfferForDesign({ design }: { readonly design: string }) {
  return (
    <Read read={(client) => readChoices(client, parseId("vers", design))} inputs={[design]}>
      {(choices) => (
        <Card>
          <DesignLine version={choices.id} />
          <p class="muted small">
            Royalty: <Money amount={choices.version.price} currency={choices.version.currency} /> for each
            unit
          </p>
          {choices.machines.length === 0 ? (
            <Notice tone="warning" title="You need an active machine">
              <a href="/workshop">Register one in your workshop.</a>
            </Notice>
          ) : (
            <OfferForm {...choices} />
          )}
        </Card>
      )}
    </Read>
  );
}

function OfferForm({ id, version: { currency, policy }, machines }: Awaited<ReturnType<typeof readChoices>>) {
  const { route } = useLocation();
  const start = useStartTask();
  const options = machines.map(machineOption);
  const fields = useTaskFields(createOffer, {
    fixed: { version: idToText("vers", id), currency, ...(policy === "private" && { isFirm: "" }) },
    initial: { machine: options[0]?.value },
    choices: { machine: options },
  });
  return (
    <Form
      submitLabel="Publish the offer"
      onSubmit={() =>
        start(createOffer, fields.entries, { onError: fields.showError, onDone: () => route(OFFERS_PATH) })
      }
    >
      <div class="columns">{fields.render(...DEAL)}</div>
      {fields.render("machine", "isFirm", "maxOrders")}
      <OrderTermsFields fields={fields} except={[...DEAL, "machine", "isFirm", "maxOrders"]} />
    </Form>
  );
}
