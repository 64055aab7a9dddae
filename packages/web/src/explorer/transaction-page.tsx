import { bytesToHex, hexToBytes, idToText, toTxid } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import {
  type ProvenReceipt,
  readTransactionDetails,
  type TransactionDetails,
} from "@touchmark/tasks/internal/views";
import { Lock } from "lucide-preact";
import { useRoute } from "preact-iso";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { useCached } from "../records/cache.ts";
import { EventView, kindTitle, OperationView } from "../records/operation-view.tsx";
import { RecordLink } from "../records/record-link.tsx";
import { Card } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Hex } from "../ui/hex.tsx";
import { dateOf } from "../ui/notation.ts";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { Empty } from "../ui/states.tsx";
import { ShowMore } from "../ui/tables/paged.tsx";
import { countOf, humanize } from "../ui/text.ts";
import { usePolling } from "../ui/use-polling.ts";
import { BlockLink, ExactTime } from "./chain-links.tsx";
import { formatExactTime } from "./format.ts";
import { LookupStatus, undefinedIfMissing } from "./lookup-failure.tsx";
import { ProofBadge, StatusBadge } from "./status-badge.tsx";
import { TimestampsCard } from "./timestamps-card.tsx";
import "./explorer.css";

const TXID = /^[0-9a-f]{64}$/;
const ENTRIES_STEP = 10;
/** A slow validator's timestamp is stored with a later block, and an idle network makes one a minute. */
const LATE_TIMESTAMPS_MS = 70_000;

async function readPage({ api, light }: TaskClient, hex: string): Promise<TransactionDetails | undefined> {
  const bytes = TXID.test(hex) ? hexToBytes(hex) : undefined;
  return bytes && (await readTransactionDetails(api, light, toTxid(bytes)).catch(undefinedIfMissing));
}

function mayChange({ receipt, claimed }: TransactionDetails): boolean {
  if (receipt === undefined) return claimed.status === "received";
  return Date.now() - dateOf(receipt.time).getTime() < LATE_TIMESTAMPS_MS;
}

/** The ledger proves who holds a key now. A machine may have had another owner when it signed. */
function Sender({ sender }: { readonly sender: Uint8Array }) {
  const hex = bytesToHex(sender);
  const holder = valueOfLoad(useCached(`holder ${hex}`, (client) => client.holderOf(sender)));
  return (
    <span class="row">
      <Hex hex={hex} />
      {holder && (
        <span>
          held by <RecordLink id={idToText("acct", holder)} />
        </span>
      )}
    </span>
  );
}

function SummaryCard({ txid, signed, receipt }: TransactionDetails & { readonly txid: string }) {
  return (
    <Card
      title="Summary"
      actions={<ProofBadge isProven={receipt !== undefined} />}
      details={[
        ["Transaction id", <Copyable text={txid} />],
        ["Block", receipt ? <BlockLink height={receipt.height} /> : "Not in a final block"],
        ["Consensus timestamp", receipt && <ExactTime value={receipt.time} />],
        ["Signing key", signed && <Sender sender={signed.sender} />],
        ["On behalf of", signed?.for && <RecordLink id={idToText("acct", signed.for)} />],
        ["Valid until", signed && formatExactTime(signed.validUntil)],
      ]}
    />
  );
}

function Refusal({ receipt, claimed: { failure } }: TransactionDetails) {
  if (receipt?.refusal === undefined) return null;
  const { code, message } = receipt.refusal;
  const position = failure?.opIndex === undefined ? [] : [`operation ${failure.opIndex + 1}`];
  const details = [
    ...position,
    ...(failure?.details ?? []).map((it) => `${humanize(it.name).toLowerCase()} ${it.value}`),
  ];
  return (
    <Notice tone="warning" title={`The ledger refused this transaction: ${message}`}>
      <p>
        None of its operations took effect. The code is <code>{code}</code>.
      </p>
      {details.length > 0 && (
        <p>Details from this node, not verified, with any amounts in minor units: {details.join(", ")}.</p>
      )}
    </Notice>
  );
}

function OperationsCard({ signed }: TransactionDetails) {
  return (
    <Card title="Operations" actions={signed && <ProofBadge isProven />}>
      {signed === undefined ? (
        <Empty icon={Lock} title="The node does not show the operations">
          On a members-only node, only the sender can read them.
        </Empty>
      ) : (
        <div class="explorer-entries">
          <ShowMore items={signed.ops} step={ENTRIES_STEP}>
            {(op) => <OperationView op={op} />}
          </ShowMore>
        </div>
      )}
    </Card>
  );
}

function EventsCard({ events, withheldEvents }: ProvenReceipt) {
  return (
    <Card title="Events" actions={<ProofBadge isProven />}>
      {events.length > 0 && (
        <div class="explorer-entries">
          <ShowMore items={events} step={ENTRIES_STEP}>
            {(event) => <EventView event={event} />}
          </ShowMore>
        </div>
      )}
      {withheldEvents > 0 && (
        <p class="muted small">The node withholds {countOf(withheldEvents, "event")} as private.</p>
      )}
      {events.length + withheldEvents === 0 && <p class="muted small">The transaction caused no events.</p>}
    </Card>
  );
}

export function TransactionPage() {
  const txid = (useRoute().params["txid"] ?? "").toLowerCase();
  const load = useRead((client) => readPage(client, txid), [txid]);
  const found = valueOfLoad(load);
  usePolling(load.reload, found !== undefined && mayChange(found));
  return (
    <Page
      title="Transaction"
      description={
        found?.signed && [...new Set(found.signed.ops.map((it) => kindTitle(it.kind)))].join(" · ")
      }
      back={{ href: "/explorer/transactions", label: "Transactions" }}
      badge={found && <StatusBadge status={found.receipt?.status ?? found.claimed.status} />}
    >
      <LookupStatus
        load={load}
        title="This node has no such transaction"
        advice="Check the id. The transaction may have expired before it reached a block, or the node may have pruned its block and timestamps."
      />
      {found && (
        <>
          <Refusal {...found} />
          <SummaryCard {...found} txid={txid} />
          <TimestampsCard timestamps={found.claimed.timestamps} consensus={found.receipt?.time} />
          <OperationsCard {...found} />
          {found.receipt && <EventsCard {...found.receipt} />}
        </>
      )}
    </Page>
  );
}
