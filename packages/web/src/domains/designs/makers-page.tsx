import { type FoundMaker, listParticipants, PAGE_MAX, SEARCH_PAGE_MAX, searchMakers } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import type { Participant } from "@touchmark/state";
import { Factory, MapPin, Search } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useClient } from "../../account/account.ts";
import { BusinessesOnly } from "../../account/businesses-only.tsx";
import { useLoad } from "../../network/use-load.ts";
import { capabilitiesOf } from "../../records/capabilities.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { ListingNote } from "../../records/own-records.tsx";
import { regionName } from "../../records/places.ts";
import { Badge } from "../../ui/badge.tsx";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { TextField } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Page } from "../../ui/page.tsx";
import { Pager, useSearchForm, useSearchQuery } from "../../ui/search-query.tsx";
import { EmptyCard, Loaded } from "../../ui/states.tsx";
import { DownloadCsv } from "../../ui/tables/download-csv.tsx";
import type { Column } from "../../ui/tables/table.tsx";
import { countOf } from "../../ui/text.ts";
import "./designs.css";

const MAKERS_PER_PAGE = 12;

const CSV_COLUMNS: readonly Column<FoundMaker>[] = [
  { header: "Maker", cell: (it) => it.name },
  { header: "Regions", cell: (it) => distinct(it.machines.map(({ region }) => region)).join(", ") },
  {
    header: "Capabilities",
    cell: (it) => distinct(it.machines.flatMap(({ tags }) => capabilitiesOf(tags))).join(", "),
  },
  { header: "Machines", cell: (it) => distinct(it.machines.map(({ model }) => model)).join(", ") },
  { header: "Buyers with completed orders", cell: (it) => it.completed },
  { header: "Buyers with late deliveries", cell: (it) => it.late },
  { header: "Buyers with disputes", cell: (it) => it.disputed },
  { header: "Id", cell: (it) => idToText("acct", it.maker) },
];

const NAME_COLUMNS: readonly Column<{ readonly id: Id<"acct">; readonly record: Participant }>[] = [
  { header: "Maker", cell: (it) => it.record.name },
  { header: "Country", cell: (it) => it.record.country },
  { header: "Id", cell: (it) => idToText("acct", it.id) },
];

export function MakersPage() {
  const client = useClient();
  const { query, url } = useSearchQuery();
  const { submit, text } = useSearchForm();
  const search = (after: string | undefined, limit = SEARCH_PAGE_MAX) => {
    const [process, material, region] = ["process", "material", "region"].map(
      (it) => query[it]?.trim() || undefined,
    );
    return client.api.call(searchMakers, {
      process,
      material,
      region: region?.toUpperCase(),
      after,
      limit,
    });
  };
  const found = useLoad(() => search(query["after"], MAKERS_PER_PAGE).catch(ignoreDenial), [client, url]);
  if (found.status === "done" && found.value === undefined) return <MakerNames />;
  const empty = (
    <EmptyCard
      icon={Factory}
      title="No makers found"
      actions={url !== "/makers" && <ButtonLink href="/makers">Show all makers</ButtonLink>}
    >
      A maker appears here once it has an active machine that meets every filter.
    </EmptyCard>
  );
  return (
    <Page
      title="Makers"
      description="Verified workshops and their machines. The most experienced come first."
    >
      <search>
        <Form onSubmit={submit}>
          <div class="filters">
            <TextField label="Process" example="FDM" {...text("process")} />
            <TextField label="Material" example="PLA" {...text("material")} />
            <TextField label="Region" example="EU, DE or DE-BY" {...text("region")} />
            <Button submit icon={Search}>
              Search
            </Button>
          </div>
        </Form>
      </search>
      <Loaded load={found}>
        {(page) =>
          page && (
            <>
              {page.items.length === 0 ? (
                empty
              ) : (
                <ul class="tiles maker-grid" aria-label="Makers">
                  {page.items.map((it) => (
                    <MakerCard key={idToText("acct", it.maker)} {...it} />
                  ))}
                </ul>
              )}
              <DownloadCsv
                label="Makers"
                columns={CSV_COLUMNS}
                rows={search}
                shownCount={page.items.length}
              />
              <Pager next={page.next} />
              {page.items.length > 0 && <ListingNote isComplete />}
            </>
          )
        }
      </Loaded>
    </Page>
  );
}

/** In members mode, a visitor can read who the makers are, but not their machines. */
function MakerNames() {
  const client = useClient();
  const { after } = useSearchQuery().query;
  const read = async (cursor: string | undefined) => {
    const { items, next } = await client.api.call(listParticipants, {
      limit: PAGE_MAX,
      ...(cursor && { after: cursor }),
    });
    const makers = items.filter(
      ({ record: { status, roles } }) =>
        status === "VERIFIED" &&
        roles.some(({ role, until }) => role === "maker" && (until === undefined || until >= client.now())),
    );
    return { items: makers, next };
  };
  const found = useLoad(() => read(after), [client, after]);
  return (
    <Page title="Makers" description="This list comes from the node. Each maker's page is verified.">
      <BusinessesOnly to="search makers' machines and track records" />
      <Loaded load={found}>
        {({ items: makers, next }) => (
          <>
            <ul class="tiles maker-grid" aria-label="Makers">
              {makers.map(({ id, record }) => (
                <MakerTile key={idToText("acct", id)} id={id} name={record.name} places={[record.country]} />
              ))}
            </ul>
            <DownloadCsv label="Makers" columns={NAME_COLUMNS} rows={read} shownCount={makers.length} />
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function distinct(values: readonly string[]): readonly string[] {
  return [...new Set(values)];
}

interface MakerTileProps {
  readonly id: Id<"acct">;
  readonly name: string | undefined;
  /** Region codes. */
  readonly places: readonly string[];
  readonly children?: ComponentChildren;
}

function MakerTile({ id, name, places, children }: MakerTileProps) {
  return (
    <li class="card maker-card">
      <div class="with-picture maker-heading">
        <span class="maker-initial" aria-hidden="true">
          {[...(name ?? "?")][0]}
        </span>
        <div>
          <h2>
            <ParticipantLink id={id} />
          </h2>
          <p class="muted small">
            <MapPin size={13} /> {distinct(places.map((it) => regionName(it))).join(", ")}
          </p>
        </div>
      </div>
      {children}
    </li>
  );
}

function MakerCard({ maker, name, machines, completed, late, disputed }: FoundMaker) {
  const problems = [late > 0 && `${late} had a late delivery`, disputed > 0 && `${disputed} had a dispute`];
  return (
    <MakerTile id={maker} name={name} places={machines.map((it) => it.region)}>
      <div class="row">
        {distinct(machines.flatMap((it) => capabilitiesOf(it.tags))).map((it) => (
          <Badge tone="info">{it}</Badge>
        ))}
        {distinct(machines.map((it) => it.model)).map((it) => (
          <Badge>{it}</Badge>
        ))}
      </div>
      <p class="muted small">
        {[
          completed === 0 ? "No completed orders yet" : `Completed orders for ${countOf(completed, "buyer")}`,
          ...problems,
        ]
          .filter(Boolean)
          .join(" · ")}
      </p>
    </MakerTile>
  );
}
