import { type CurrencyFormat, formatMoney } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import type { TaskClient, TaskResult } from "@touchmark/tasks";
import { createRfq } from "@touchmark/tasks/trade";
import { useLocation } from "preact-iso";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { DesignLine } from "../../records/designs/design-image.tsx";
import { DesignPicker } from "../../records/designs/design-picker.tsx";
import { parseId } from "../../records/ids.ts";
import { useStartTask } from "../../tasks/task-controls.tsx";
import { useTaskFields } from "../../tasks/task-fields.tsx";
import { Card } from "../../ui/card.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Page } from "../../ui/page.tsx";
import { OrderTermsFields } from "./terms-fields.tsx";

const NEEDS = ["quantity", "maxUnitPrice", "dueIn", "configuration"];
const BIDDING = ["closesIn", "chooseWithin", "isSealed"];

interface RequestedDesign {
  readonly version: Id<"vers">;
  readonly currency: CurrencyFormat;
  readonly royalty: number;
}

function NewRfqForm({ version, currency, royalty }: RequestedDesign) {
  const { route, query } = useLocation();
  const start = useStartTask();
  const { parent, quantity = "1" } = query;
  const fields = useTaskFields(createRfq, {
    fixed: { version: idToText("vers", version), currency: currency.code, parent },
    initial: { quantity },
  });

  const onDone = (report: TaskResult) => route(`/rfqs/${report.fields["rfq"]}`);
  const submit = () => start(createRfq, fields.entries, { onError: fields.showError, onDone });

  return (
    <Form submitLabel="Review the request" onSubmit={submit}>
      <Card
        title="What you need"
        description={
          parent && (
            <>
              Parts for <a href={`/orders/${encodeURIComponent(parent)}`}>your order</a>
            </>
          )
        }
      >
        <DesignLine version={version} />
        <div class="columns">{fields.render(...NEEDS)}</div>
        {royalty > 0 && (
          <p class="muted small">The price includes the royalty of {formatMoney(royalty, currency)}.</p>
        )}
      </Card>
      <Card title="Bidding">{fields.render(...BIDDING)}</Card>
      <Card title="Terms of the order">
        <OrderTermsFields fields={fields} except={[...NEEDS, ...BIDDING]} />
      </Card>
    </Form>
  );
}

async function readDesign(client: TaskClient, text: string): Promise<RequestedDesign> {
  const version = parseId("vers", text);
  const { currency, price } = await client.require(designVersions, version);
  return { version, currency: await client.currency(currency), royalty: price };
}

export function NewRfqPage() {
  const { design } = useLocation().query;
  return (
    <Page
      narrow
      title="Request quotes"
      description="Money for the highest price is held until a bid wins. The rest then returns to you."
      back={{ href: "/rfqs", label: "Requests for quotes" }}
    >
      <SignedIn to="request quotes">
        {() =>
          design ? (
            <Read read={(client) => readDesign(client, design)} inputs={[design]}>
              {(it) => <NewRfqForm {...it} />}
            </Read>
          ) : (
            <DesignPicker hrefOf={(it) => `/rfqs/new?design=${it}`} />
          )
        }
      </SignedIn>
    </Page>
  );
}
