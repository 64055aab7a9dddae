import { describeWarning } from "@touchmark/tasks/internal";
import {
  type ChainBox,
  type ChainNode,
  type ChainRow,
  chainRowsOf,
  type Delivery,
  type SupplyChain,
} from "@touchmark/tasks/internal/production";
import { recordPath } from "../records/record-link.tsx";
import { RecordStatus } from "../records/record-status.tsx";
import { Button, ButtonLink } from "../ui/button.tsx";
import { Details, lines } from "../ui/details.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import { actionsColumn, type Column } from "../ui/tables/table.tsx";
import { humanize } from "../ui/text.ts";
import { Findings, Flags, NodeLink, stockText, totalText } from "./chain-labels.tsx";

const ROWS_SHOWN = 25;

interface ChainTableProps<Row> {
  readonly chain: SupplyChain;
  readonly label: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
}

/** The label names the CSV file, which must not pass for a complete list either. */
function ChainTable<Row extends Delivery | ChainRow>({ chain, label, rows, columns }: ChainTableProps<Row>) {
  return (
    <PagedTable<Row>
      label={`${label} of ${chain.root.name}${chain.gaps.length > 0 ? ", incomplete" : ""}`}
      columns={columns}
      rows={rows}
      keyOf={(it) => rows.indexOf(it)}
      step={ROWS_SHOWN}
      empty="None were found."
    />
  );
}

export function MovementTable({ chain }: { readonly chain: SupplyChain }) {
  const { nodes } = chain;
  const columns: readonly Column<ChainRow>[] = [
    { header: "From", cell: (it) => <NodeLink node={nodes.get(it.from)} /> },
    { header: "To", cell: (it) => it.to && <NodeLink node={nodes.get(it.to)} /> },
    { header: "Findings", wideOnly: true, cell: (it) => <Findings of={nodes.get(it.to ?? it.from)} /> },
    { header: "Movement", cell: (it) => humanize(it.kind) },
    { header: "Quantity", number: true, cell: (it) => totalText([it]) },
  ];
  return <ChainTable chain={chain} label="Movements" rows={chainRowsOf(chain)} columns={columns} />;
}

const DELIVERY_COLUMNS: readonly Column<Delivery>[] = [
  { header: "Customer", cell: (it) => <NodeLink node={it.customer} /> },
  { header: "Product", wideOnly: true, cell: (it) => <bdi>{it.goods.product}</bdi> },
  { header: "Goods", cell: (it) => <NodeLink node={it.goods} /> },
  {
    header: "Shipment",
    wideOnly: true,
    cell: (it) => it.goods.record?.delivery?.reference ?? <NodeLink node={it.shipment} />,
  },
  { header: "Movement", wideOnly: true, cell: (it) => humanize(it.kind) },
  { header: "Not returned", number: true, cell: (it) => totalText([it]) },
];

export function DeliveryTable(props: Pick<ChainTableProps<Delivery>, "chain" | "rows">) {
  return <ChainTable {...props} label="Deliveries" columns={DELIVERY_COLUMNS} />;
}

const MEMBER_COLUMNS: readonly Column<ChainNode>[] = [
  { header: "Name", cell: (it) => <NodeLink node={it} /> },
  { header: "Status", cell: (it) => <Flags of={[it]} /> },
  { header: "In stock", number: true, cell: (it) => stockText([it]) },
];

function NodeDetails({ node }: { readonly node: ChainNode }) {
  const { balance, unit, status, certificates = [], warnings = [] } = node.record ?? {};
  const quantities = Object.entries({ ...balance }).filter(([, quantity]) => quantity > 0);
  return (
    <Details
      items={[
        [humanize(node.kind), <NodeLink node={node} />],
        ["Product", node.product],
        ["Status", status && node.id && <RecordStatus id={node.id} status={status} />],
        ...quantities.map(([name, quantity]) => [humanize(name), totalText([{ quantity, unit }])] as const),
        ["Certificates", lines(certificates.map((it) => <a href={recordPath(it.id)}>{it.standard}</a>))],
        ["Warnings", lines(warnings.map((it) => <a href={recordPath(it.source)}>{describeWarning(it)}</a>))],
      ]}
    />
  );
}

interface BoxDialogProps {
  readonly title: string;
  readonly box: ChainBox;
  readonly onClose: () => void;
}

export function BoxDialog({ title, box: { first, members, records }, onClose }: BoxDialogProps) {
  // A box with one member lists the lots of one batch.
  const [query, label] = members.length > 1 ? ["", "Trace"] : ["?scope=lot", "Trace only this lot"];
  const trace = actionsColumn(
    (it: ChainNode) => it.record && <a href={`/trace/${it.id}${query}`}>{label}</a>,
  );
  const columns = first.record ? [...MEMBER_COLUMNS, trace] : MEMBER_COLUMNS.slice(0, 1);
  return (
    <Dialog title={title} onClose={onClose}>
      {records.length > 1 ? (
        <PagedTable label={title} columns={columns} rows={records} keyOf={(it) => it.key} />
      ) : (
        <NodeDetails node={first} />
      )}
      <div class="dialog-actions">
        {members.length === 1 && first.record && !location.href.includes(first.key) && (
          <ButtonLink href={`/trace/${first.id}`}>Trace from here</ButtonLink>
        )}
        <Button onClick={onClose}>Close</Button>
      </div>
    </Dialog>
  );
}
