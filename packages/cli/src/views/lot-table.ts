import type { TracedLot } from "@touchmark/api";
import { formatMeasurement } from "@touchmark/client/text";
import type { Invocation } from "../session/invocation.ts";
import { RecordFormatter } from "../session/record-formatter.ts";
import type { Row } from "../terminal/output.ts";

export async function printLots(
  { client, out }: Invocation,
  lots: readonly TracedLot[],
  empty: string,
): Promise<void> {
  const names = new RecordFormatter(client);
  const rows: Row[] = [];
  for (const { id, material, unit, left, supplier, customer } of lots)
    rows.push({
      lot: out.id("lot", id),
      material,
      left: left === undefined ? undefined : formatMeasurement(left, unit),
      supplier: supplier && (await names.nameOf(supplier)),
      customer: customer && (await names.nameOf(customer)),
    });
  out.list(["lot", "material", "left", "supplier", "customer"], rows, empty);
}
