import type { ImportResult } from "@touchmark/tasks/imports";
import { groupFindings } from "@touchmark/tasks/internal/imports";
import { Download } from "lucide-preact";
import { useState } from "preact/hooks";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { download } from "../../ui/download.ts";
import { type Column, Table, TwoLines } from "../../ui/tables/table.tsx";
import { capitalize } from "../../ui/text.ts";

const FIRST_ROWS = 10;
const MORE_ROWS = 100;

function ShortTable<Row>({
  rows,
  ...table
}: {
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
}) {
  const [count, setCount] = useState(FIRST_ROWS);
  return (
    <>
      <Table {...table} rows={rows.slice(0, count)} allRows={rows} keyOf={(it) => JSON.stringify(it)} />
      {rows.length > count && (
        <div>
          <Button small onClick={() => setCount(count + MORE_ROWS)}>
            Show more
          </Button>
        </div>
      )}
    </>
  );
}

const FINDINGS: readonly Column<ReturnType<typeof groupFindings>[number]>[] = [
  { header: "Rows", cell: (it) => it.row },
  {
    header: "Reason",
    cell: (it) => <TwoLines first={capitalize(it.reason)} second={it.column && `Column: ${it.column}`} />,
  },
];
const ROWS: readonly Column<ImportResult["preview"][number]>[] = [
  { header: "Row", cell: (it) => it.row },
  { header: "Part", cell: (it) => <TwoLines first={it.partNumber} second={it.details} /> },
  { header: "Quantity", number: true, cell: (it) => it.quantityText },
];
const COUNTS: readonly Column<ImportResult["counts"][number]>[] = [
  {
    header: "Part",
    cell: (it) => <TwoLines first={it.partNumber} second={it.batchNumber && `Batch ${it.batchNumber}`} />,
  },
  { header: "Recorded", number: true, cell: (it) => it.recordedText },
  { header: "Counted", number: true, cell: (it) => it.countedText },
];
const PARTS: readonly Column<ImportResult["newParts"][number]>[] = [
  { header: "Number", cell: (it) => it.partNumber },
  { header: "Name", cell: (it) => it.name },
  { header: "Unit", cell: (it) => it.unit },
];

const LEFT_OUT: readonly Column<ImportResult["leftOut"][number]>[] = [
  { header: "Column", cell: (it) => it.column },
  { header: "Rows", number: true, cell: (it) => it.rows },
  { header: "Total", cell: (it) => it.totalText },
];

export function LeftOutCard({ result: { leftOut } }: { readonly result: ImportResult }) {
  if (leftOut.length === 0) return null;
  return (
    <Card title="Left out" description="These quantities are in the file, but are not imported.">
      <ShortTable label="Left out" columns={LEFT_OUT} rows={leftOut} />
    </Card>
  );
}

export function SkippedCard({
  result: { skipped, refusedCsv },
  fileName,
}: {
  readonly result: ImportResult;
  readonly fileName: string;
}) {
  if (skipped.length === 0) return null;
  const save = refusedCsv && (
    <Button
      icon={Download}
      onClick={() => download(`${fileName.replace(/\.\w+$/, "")}-refused.csv`, refusedCsv)}
    >
      Download the refused rows
    </Button>
  );
  return (
    <Card
      title="Skipped rows"
      description={save && "Correct the refused rows in the downloaded file, and then import that file."}
      actions={save}
    >
      <ShortTable label="Skipped rows" columns={FINDINGS} rows={groupFindings(skipped, "skipped")} />
    </Card>
  );
}

export function PreviewCards({
  result: { counts, preview, newParts, notes },
}: {
  readonly result: ImportResult;
}) {
  return (
    <>
      {counts.length > 0 && (
        <Card
          title="Counts"
          description="Less is written off. More reverses your write-offs, and the rest is found stock."
        >
          <ShortTable label="Counts" columns={COUNTS} rows={counts} />
        </Card>
      )}
      {preview.length > 0 && (
        <Card title="Quantities" description="The first rows, as they will be recorded.">
          <ShortTable label="Quantities" columns={ROWS} rows={preview} />
        </Card>
      )}
      {newParts.length > 0 && (
        <Card
          title="New parts"
          description="A part's number cannot change, nor can its unit once it is used."
        >
          <ShortTable label="New parts" columns={PARTS} rows={newParts} />
        </Card>
      )}
      {notes.length > 0 && (
        <Card title="Notes">
          <ShortTable label="Notes" columns={FINDINGS} rows={groupFindings(notes, "note")} />
        </Card>
      )}
    </>
  );
}
