import { ignoreDenial } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import { participants } from "@touchmark/state";
import { participantName } from "@touchmark/tasks/internal";
import { type Profile, readProfile } from "@touchmark/tasks/internal/identity";
import { BusinessesOnly } from "../../account/businesses-only.tsx";
import { Read } from "../../account/reads.tsx";
import type { Describe } from "../../declarations/record-view.ts";
import { capabilitiesOf } from "../../records/capabilities.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { isMe } from "../../records/own-records.tsx";
import { regionName } from "../../records/places.ts";
import { Card, Stat } from "../../ui/card.tsx";
import { Table } from "../../ui/tables/table.tsx";
import { humanize } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";
import { MachineBadge } from "../units/labels.tsx";
import { ParticipantBadge } from "./roles.tsx";
import { MAKER_CONTACT, MAKER_SUMMARY, PARTICIPANT_WORK } from "./slots.ts";

export const describe: Describe<"acct"> = async (client, id, me) => {
  const [record, name] = await Promise.all([client.require(participants, id), participantName(client, id)]);
  const roles = record.roles
    .filter(({ until }) => until === undefined || until >= client.now())
    .map((it) => it.role);
  const isMaker = roles.includes("maker");
  return {
    name,
    status: <ParticipantBadge status={record.status} />,
    hasFactsFirst: true,
    facts: [
      ["Roles", roles.length === 0 ? "Member" : roles.map(humanize).join(", ")],
      ["Country", regionName(record.country)],
      ["Member since", record.memberSince ? <Time value={record.memberSince} /> : undefined],
      ["Verified by", record.registrar && <ParticipantLink id={record.registrar} />],
    ],
    main: (
      <>
        {isMaker && (await MAKER_SUMMARY.render({ maker: id }))}
        {isMaker && !isMe(me, id) && (await MAKER_CONTACT.render({ maker: id }))}
        <Read read={() => readProfile(client, id).catch(ignoreDenial)}>
          {(it) => <BusinessProfile profile={it} isMaker={isMaker} />}
        </Read>
        {await PARTICIPANT_WORK.render({ id, isDesigner: roles.includes("designer") })}
      </>
    ),
  };
};

function BusinessProfile({ profile, isMaker }: Readonly<{ profile: Profile | undefined; isMaker: boolean }>) {
  if (profile === undefined) return <BusinessesOnly to="see track records, machines and certificates" />;
  const { asMaker, asBuyer, ordersLeft, credit, machines, qualifications } = profile;
  return (
    <>
      {(isMaker || asMaker) && <TrackRecord side="maker" record={asMaker} />}
      {asBuyer && <TrackRecord side="buyer" record={asBuyer} />}
      {ordersLeft > 0 && (
        <Stat label="Orders left after accepting" value={ordersLeft} note="after checking the file" />
      )}
      {credit && (
        <Stat label="Invoices defaulted on" value={credit.defaults} note={`${credit.overdue} still unpaid`} />
      )}
      {machines.length > 0 && <Machines machines={machines} />}
      {(qualifications.length > 0 || machines.length > 0) && <Certificates qualifications={qualifications} />}
    </>
  );
}

function TrackRecord({
  side,
  record,
}: {
  readonly side: "maker" | "buyer";
  readonly record: Profile["asMaker"];
}) {
  const { completed = 0, late = 0, disputed = 0, ruledAgainst = 0, passed = 0, failed = 0 } = record ?? {};
  const others = side === "maker" ? "Buyers" : "Makers";
  return (
    <section class="stack">
      <div>
        <h2>Track record as a {side}</h2>
        <p class="muted small">Each organisation counts once, however many orders it had.</p>
      </div>
      <div class="columns columns-narrow">
        <Stat label={side === "maker" ? "Buyers served" : "Makers used"} value={completed} />
        {side === "maker" && <Stat label="Buyers with a late delivery" value={late} />}
        <Stat
          label={`${others} with a dispute`}
          value={disputed}
          note={ruledAgainst > 0 && `${ruledAgainst} of them won a ruling`}
        />
        {side === "maker" && (
          <Stat
            label="Inspectors that passed a unit"
            value={passed}
            note={failed > 0 && `${failed} failed a unit`}
          />
        )}
      </div>
    </section>
  );
}

function Machines({ machines }: Pick<Profile, "machines">) {
  return (
    <Card title="Machines">
      <Table
        label="List of machines"
        rows={machines}
        keyOf={(it) => idToText("mach", it.id)}
        columns={[
          { header: "Model", cell: (it) => it.record.model },
          { header: "Type", wideOnly: true, cell: (it) => humanize(it.record.kind) },
          { header: "Works with", cell: (it) => capabilitiesOf(it.record.tags).join(", ") },
          { header: "Location", wideOnly: true, cell: (it) => regionName(it.record.region) },
          {
            header: "Status",
            cell: (it) => <MachineBadge status={it.record.status} />,
          },
        ]}
      />
    </Card>
  );
}

function Certificates({ qualifications }: Pick<Profile, "qualifications">) {
  return (
    <Card title="Certificates">
      <Table
        label="List of certificates"
        rows={qualifications}
        keyOf={(it) => it.id}
        empty="This participant has no valid certificates."
        columns={[
          { header: "Standard", cell: (it) => it.standard },
          { header: "Covers", cell: (it) => <a href={`/records/${it.id}`}>{it.scope}</a> },
          { header: "Issued by", cell: (it) => it.issuer && <ParticipantLink id={it.issuer} /> },
        ]}
      />
    </Card>
  );
}
