import { useState } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import { LocalPrompt } from "../../records/local-prompt.tsx";
import { download } from "../../ui/download.ts";
import { Select, TextField } from "../../ui/forms/fields.tsx";

const PRINTERS = [
  { value: "pdf", label: "A4 sheets (PDF)" },
  ...["203", "300", "600"].map((dpi) => ({ value: dpi, label: `Label printer with ${dpi} dpi (ZPL)` })),
];
const BARCODES = [
  { value: "qr", label: "QR code" },
  { value: "datamatrix", label: "Data Matrix" },
] as const;

function listIn(text: string): readonly string[] {
  return text
    .split(",")
    .map((it) => it.trim())
    .filter(Boolean);
}

/** Without a shipment or a selection, the form asks for the goods. */
export function PrintLabels({
  shipment,
  selected,
}: {
  readonly shipment?: string;
  readonly selected?: readonly string[];
}) {
  const client = useClient();
  const [goods, setGoods] = useState("");
  const [serials, setSerials] = useState("");
  const [printer, setPrinter] = useState("pdf");
  const [barcode, setBarcode] = useState<(typeof BARCODES)[number]["value"]>("qr");
  const save = async (): Promise<void> => {
    const { printLabels } = await import("@touchmark/tasks/labels");
    const format = printer === "pdf" ? "pdf" : "zpl";
    const dpi = format === "zpl" ? Number(printer) : undefined;
    const { bytes } = await printLabels(client, {
      goods: selected ?? listIn(shipment ?? goods),
      serials: listIn(serials),
      format,
      barcode,
      dpi,
    });
    download(`labels.${format}`, new Uint8Array(bytes));
  };
  return (
    <LocalPrompt
      buttonLabel="Print labels"
      title="Print labels"
      submitLabel="Download"
      success="Saved the labels. Print them at their actual size."
      run={save}
    >
      {shipment === undefined && (
        <>
          {selected === undefined && (
            <TextField
              label="Goods"
              hint="Batch numbers, lots or units, separated by commas."
              required
              value={goods}
              onChange={setGoods}
            />
          )}
          <TextField
            label="Serial numbers"
            hint="Only these pieces, such as SN-001..SN-500."
            value={serials}
            onChange={setSerials}
          />
          <Select label="Barcode" options={BARCODES} value={barcode} onChange={setBarcode} />
        </>
      )}
      <Select label="Printer" options={PRINTERS} value={printer} onChange={setPrinter} />
    </LocalPrompt>
  );
}
