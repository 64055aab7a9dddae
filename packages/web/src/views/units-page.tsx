import { idToText } from "@touchmark/core";
import { type Unit, units } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { describeQuality } from "@touchmark/tasks/production";
import { Package } from "lucide-preact";
import type { Me } from "../account/account.ts";
import { SignedIn } from "../account/signed-in.tsx";
import { DesignTitle, ParticipantName } from "../records/links.tsx";
import { INCOMPLETE, isMe, useLinked } from "../records/own-records.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Page } from "../ui/page.tsx";
import { EmptyCard, Loaded } from "../ui/states.tsx";
import { DownloadCsv } from "../ui/tables/download-csv.tsx";
import { Paged } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { UnitCard } from "./unit-card.tsx";
import "../units/units.css";

type Row = Found<"unit", Unit>;

export function UnitsPage() {
  return (
    <Page
      title="Products"
      description="The products that you own or hold. Each one has a passport with its history."
    >
      <SignedIn to="see your products">{(me) => <Units me={me} />}</SignedIn>
    </Page>
  );
}

const CSV_COLUMNS: readonly Column<Row>[] = [
  { header: "Serial", cell: (it) => it.record.serial },
  { header: "Design", cell: (it) => <DesignTitle version={it.record.version} /> },
  { header: "Maker", cell: (it) => <ParticipantName id={it.record.maker} /> },
  { header: "Owner", cell: ({ record: { owner } }) => owner && <ParticipantName id={owner} /> },
  { header: "Status", cell: (it) => it.record.status },
  { header: "Quality", cell: (it) => describeQuality(it.record) },
  { header: "Id", cell: (it) => idToText("unit", it.id) },
];

function UnitGrid({ rows, me }: { readonly rows: readonly Row[]; readonly me: Me }) {
  return (
    <>
      <Paged rows={rows}>
        {(shown) => (
          <ul class="tiles">
            {shown.map((unit) => (
              <UnitCard key={idToText("unit", unit.id)} id={unit.id} me={me} />
            ))}
          </ul>
        )}
      </Paged>
      <DownloadCsv label="Products" columns={CSV_COLUMNS} rows={rows} />
    </>
  );
}

function Units({ me }: { readonly me: Me }) {
  const isOffered = ({ record }: Row) => isMe(me, record.offer?.to);
  // Until its order settles, a unit belongs to its maker. Only one that failed inspection is listed here.
  const isHeld = ({ record: { status, owner, custodian, maker, quality } }: Row) =>
    (status === "LIVE" || (status === "MADE" && (!isMe(me, maker) || quality === "FAIL"))) &&
    (isMe(me, owner) || isMe(me, custodian));
  return (
    <Loaded load={useLinked(units, me)}>
      {({ rows, isComplete }) => {
        const sorted = rows.toSorted((a, b) =>
          a.record.serial.localeCompare(b.record.serial, "en", { numeric: true }),
        );
        const offered = sorted.filter(isOffered);
        const held = sorted.filter((it) => isHeld(it) && !isOffered(it));
        if (offered.length + held.length === 0)
          return (
            <EmptyCard
              icon={Package}
              title="No products yet"
              actions={<ButtonLink href="/">Go to the shop</ButtonLink>}
            >
              The products that you order appear here when they are shipped.
            </EmptyCard>
          );
        return (
          <>
            {offered.length > 0 && (
              <>
                <h2>
                  {offered.every((it) => it.record.status === "MADE") ? "On the way" : "Offered to you"}
                </h2>
                <UnitGrid rows={offered} me={me} />
                {held.length > 0 && <h2>Yours</h2>}
              </>
            )}
            {held.length > 0 && <UnitGrid rows={held} me={me} />}
            {!isComplete && <p class="muted small">{INCOMPLETE}</p>}
          </>
        );
      }}
    </Loaded>
  );
}
