import { Search } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { Button } from "../ui/button.tsx";
import { Page } from "../ui/page.tsx";
import { Tabs } from "../ui/tabs.tsx";
import "./explorer.css";

const SECTIONS = [
  { href: "/explorer", label: "Overview" },
  { href: "/explorer/blocks", label: "Blocks" },
  { href: "/explorer/transactions", label: "Transactions" },
  { href: "/explorer/validators", label: "Validators" },
  { href: "/explorer/api", label: "API" },
];

function SearchBox() {
  const { query, route } = useLocation();
  const [text, setText] = useState(query["q"] ?? "");
  const submit = (event: Event): void => {
    event.preventDefault();
    route(`/explorer/search?q=${encodeURIComponent(text.trim().toWellFormed())}`);
  };
  return (
    <search>
      <form class="explorer-search" onSubmit={submit}>
        <input
          class="input"
          type="search"
          required
          aria-label="Search the ledger"
          placeholder="Id, block, transaction or name"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <Button submit variant="primary" icon={Search} label="Search" />
      </form>
    </search>
  );
}

interface ExplorerPageProps {
  readonly title: string;
  readonly description: string;
  readonly children: ComponentChildren;
}

/** The frame of the explorer's sections, with the search box and the tabs. */
export function ExplorerPage({ title, description, children }: ExplorerPageProps) {
  return (
    <Page title={title} description={description} actions={<SearchBox />}>
      <div class="explorer-tabs">
        <Tabs label="Explorer" tabs={SECTIONS} />
      </div>
      {children}
    </Page>
  );
}
