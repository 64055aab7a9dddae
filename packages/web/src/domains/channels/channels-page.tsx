import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Channel, channels, memberAccounts } from "@touchmark/state";
import { Lock } from "lucide-preact";
import { useConnection } from "../../account/account.ts";
import type { Connection } from "../../account/connection.ts";
import { addressOn } from "../../network/address.ts";
import { type Chain, savedChannel } from "../../network/chains.ts";
import { useLoad } from "../../network/use-load.ts";
import { readListing } from "../../records/listing.ts";
import { ListingNote } from "../../records/own-records.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Page } from "../../ui/page.tsx";
import { Empty, Loaded } from "../../ui/states.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";
import { connectionOn, readerOn } from "./connections.ts";
import { ChannelBadge, WithMainChain } from "./parts.tsx";

interface Row {
  readonly id: Id<"chan">;
  readonly record: Channel;
}

async function readChannels(main: Chain, own: Connection | undefined) {
  const me = (await connectionOn(main, own))?.id;
  const reader = await readerOn(main, own);
  const { rows, isComplete } = await readListing(reader.api, channels, {});
  const isMine = ({ id, record }: Row) =>
    savedChannel(id) !== undefined ||
    [...record.accounts, ...memberAccounts(record)].some((it) => me !== undefined && equalBytes(it, me));
  const sorted = rows.toSorted((a, b) => a.record.name.localeCompare(b.record.name));
  return { mine: sorted.filter(isMine), others: sorted.filter((it) => !isMine(it)), isComplete };
}

function pathOf({ id }: Row): string {
  return `/channels/${idToText("chan", id)}`;
}

const COLUMNS: readonly Column<Row>[] = [
  { header: "Channel", cell: (it) => <a href={pathOf(it)}>{it.record.name}</a> },
  // Names are not unique.
  { header: "Id", cell: (it) => <code>{shortId("chan", it.id)}</code>, wideOnly: true },
  { header: "Status", cell: (it) => <ChannelBadge status={it.record.status} /> },
  { header: "Members", cell: (it) => memberAccounts(it.record).length, number: true, wideOnly: true },
];

const NODE_COLUMN: Column<Row> = {
  header: "Node",
  number: true,
  cell(row) {
    const chain = savedChannel(row.id);
    return chain === undefined ? (
      <ButtonLink small href={pathOf(row)}>
        Connect
      </ButtonLink>
    ) : (
      <ButtonLink small href={addressOn(chain, "/")} label={`Enter ${row.record.name}`}>
        Enter
      </ButtonLink>
    );
  },
};

function Lists({ mine, others, isComplete }: Awaited<ReturnType<typeof readChannels>>) {
  const keyOf = (row: Row) => idToText("chan", row.id);
  const empty = (
    <Empty icon={Lock} title="You are not in a channel">
      Start one with <code>touchmark channel create</code>, or ask a member to invite your organisation.
    </Empty>
  );
  return (
    <>
      <Card title="Your channels">
        <Table
          label="Your channels"
          columns={[...COLUMNS, NODE_COLUMN]}
          rows={mine}
          keyOf={keyOf}
          empty={empty}
        />
      </Card>
      {others.length > 0 && (
        <Card title="Other channels" description="Their names and members are public. Their records are not.">
          <Table label="Other channels" columns={COLUMNS} rows={others} keyOf={keyOf} />
        </Card>
      )}
      <ListingNote isComplete={isComplete} />
    </>
  );
}

function Channels({ main }: { readonly main: Chain }) {
  const own = useConnection();
  const load = useLoad(() => readChannels(main, own), [own], { live: true });
  return (
    <Page title="Channels" description="A channel is a separate chain that only its members can read.">
      <Loaded load={load}>{(it) => <Lists {...it} />}</Loaded>
    </Page>
  );
}

export function ChannelsPage() {
  return <WithMainChain>{(main) => <Channels main={main} />}</WithMainChain>;
}
