/** A design's parts, and the assemblies that use it as a part. */

import { PIECES } from "@touchmark/client/files";
import { type Id, idToText } from "@touchmark/core";
import { versionsOfLine } from "@touchmark/state";
import { type BillOfMaterials, findAssemblies, lineQuantityText } from "@touchmark/tasks/internal/trade";
import type { ComponentChildren } from "preact";
import { useRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { DesignLink } from "../../records/links.tsx";
import { Card } from "../../ui/card.tsx";
import { Details, lines } from "../../ui/details.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";

const ASSEMBLIES_SHOWN_MAX = 12;

interface Line {
  readonly key: string;
  readonly part: ComponentChildren;
  readonly source: string;
  readonly quantity: string;
}

const COLUMNS: readonly Column<Line>[] = [
  { header: "Part", cell: (it) => it.part },
  { header: "Source", cell: (it) => it.source },
  { header: "Per unit", number: true, cell: (it) => it.quantity },
];

function linesOf({ parts, materials }: BillOfMaterials): readonly Line[] {
  const boughtIn = materials.filter((it) => it.unit === PIECES && it.min === it.max);
  return [
    ...parts.map((line, number) => ({
      key: `line ${number}`,
      quantity: lineQuantityText(line),
      source: line.isInstalled ? "Made and installed" : "From stock",
      part: versionsOfLine(line).map((it, at) => [at > 0 && " or ", <DesignLink version={it} />]),
    })),
    ...boughtIn.map(({ class: name, max }) => ({
      key: `class ${name}`,
      quantity: `${max}`,
      source: "Bought in",
      part: <bdi>{name}</bdi>,
    })),
  ];
}

export function BillCard({ id, bill }: { readonly id: Id<"vers">; readonly bill: BillOfMaterials }) {
  const load = useRead((client) => findAssemblies(client, id, ASSEMBLIES_SHOWN_MAX), [idToText("vers", id)]);
  const usedIn = lines((valueOfLoad(load) ?? []).map((it) => <DesignLink version={it} />));
  const rows = linesOf(bill);
  if (rows.length === 0 && !usedIn) return null;
  return (
    <Card
      title="Bill of materials"
      description={rows.length > 0 ? "Each unit needs these parts." : undefined}
    >
      {rows.length > 0 && <Table label="Parts" columns={COLUMNS} rows={rows} keyOf={(it) => it.key} />}
      {usedIn && <Details items={[["A part of", usedIn]]} />}
    </Card>
  );
}
