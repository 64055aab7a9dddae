import { type LabelRequest, printLabels } from "@touchmark/tasks/labels";
import { Option } from "commander";
import { command } from "../session/command.ts";
import { saveOutput } from "../terminal/files.ts";
import { collect } from "../terminal/flags.ts";

interface PrintFlags extends Pick<LabelRequest, "format" | "barcode" | "url"> {
  readonly serial?: readonly string[];
  readonly dpi: string;
  readonly out?: string;
}

export const addLabelCommand = command("production label <goods...>", {
  summary: "Write the labels of batches, lots, units or shipments",
  details:
    "Each piece and unit gets a label of 70 × 36 mm that opens its passport. With a GTIN, its barcode has GS1 data. Each pallet and case of a shipment gets an A6 label with its SSCC in GS1-128.",
  examples: [
    "production label WHEEL-HUB-1 --as mia",
    "production label B200 --serial PIN-001..PIN-100 --barcode datamatrix --as mia",
    "production label DN-1 --out pallets.zpl --as max",
  ],
  flags: [
    ["--serial <serial>", "Only this piece, or a range such as SN-001..SN-500 (repeatable)", collect],
    new Option("--format <format>", "A4 sheets, or ZPL for a label printer (default: from --out)").choices([
      "pdf",
      "zpl",
    ]),
    new Option("--barcode <type>", "The barcode of pieces, lots and units (default: qr)").choices([
      "qr",
      "datamatrix",
    ]),
    new Option("--dpi <dots>", "The resolution of the ZPL printer")
      .choices(["203", "300", "600"])
      .default("203"),
    ["--url <url>", "The public URL of your resolver, a node or a static passport (default: --node)"],
    ["-o, --out <path>", "Where to save the labels (default: labels.pdf or labels.zpl)"],
  ],
}).onRead(async (cli, goods: readonly string[], flags: PrintFlags) => {
  const format = flags.format ?? (flags.out?.toLowerCase().endsWith(".zpl") ? "zpl" : "pdf");
  const { out: file = `labels.${format}`, serial: serials, barcode, url } = flags;
  if (cli.session.channel !== undefined) {
    cli.warn(
      "Only members of the channel can open these labels. `touchmark unit label` links to a disclosure.",
    );
  }
  const { bytes, count } = await printLabels(cli.client, {
    goods,
    serials,
    format,
    barcode,
    url,
    dpi: Number(flags.dpi),
  });
  saveOutput(file, bytes);
  cli.done({ message: count === 1 ? "Saved 1 label." : `Saved ${count} labels.`, fields: { file, count } });
});
