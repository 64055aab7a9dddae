/** The form of a receipt. It starts with the expected lines, so that the user enters only what differs. */
import { InputError } from "@touchmark/client";
import { formatMeasurement } from "@touchmark/client/text";
import { joinRow, ROWS } from "@touchmark/tasks/internal/forms";
import { describeExpected, type ExpectedLine, receiveShipment } from "@touchmark/tasks/internal/purchasing";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useStartTask } from "../../tasks/task-controls.tsx";
import { useTaskFields } from "../../tasks/task-fields.tsx";
import { Card } from "../../ui/card.tsx";
import { lines } from "../../ui/details.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { TextField } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { DateField, QuantityField } from "../../ui/forms/unit-fields.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";

export const BACK_TO_EXPECTED = { href: "/receive", label: "All expected goods" };

/** The task's further fields for each kind of receipt. */
const KINDS = {
  shipment: {
    shown: [],
    section: "Damaged or rejected goods",
    collapsed: ["damaged", "rejected", "missing"],
  },
  order: { shown: ["deliveryNote"], section: "", collapsed: [] },
  subcontract: {
    shown: ["scrapRest", "newPart", "newBatch"],
    section: "Serial numbers",
    collapsed: ["serials"],
  },
  return: { shown: ["reason"], section: "Serial numbers", collapsed: ["serials"] },
} as const;

export interface Receipt {
  readonly kind: keyof typeof KINDS;
  /** The entry of the task's first field. */
  readonly source: string;
  readonly reference: string;
  readonly partner: string;
  readonly expected: readonly ExpectedLine[];
  readonly warnings?: readonly string[];
  /** The page that shows the result. */
  readonly next: string;
}

export function ReceiptForm({ kind, source, reference, partner, expected, warnings = [], next }: Receipt) {
  const start = useStartTask();
  const { route } = useLocation();
  const fields = useTaskFields(receiveShipment, {
    fixed: { shipment: source },
    required: kind === "return" ? ["reason"] : [],
  });
  // By line and column, such as "0 batch".
  const [cells, setCells] = useState<Readonly<Record<string, string>>>({});
  const cell = ({ line }: ExpectedLine, column: string, initial = "") => ({
    value: cells[`${line} ${column}`] ?? initial,
    onChange: (value: string) => setCells((before) => ({ ...before, [`${line} ${column}`]: value })),
  });
  const quantityOf = (it: ExpectedLine) => cell(it, "quantity", formatMeasurement(it.open, it.unit));
  const open = expected.filter((it) => it.open > 0);
  const submit = () => {
    const arrived = open.filter((it) => !/^[0.,\s]*[a-z]*$/i.test(quantityOf(it).value));
    if (arrived.length === 0 && kind !== "subcontract") {
      throw new InputError("every quantity is zero", "Enter what has arrived.");
    }
    const rows = arrived.map((it) =>
      joinRow(ROWS.receiptLine.columns, [
        `line ${it.line + 1}`,
        ...[quantityOf(it), cell(it, "batch"), cell(it, "date")].map(({ value }) => value),
      ]),
    );
    // No lines would mean that everything has arrived.
    const stated = rows.length > 0 ? rows : ["line 1=0"];
    const entries = { ...fields.entries, lines: Object.keys(cells).length > 0 ? stated : [] };
    return start(receiveShipment, entries, { onDone: () => route(next), onError: fields.showError });
  };
  const { shown, section, collapsed } = KINDS[kind];
  return (
    <Page narrow title={`Receive ${reference}`} description={`From ${partner}`} back={BACK_TO_EXPECTED}>
      {warnings.length > 0 && <Notice tone="warning">{lines(warnings)}</Notice>}
      <Card
        title="Expected goods"
        description="Change a quantity if it differs. Enter 0 for a line that has not arrived."
      >
        <Form submitLabel={receiveShipment.title} onSubmit={submit}>
          {open.length === 0 && <p>Everything has arrived.</p>}
          {open.map((it) => (
            <fieldset key={it.line} class="stack-tight">
              <legend>{describeExpected(it)}</legend>
              <div class="form-row">
                <div class="columns">
                  <QuantityField label="Arrived" required isMeasured={false} {...quantityOf(it)} />
                  {kind === "order" && <TextField label="Supplier's batch" {...cell(it, "batch")} />}
                  {kind === "order" && (
                    <DateField label="Best before" hasTime={false} {...cell(it, "date")} />
                  )}
                </div>
              </div>
            </fieldset>
          ))}
          {fields.render(...shown, ...(kind === "shipment" ? ["acknowledgeWarnings"] : []))}
          {section && (
            <Disclosure summary={section} keepsContent>
              <div class="stack disclosed">{fields.render(...collapsed)}</div>
            </Disclosure>
          )}
        </Form>
      </Card>
    </Page>
  );
}
