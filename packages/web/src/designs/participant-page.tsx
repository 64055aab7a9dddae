import { SEARCH_PAGE_MAX, searchDesigns } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { type Participant, participants } from "@touchmark/state";
import { participantName, tasksIn } from "@touchmark/tasks";
import * as identity from "@touchmark/tasks/identity";
import { type Profile, readProfile } from "@touchmark/tasks/identity";
import { Box } from "lucide-preact";
import { useRoute } from "preact-iso";
import { useClient, useMe } from "../account/account.ts";
import { BusinessesOnly } from "../account/businesses-only.tsx";
import { useRead } from "../account/reads.tsx";
import { Conversation } from "../messages/conversation.tsx";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { parseId } from "../records/ids.ts";
import { CopyableId, ParticipantBadge, ParticipantLink } from "../records/links.tsx";
import { MakerReviews } from "../reviews/maker-reviews.tsx";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card, Stat } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { Page } from "../ui/page.tsx";
import { Pager, useSearchQuery } from "../ui/search-query.tsx";
import { EmptyCard, Loaded } from "../ui/states.tsx";
import { Table } from "../ui/tables/table.tsx";
import { humanize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { capabilitiesOf } from "./capabilities.ts";
import { DESIGNS_PER_PAGE, DesignGrid } from "./design-grid.tsx";
import { regionName } from "./places.ts";

interface ParticipantView {
  readonly id: Id<"acct">;
  readonly name: string;
  readonly record: Participant;
}

export function ParticipantPage() {
  const { account } = useRoute().params;
  const load = useRead(
    async (client): Promise<ParticipantView> => {
      const id = parseId("acct", account);
      const [record, name] = await Promise.all([
        client.require(participants, id),
        participantName(client, id),
      ]);
      return { id, record, name };
    },
    [account],
  );
  const view = valueOfLoad(load);
  const badge = view && <ParticipantBadge status={view.record.status} />;
  return (
    <Page
      title={view?.name ?? "Participant"}
      badge={badge}
      actions={
        view && (
          <RecordTasks tasks={tasksIn(identity)} entity={participants} id={view.id} record={view.record} />
        )
      }
    >
      <Loaded load={load}>{(it) => <Sections {...it} />}</Loaded>
    </Page>
  );
}

function Sections({ id, record }: ParticipantView) {
  const [client, me] = [useClient(), useMe()];
  const profile = useLoad(() => readProfile(client, id).catch(ignoreDenial), [client, id]);
  const roles = record.roles
    .filter(({ until }) => until === undefined || until >= client.now())
    .map((it) => it.role);
  return (
    <>
      <Card
        title="Profile"
        details={[
          ["Roles", roles.length === 0 ? "Member" : roles.map(humanize).join(", ")],
          ["Country", regionName(record.country)],
          ["Member since", record.memberSince ? <Time value={record.memberSince} /> : undefined],
          ["Verified by", record.registrar && <ParticipantLink id={record.registrar} />],
        ]}
      >
        <Disclosure summary="Details">
          <div class="disclosed">
            <Details items={[["Id", <CopyableId kind="acct" id={id} />]]} />
          </div>
        </Disclosure>
      </Card>
      {roles.includes("maker") && <MakerReviews maker={id} />}
      {roles.includes("maker") && me?.idText !== idToText("acct", id) && (
        <Conversation subject={{ kind: "enquiry" }} peer={id} title="Ask this maker" />
      )}
      <Loaded load={profile}>
        {(it) =>
          it === undefined ? (
            <BusinessesOnly to="see track records, machines and certificates" />
          ) : (
            <>
              {(roles.includes("maker") || it.asMaker) && <TrackRecord side="maker" record={it.asMaker} />}
              {it.asBuyer && <TrackRecord side="buyer" record={it.asBuyer} />}
              {it.ordersLeft > 0 && (
                <Stat
                  label="Orders left after accepting"
                  value={it.ordersLeft}
                  note="after checking the file"
                />
              )}
              {it.credit && (
                <Stat
                  label="Invoices defaulted on"
                  value={it.credit.defaults}
                  note={`${it.credit.overdue} still unpaid`}
                />
              )}
              {it.machines.length > 0 && <Machines machines={it.machines} />}
              {(it.qualifications.length > 0 || it.machines.length > 0) && (
                <Certificates qualifications={it.qualifications} />
              )}
            </>
          )
        }
      </Loaded>
      <Designs id={id} isDesigner={roles.includes("designer")} />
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
            cell: ({ record: { status } }) => (
              <Badge tone={status === "ACTIVE" ? "success" : "warning"}>{humanize(status)}</Badge>
            ),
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

function Designs({ id, isDesigner }: { readonly id: Id<"acct">; readonly isDesigner: boolean }) {
  const client = useClient();
  const { after } = useSearchQuery().query;
  const found = useLoad(
    () => client.api.call(searchDesigns, { designer: id, after, limit: DESIGNS_PER_PAGE }),
    [client, id, after],
  );
  return (
    <Loaded load={found}>
      {({ items, next }) =>
        (isDesigner || items.length > 0) && (
          <section class="stack">
            <h2>Designs</h2>
            {items.length > 0 ? (
              <DesignGrid
                designs={items}
                allDesigns={(cursor) =>
                  client.api.call(searchDesigns, { designer: id, after: cursor, limit: SEARCH_PAGE_MAX })
                }
              />
            ) : (
              <EmptyCard icon={Box} title="No designs yet" />
            )}
            <Pager next={next} />
          </section>
        )
      }
    </Loaded>
  );
}
