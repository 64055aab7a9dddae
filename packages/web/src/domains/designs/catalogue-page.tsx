import { DESIGN_SORTS, searchDesigns } from "@touchmark/api";
import { parseMoney } from "@touchmark/client/text";
import type { TaskClient } from "@touchmark/tasks";
import { Box, Search, SearchX, X } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useClient, useMe } from "../../account/account.ts";
import { useSlot } from "../../declarations/slot.ts";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { useCurrencyCodes } from "../../records/currencies.ts";
import { Button, ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Disclosure } from "../../ui/disclosure.tsx";
import { DecimalField, Select, TextField } from "../../ui/forms/fields.tsx";
import { Form } from "../../ui/forms/form.tsx";
import { Page } from "../../ui/page.tsx";
import { Pager, type Query, useSearchForm, useSearchQuery } from "../../ui/search-query.tsx";
import { Empty, Loaded, Loading } from "../../ui/states.tsx";
import { catalogueName } from "./catalogue-name.ts";
import { DESIGNS_PER_PAGE, DesignGrid, LoadingGrid } from "./design-grid.tsx";
import { POLICIES, policyOf } from "./policies.tsx";
import { STOREFRONT } from "./slots.ts";
import { Welcome } from "./welcome.tsx";

const SORTS = [
  { value: "", label: "Best match" },
  { value: "newest", label: "Newest" },
  { value: "price", label: "Lowest royalty" },
  { value: "price-desc", label: "Highest royalty" },
];

async function findDesigns(client: TaskClient, { q, tag, policy, sort, max, currency, after }: Query) {
  const format = max || currency ? await client.currency(currency) : undefined;
  return await client.api.call(searchDesigns, {
    q: q?.trim(),
    tags: tag ? [tag] : [],
    policy: policy === "private" ? undefined : policyOf(policy)?.value,
    sort: DESIGN_SORTS.find((it) => it === sort),
    currency: format?.code,
    maxPrice: max && format ? parseMoney(max.trim(), format) : undefined,
    after,
    limit: DESIGNS_PER_PAGE,
  });
}

/** The results are not verified, so nothing here is signed. */
export function CataloguePage() {
  const client = useClient();
  const { query, url, linkTo } = useSearchQuery();
  const found = useLoad(() => findDesigns(client, query), [client, url]);
  const storefronts = useSlot(STOREFRONT);
  const storefront = valueOfLoad(storefronts)?.[0];
  const actions = (
    <>
      {useMe()?.roles.includes("designer") && <ButtonLink href="/publish">Publish a design</ButtonLink>}
      {storefront && <storefront.Actions />}
    </>
  );
  // Otherwise the filters would move when the slot arrives.
  if (storefronts.status === "loading") return <Loading />;
  return (
    <Page
      title={catalogueName()}
      description={
        storefront
          ? "Designs from everywhere, made to order by a maker near you."
          : "The designs that are published on this network."
      }
      actions={actions}
    >
      {storefront && <storefront.Notices />}
      {url === "/" && <Welcome />}
      <Filters>{storefront && <storefront.Filters />}</Filters>
      {query["tag"] && (
        <p class="row small">
          Tagged
          <ButtonLink
            small
            icon={X}
            href={linkTo({ tag: undefined })}
            label={`Remove the tag ${query["tag"]}`}
          >
            {query["tag"]}
          </ButtonLink>
        </p>
      )}
      <Loaded load={found} loading={<LoadingGrid />}>
        {({ items, next }) => (
          <>
            {items.length === 0 && next === undefined && <NoDesigns isFiltered={url !== "/"} />}
            {items.length === 0 && next !== undefined && (
              <p>No designs match at these prices. The search continues on the next page.</p>
            )}
            {items.length > 0 && <DesignGrid designs={items} />}
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Filters({ children }: { readonly children: ComponentChildren }) {
  const { submit, text, choice } = useSearchForm();
  const codes = valueOfLoad(useCurrencyCodes()) ?? [];
  const currency = choice("currency").value || (codes.length === 1 ? codes[0] : undefined);
  const isNarrowed = ["policy", "currency", "max"].some((it) => text(it).value !== "");
  return (
    <search>
      <Form onSubmit={submit}>
        <div class="filters">
          <div class="filter-wide">
            <TextField label="Search" type="search" example="Title, tag or designer" {...text("q")} />
          </div>
          {children}
          <Select label="Sort by" options={SORTS} {...choice("sort")} />
          <Button submit icon={Search}>
            Search
          </Button>
        </div>
        <Disclosure class="small" summary="More filters" startsOpen={isNarrowed}>
          <div class="filters disclosed">
            <Select
              label="Access"
              options={[
                { value: "", label: "All designs" },
                ...POLICIES.filter((it) => it.value !== "private"),
              ]}
              {...choice("policy")}
            />
            {codes.length > 1 && (
              <Select
                label="Currency"
                options={[{ value: "", label: "Any" }, ...codes.map((it) => ({ value: it, label: it }))]}
                {...choice("currency")}
              />
            )}
            {currency && (
              <DecimalField label="Royalty up to" example={`Any ${currency} amount`} {...text("max")} />
            )}
          </div>
        </Disclosure>
      </Form>
    </search>
  );
}

function NoDesigns({ isFiltered }: { readonly isFiltered: boolean }) {
  return (
    <Card>
      {isFiltered ? (
        <Empty
          icon={SearchX}
          title="No designs match"
          actions={<ButtonLink href="/">Show all designs</ButtonLink>}
        >
          Try fewer words or filters.
        </Empty>
      ) : (
        <Empty icon={Box} title="No designs yet">
          Designs appear here as soon as they are published.
        </Empty>
      )}
    </Card>
  );
}
