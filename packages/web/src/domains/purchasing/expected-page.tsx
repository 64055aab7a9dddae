/** Every receipt starts here: with a line of the expected goods, a scanned pallet, or a supplier. */
import { RECORDS_PAGE_MAX } from "@touchmark/api";
import { subcontractOf } from "@touchmark/client/light";
import { idToText } from "@touchmark/core";
import { purchaseOrders } from "@touchmark/state";
import { participantName, type TaskClient } from "@touchmark/tasks/internal";
import * as purchasing from "@touchmark/tasks/internal/purchasing";
import { useState } from "preact/hooks";
import { useLocation, useRoute } from "preact-iso";
import { useClient } from "../../account/account.ts";
import { Read, useRead } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { parseId } from "../../records/ids.ts";
import { PartnerNamesIfLocked } from "../../records/partner-names.tsx";
import { despatchPath } from "../../records/record-link.tsx";
import { Scanner } from "../../scanner/scanner.tsx";
import { useStartTask } from "../../tasks/task-controls.tsx";
import { useTaskFields } from "../../tasks/task-fields.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { TextField } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Page, PendingPage } from "../../ui/page.tsx";
import { PartnerText } from "../../ui/partner-text.tsx";
import { Redirect } from "../../ui/redirect.ts";
import { ShowMore } from "../../ui/tables/paged.tsx";
import { shipmentHref } from "./lists.tsx";
import { BACK_TO_EXPECTED, type Receipt, ReceiptForm } from "./receipt-form.tsx";

const BACK = { href: "/shipments", label: "Shipments" };
const ROWS_SHOWN = 8;
const LINES_SHOWN = 3;

async function readOrder(client: TaskClient, source: string): Promise<Receipt> {
  const order = await client.require(purchaseOrders, parseId("pord", source));
  return {
    kind: "order",
    source,
    reference: order.reference,
    partner: await purchasing.supplierName(client, order),
    expected: await purchasing.expectedOnOrder(client, order),
    next: `/purchase-orders/${source}`,
  };
}

async function readDespatch(client: TaskClient, reference: string): Promise<Receipt> {
  const { note, partner } = await purchasing.findDelivery(client, reference);
  return {
    kind: subcontractOf(note) === undefined ? "return" : "subcontract",
    source: reference,
    reference,
    partner: await purchasing.describePartner(client, partner),
    expected: await purchasing.expectedBack(client, note),
    next: despatchPath(reference),
  };
}

interface Arriving {
  readonly href: string;
  readonly title: string;
  readonly partner: string;
  /** Only the visible rows read their lines. */
  readonly lines: (client: TaskClient) => Promise<readonly purchasing.ExpectedLine[]>;
}

async function readArriving(client: TaskClient): Promise<readonly Arriving[]> {
  const query = {
    party: await client.me(),
    roles: ["buyer"],
    statuses: ["CONFIRMED"],
    limit: RECORDS_PAGE_MAX,
  };
  const [sent, ordered, away, partners] = await Promise.all([
    purchasing.incomingShipments(client),
    client.api.search(purchaseOrders, query),
    purchasing.listShipments(client, { status: "AT_SUBCONTRACTOR" }),
    purchasing.PartnerList.read(client),
  ]);
  const shipments = sent.map(async ({ id, record }) => ({
    href: `${shipmentHref(id)}/receive`,
    title: `Shipment ${record.reference}`,
    partner: await participantName(client, record.sender),
    lines: async (reader: TaskClient) =>
      purchasing.expectedInShipment(record, await purchasing.readPacking(reader, record)),
  }));
  const orders = ordered.items.flatMap(({ id, record }): Arriving[] =>
    record.outsideSupplier === undefined
      ? []
      : [
          {
            href: `/receive?order=${idToText("pord", id)}`,
            title: `Order ${record.reference}`,
            partner: partners.describe(record.outsideSupplier),
            lines: (reader) => purchasing.expectedOnOrder(reader, record),
          },
        ],
  );
  const steps = away.items.map(({ reference, partner }) => ({
    href: `/receive?${new URLSearchParams({ despatch: reference })}`,
    title: `Subcontract ${reference}`,
    partner: `${partner}`,
    lines: async (reader: TaskClient) => (await readDespatch(reader, reference)).expected,
  }));
  return [...orders, ...steps, ...(await Promise.all(shipments))];
}

