import { type ListedPart, PAGE_MAX } from "@touchmark/api";
import { formatUnit, partLabel } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { searchParts } from "@touchmark/tasks";
import { createPart } from "@touchmark/tasks/parts";
import { Cog, Plus } from "lucide-preact";
import { useClient } from "../account/account.ts";
import { SignedIn } from "../account/signed-in.tsx";
import { useLoad } from "../network/use-load.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { Form } from "../ui/forms/form.tsx";
import { Page } from "../ui/page.tsx";
import { Pager, useSearchForm, useSearchQuery } from "../ui/search-query.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";

const PARTS_PER_PAGE = 50;

const COLUMNS: readonly Column<ListedPart>[] = [
  {
    header: "Number",
    cell: ({ version, part }) => (
      <a href={`/designs/${idToText("vers", version)}`}>
        <bdi>{partLabel(part)}</bdi>
      </a>
    ),
  },
  { header: "Name", cell: ({ part }) => <bdi>{part.hiddenName ? "(hidden)" : part.name}</bdi> },
  { header: "Unit", wideOnly: true, cell: ({ part }) => formatUnit(part.unit) },
  { header: "Status", wideOnly: true, cell: ({ isRetired }) => (isRetired ? "Retired" : "Live") },
];

export function PartsPage() {
  return (
    <Page title="Parts" description="The parts that you make or buy, under your own numbers.">
      <SignedIn to="see your parts">{() => <PartList />}</SignedIn>
    </Page>
  );
}

function PartList() {
  const client = useClient();
  const { query, url } = useSearchQuery();
  const { submit, text } = useSearchForm();
  const search = (after: string | undefined, limit = PAGE_MAX) =>
    searchParts(client, query["q"] ?? "", limit, after);
  const found = useLoad(() => search(query["after"], PARTS_PER_PAGE), [client, url]);
  return (
    <Card title="Your parts" actions={<TaskButton task={createPart} icon={Plus} onDone={found.reload} />}>
      <Form submitLabel="Search" onSubmit={() => submit()}>
        <TextField label="Number, name or supplier's number" type="search" {...text("q")} />
      </Form>
      <Loaded load={found}>
        {({ items, next }) => (
          <>
            <Table
              label="Parts"
              columns={COLUMNS}
              rows={items}
              allRows={search}
              keyOf={(it) => idToText("vers", it.version)}
              empty={<Empty icon={Cog} title="No parts to show" />}
            />
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
