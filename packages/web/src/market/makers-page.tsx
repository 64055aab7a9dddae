import { type FoundMaker, idToText, searchMakers } from "@touchmark/client";
import { Factory, MapPin, Search } from "lucide-preact";
import { useClient } from "../account/account.ts";
import { useLoad } from "../network/use-load.ts";
import { ParticipantLink } from "../records/links.tsx";
import { Badge } from "../ui/badge.tsx";
import { Button, ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Form, TextField } from "../ui/fields.tsx";
import { Page } from "../ui/page.tsx";
import { Pager, useSearchForm, useSearchQuery } from "../ui/search-query.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { countOf } from "../ui/text.ts";
import { capabilitiesOf } from "./capabilities.ts";
import { regionName } from "./places.ts";
import "./market.css";

const MAKERS_PER_PAGE = 12;

export function MakersPage() {
  const client = useClient();
  const { query, url } = useSearchQuery();
  const { submit, text } = useSearchForm();
  const found = useLoad(() => {
    const [process, material, region] = ["process", "material", "region"].map(
      (it) => query[it]?.trim() || undefined,
    );
    return searchMakers(client.api, {
      process,
      material,
      region: region?.toUpperCase(),
      after: query["after"],
      limit: MAKERS_PER_PAGE,
    });
  }, [client, url]);
  const empty = (
    <Card>
      <Empty
        icon={Factory}
        title="No makers found"
        actions={url !== "/makers" && <ButtonLink href="/makers">Show all makers</ButtonLink>}
      >
        A maker appears here once it has an active machine that meets every filter.
      </Empty>
    </Card>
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
        {({ items, next }) => (
          <>
            {items.length === 0 ? (
              empty
            ) : (
              <ul class="maker-grid plain-list" aria-label="Makers">
                {items.map((it) => (
                  <MakerCard key={idToText("acct", it.maker)} {...it} />
                ))}
              </ul>
            )}
            <div class="row-between">
              <Pager next={next} />
              {items.length > 0 && (
                <p class="muted small">
                  This list comes from the node's index. Each maker's page is verified.
                </p>
              )}
            </div>
          </>
        )}
      </Loaded>
    </Page>
  );
}

function MakerCard({ maker, name, machines, completed, late, disputed }: FoundMaker) {
  const distinct = (values: readonly string[]) => [...new Set(values)];
  const problems = [late > 0 && `${late} had a late delivery`, disputed > 0 && `${disputed} had a dispute`];
  return (
    <li class="card maker-card">
      <div class="maker-heading">
        <span class="maker-initial" aria-hidden="true">
          {[...(name ?? "?")][0]}
        </span>
        <div>
          <h2>
            <ParticipantLink id={maker} />
          </h2>
          <p class="muted small">
            <MapPin size={13} /> {distinct(machines.map((it) => regionName(it.region))).join(", ")}
          </p>
        </div>
      </div>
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
    </li>
  );
}