function summaryOf(expected: readonly purchasing.ExpectedLine[]): string {
  const open = expected.filter((it) => it.open > 0);
  const more = open.length > LINES_SHOWN ? [`${open.length - LINES_SHOWN} more`] : [];
  return [...open.slice(0, LINES_SHOWN).map((it) => purchasing.describeExpected(it)), ...more].join(" · ");
}

function ArrivingList({ all }: { readonly all: readonly Arriving[] }) {
  const [text, setText] = useState("");
  if (all.length === 0) return <p class="muted">No order or shipment is open.</p>;
  const found = all.filter((it) =>
    `${it.title} ${it.partner}`.toLowerCase().includes(text.trim().toLowerCase()),
  );
  return (
    <>
      {all.length > ROWS_SHOWN && (
        <TextField label="Number or supplier" type="search" value={text} onChange={setText} />
      )}
      <ShowMore items={found} step={ROWS_SHOWN}>
        {({ href, title, partner, lines }) => (
          <div class="row-between" key={href}>
            <div>
              <strong>{title}</strong> from <PartnerText text={partner} />
              <Read read={lines}>{(it) => <p class="muted small">{summaryOf(it)}</p>}</Read>
            </div>
            <ButtonLink small href={href}>
              Receive
            </ButtonLink>
          </div>
        )}
      </ShowMore>
    </>
  );
}

function WithoutOrder() {
  const start = useStartTask();
  const { route } = useLocation();
  const task = purchasing.receiveShipment;
  const fields = useTaskFields(task, { required: ["from", "lines"] });
  const submit = () =>
    start(task, fields.entries, { onDone: () => route(BACK.href), onError: fields.showError });
  return (
    <Page narrow title="Receive without an order" back={BACK_TO_EXPECTED}>
      <Card>
        <Form submitLabel={task.title} onSubmit={submit}>
          {fields.render("from", "lines")}
          <Disclosure summary="Serial numbers" keepsContent>
            <div class="stack disclosed">{fields.render("serials")}</div>
          </Disclosure>
        </Form>
      </Card>
    </Page>
  );
}

function Overview() {
  const client = useClient();
  const { route } = useLocation();
  const linked = useRoute().params["sscc"];
  const [unlocks, setUnlocks] = useState(0);
  const open = async (code: string) => {
    const { id } = await purchasing.findShipmentByScan(client, code);
    route(`${shipmentHref(id)}/receive?sscc=${purchasing.parseSscc(code)}`, true);
  };
  if (linked) return <Read read={() => open(linked)}>{() => null}</Read>;
  return (
    <>
      <PartnerNamesIfLocked onUnlock={() => setUnlocks(unlocks + 1)} />
      <Card title="Expected goods">
        <Read live read={readArriving} inputs={[unlocks]}>
          {(all) => <ArrivingList all={all} />}
        </Read>
      </Card>
      <Card title="Other goods">
        <div class="row">
          <ButtonLink href="/receive?order=none">Receive without an order</ButtonLink>
          <ButtonLink href="/shipments?status=DELIVERED">Find the shipment of a customer's return</ButtonLink>
        </div>
      </Card>
      <Scanner onScan={open} />
    </>
  );
}

function Chosen({ read, source }: { readonly read: typeof readOrder; readonly source: string }) {
  const load = useRead((client) => read(client, source), [source]);
  if (load.status !== "done") {
    return <PendingPage title="Receive goods" back={BACK_TO_EXPECTED} load={load} />;
  }
  return <ReceiptForm key={source} {...load.value} />;
}

/** It also resolves the GS1 Digital Link of an SSCC. */
export function ExpectedPage() {
  // A suggested task passes its record as `shipment`, which can also be an order.
  const { shipment, order = shipment, despatch } = useLocation().query;
  if (shipment?.startsWith("ship1")) {
    return <Redirect to={`/shipments/${encodeURIComponent(shipment)}/receive`} />;
  }
  if (order === "none") return <WithoutOrder />;
  if (order) return <Chosen read={readOrder} source={order} />;
  if (despatch) return <Chosen read={readDespatch} source={despatch} />;
  return (
    <Page narrow title="Receive goods" back={BACK}>
      <SignedIn to="receive goods">{() => <Overview />}</SignedIn>
    </Page>
  );
}
