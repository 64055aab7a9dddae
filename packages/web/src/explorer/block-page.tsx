import { type BlockResponse, listTransactions, validatorName, validatorNames } from "@touchmark/api";
import { bytesToHex, equalBytes, Height } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { type BlockDetails, readBlockDetails } from "@touchmark/tasks/internal/views";
import { ChevronLeft, ChevronRight } from "lucide-preact";
import { useLocation, useRoute } from "preact-iso";
import { useClient } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { Badge } from "../ui/badge.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Page } from "../ui/page.tsx";
import { Pager } from "../ui/search-query.tsx";
import { countOf, formatCount } from "../ui/text.ts";
import { usePolling } from "../ui/use-polling.ts";
import { BlockLink, blockPath, ExactTime } from "./chain-links.tsx";
import { LookupStatus, undefinedIfMissing } from "./lookup-failure.tsx";
import { ProofBadge } from "./status-badge.tsx";
import { allTransactions, PAGE_ROWS, TransactionTable } from "./tables.tsx";
import "./explorer.css";

async function readPage({ api, light }: TaskClient, height: number, after: string | undefined) {
  if (!Height.is(height)) return undefined;
  const details = await readBlockDetails(api, light, height).catch(undefinedIfMissing);
  if (details === undefined) return undefined;
  const page = await api.call(listTransactions, { height, limit: PAGE_ROWS, ...(after && { after }) });
  const txids = details.proven?.txids;
  if (txids !== undefined && !page.items.every(({ txid }) => txids.some((it) => equalBytes(it, txid)))) {
    throw light.unproven("a listed transaction is not in the block");
  }
  return { details, page };
}

function hashOf(bytes: Uint8Array) {
  return <Copyable text={bytesToHex(bytes)} />;
}

function SummaryCard({ block, proven }: BlockDetails) {
  const time = proven?.header.time ?? block.horizon;
  return (
    <Card
      title="Summary"
      actions={<ProofBadge isProven={proven !== undefined} />}
      details={[
        ["Time", <ExactTime value={time} />],
        ["Transactions", formatCount(block.transactionCount)],
        ["Block hash", hashOf(block.blockHash)],
        ["Receipts root", hashOf(block.receiptsRoot)],
      ]}
    />
  );
}

function ConsensusCard({
  block: { finality, view, leader, signers, ...block },
}: {
  readonly block: BlockResponse;
}) {
  const certificate = finality && (
    <>
      Signed by {countOf(finality.signers.length, "validator")} at block{" "}
      <BlockLink height={finality.height} />
    </>
  );
  return (
    <Card
      title="Consensus and state"
      actions={<ProofBadge isProven={false} />}
      details={[
        ["Epoch", formatCount(block.epoch)],
        ["View", view === undefined ? finality && "Not named in the certificate" : formatCount(view)],
        ["Leader", leader && validatorName(leader)],
        ["Certificate", certificate],
        ["Signers", signers && validatorNames(signers)],
        ["Events", formatCount(block.eventCount)],
        ["Parent hash", hashOf(block.parentBlockHash)],
        ["State root", hashOf(block.stateRoot)],
      ]}
    />
  );
}

function Neighbours({ height }: { readonly height: number }) {
  return (
    <>
      {height > 1 && <ButtonLink icon={ChevronLeft} label="Previous block" href={blockPath(height - 1)} />}
      <ButtonLink icon={ChevronRight} label="Next block" href={blockPath(height + 1)} />
    </>
  );
}

export function BlockPage() {
  const client = useClient();
  const height = Number(useRoute().params["height"]);
  const after = useLocation().query["after"];
  const load = useLoad(() => readPage(client, height, after), [client, height, after]);
  const found = load.status === "done" ? load.value : undefined;
  const isFinal = found?.details.proven !== undefined;
  usePolling(load.reload, load.status === "done" && !isFinal);
  return (
    <Page
      title={Height.is(height) ? `Block ${formatCount(height)}` : "Block"}
      back={{ href: "/explorer/blocks", label: "Blocks" }}
      badge={
        found && <Badge tone={isFinal ? "success" : "info"}>{isFinal ? "Final" : "Not final yet"}</Badge>
      }
      actions={Height.is(height) && <Neighbours height={height} />}
    >
      <LookupStatus
        load={load}
        title="This node has no such block"
        advice="The block does not exist yet, or the node has pruned it."
      />
      {found && (
        <>
          <SummaryCard {...found.details} />
          <Card
            title="Transactions"
            description="Newest first. Open a transaction to verify its operations and result."
          >
            <TransactionTable
              rows={found.page.items}
              allRows={allTransactions(client.api, found.details.block.height)}
              emptyText={
                isFinal
                  ? "An empty block advances the ledger's time and runs its timers."
                  : "They appear once the block is final."
              }
            />
            <Pager next={found.page.next} />
          </Card>
          <ConsensusCard block={found.details.block} />
        </>
      )}
    </Page>
  );
}
