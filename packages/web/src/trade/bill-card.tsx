/** A design's parts, and the assemblies that use it as a part. */

import { type Id, idToText } from "@touchmark/core";
import { type BillOfMaterials, findAssemblies } from "@touchmark/tasks/trade";
import type { ComponentChildren } from "preact";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { DesignLink } from "../records/links.tsx";
import { Card } from "../ui/card.tsx";
import { Details, lines } from "../ui/details.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";

const ASSEMBLIES_SHOWN_MAX = 12;

interface Line {
  readonly key: string;
  readonly part: ComponentChildren;
  readonly source: string;
  readonly qty: number;
}

const COLUMNS: readonly Column<Line>[] = [
  { header: "Part", cell: (it) => it.part },
  { header: "Source", cell: (it) => it.source },
  { header: "Per unit", number: true, cell: (it) => it.qty },
];

function linesOf({ parts, boughtIn }: BillOfMaterials): readonly Line[] {
  return [
    ...parts.map(({ version, qty }) => ({
      ...{ key: idToText("vers", version), qty, source: "Made and installed" },
      part: <DesignLink version={version} />,
    })),
    ...boughtIn.map(({ name, qty }) => ({ key: name, qty, source: "Bought in", part: <bdi>{name}</bdi> })),
  ];
}

export function BillCard({
  id,
  bill,
}: {
  readonly id: Id<"vers">;
  readonly bill: BillOfMaterials | undefined;
}) {
  const load = useRead((client) => findAssemblies(client, id, ASSEMBLIES_SHOWN_MAX), [idToText("vers", id)]);
  const usedIn = lines((valueOfLoad(load) ?? []).map((it) => <DesignLink version={it} />));
  if (bill === undefined && !usedIn) return null;
  return (
    <Card
      title="Bill of materials"
      description={bill && "An order ships only when each unit has these parts."}
    >
      {bill && <Table label="Parts" columns={COLUMNS} rows={linesOf(bill)} keyOf={(it) => it.key} />}
      {usedIn && <Details items={[["A part of", usedIn]]} />}
    </Card>
  );
}
