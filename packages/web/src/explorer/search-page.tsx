import { findUnitByGtin } from "@touchmark/client/light";
import { digitalLinkIn, entityOfId } from "@touchmark/client/text";
import { bytesToHex, idToText } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { type LookupResult, lookUp } from "@touchmark/tasks/internal/views";
import { SearchX } from "lucide-preact";
import { useLocation } from "preact-iso";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { recordKindOf } from "../records/record-kind.ts";
import { RecordLink, serialPath } from "../records/record-link.tsx";
import { Card } from "../ui/card.tsx";
import { shortHex } from "../ui/hex.tsx";
import { Redirect } from "../ui/redirect.ts";
import { Empty, Loaded } from "../ui/states.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";
import { capitalize } from "../ui/text.ts";
import { blockPath, transactionPath } from "./chain-links.tsx";
import { ExplorerPage } from "./explorer-page.tsx";

function targetOf(result: LookupResult): { readonly path: string; readonly label: string } {
  switch (result.kind) {
    case "block":
      return { path: blockPath(result.height), label: `#${result.height}` };
    case "transaction":
      return { path: transactionPath(result.txid), label: shortHex(bytesToHex(result.txid)) };
    case "validator":
      return { path: "/explorer/validators", label: shortHex(bytesToHex(result.key)) };
    case "serial":
      return { path: serialPath(result.serial), label: result.serial };
    case "record":
      return { path: `/explorer/records/${encodeURIComponent(result.id)}`, label: result.id };
  }
}

function ResultLink({ result }: { readonly result: LookupResult }) {
  if (result.kind === "record" && entityOfId(result.id) !== undefined) return <RecordLink id={result.id} />;
  const { path, label } = targetOf(result);
  return <a href={path}>{label}</a>;
}

const COLUMNS: readonly Column<LookupResult>[] = [
  { header: "Result", cell: (it) => <ResultLink result={it} /> },
  { header: "Kind", cell: (it) => capitalize(it.kind === "record" ? recordKindOf(it.id) : it.kind) },
];

async function search(client: TaskClient, text: string): Promise<readonly LookupResult[]> {
  const gtin = digitalLinkIn(text);
  if (gtin === undefined) return await lookUp(client, text);
  const unit = await findUnitByGtin(client, gtin);
  return unit === undefined ? [] : [{ kind: "record", id: idToText("unit", unit) }];
}

export function SearchPage() {
  const { query } = useLocation();
  const text = query["q"] ?? "";
  const load = useRead((client) => search(client, text), [text]);

  const [only, other] = valueOfLoad(load) ?? [];
  if (only !== undefined && other === undefined) return <Redirect to={targetOf(only).path} />;

  const empty = (
    <Empty icon={SearchX} title="Nothing found">
      Search for an id or its start, a block height, a transaction id, a public key, a participant's full
      name, a serial number, a GS1 Digital Link, or words from a design's title. Private records appear only
      to their parties.
    </Empty>
  );
  return (
    <ExplorerPage title="Search" description="The records that this node finds for your search.">
      <Card>
        <Loaded load={load}>
          {(rows) => (
            <Table
              label="Results"
              columns={COLUMNS}
              rows={rows}
              keyOf={(it) => targetOf(it).path}
              empty={empty}
            />
          )}
        </Loaded>
      </Card>
    </ExplorerPage>
  );
}
