/** The sidebar has the pages that the viewer needs, and the footer has all the others. */
import { useEffect, useRef } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useMe, useWorkplace } from "../account/account.ts";
import { useRead } from "../account/reads.tsx";
import type { Destination, Trait } from "../declarations/destination.ts";
import { ledgerRevision } from "../network/updates.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { Disclosure } from "../ui/disclosure.tsx";
import { menuPath } from "../ui/menu-item.ts";
import { Tabs } from "../ui/tabs.tsx";
import {
  accountPages,
  currentOf,
  isShownTo,
  isUnusedBy,
  menuPages,
  readTraits,
  traitsOf,
} from "./destinations.ts";

interface TraitProps {
  readonly traits: readonly Trait[];
}

/** Reads again on the first new page after a new block, which is far less often than on each block. */
export function useTraits(): readonly Trait[] {
  const me = useMe();
  const { path } = useLocation();
  const load = useRead((client) => readTraits(client, me), [me?.idText, me?.isVerified]);
  const readAt = useRef(ledgerRevision.peek());
  useEffect(() => {
    if (load.status === "loading" || readAt.current === ledgerRevision.peek()) return;
    readAt.current = ledgerRevision.peek();
    load.reload();
  }, [path]);
  return [...traitsOf(me, useWorkplace()?.roles), ...(valueOfLoad(load) ?? [])];
}

interface MenuLinksProps {
  readonly label?: string | undefined;
  readonly items: readonly Destination[];
  readonly current: Destination | undefined;
}

function MenuLinks({ label, items, current }: MenuLinksProps) {
  return (
    <ul aria-label={label}>
      {items.map((it) => (
        <li key={it.href}>
          <a href={it.href} aria-current={it === current ? "page" : undefined}>
            <it.icon size={17} />
            {it.label}
          </a>
        </li>
      ))}
    </ul>
  );
}

export function Navigation({ isOpen, traits }: TraitProps & { readonly isOpen: boolean }) {
  const { path } = useLocation();
  const pages = menuPages();
  const current = currentOf(pages, menuPath.value ?? path);

  const shown = pages.filter((it) => isShownTo(traits, it));
  const unused = shown.filter((it) => isUnusedBy(traits, it));
  const used = shown.filter((it) => !unused.includes(it));
  const groups = Map.groupBy(used, ({ menu: [group] }) => (group === "Main" ? "" : group));
  const isOnUnusedPage = unused.some((it) => it === current);

  return (
    <nav id="navigation" class={isOpen ? "sidebar is-open" : "sidebar"} aria-label="Main">
      {[...groups].map(([title, items]) => (
        <div key={title}>
          {title !== "" && <p>{title}</p>}
          <MenuLinks label={title || undefined} items={items} current={current} />
        </div>
      ))}
      {unused.length > 0 && (
        <Disclosure key={isOnUnusedPage} summary="More pages" startsOpen={isOnUnusedPage}>
          <MenuLinks label="More pages" items={unused} current={current} />
        </Disclosure>
      )}
    </nav>
  );
}

/** Shown above each of the pages under Account. */
export function AccountTabs({ traits }: TraitProps) {
  const pages = accountPages().filter((it) => isShownTo(traits, it));
  const current = currentOf(pages, useLocation().path);
  if (current === undefined) return null;
  return (
    <div class="content account-tabs">
      <Tabs label="Account" tabs={pages.map((it) => ({ ...it, isCurrent: it === current }))} />
    </div>
  );
}

function Links({ items }: { readonly items: readonly Pick<Destination, "href" | "label">[] }) {
  return (
    <ul>
      {items.map(({ href, label }) => (
        <li key={href}>
          <a href={href}>{label}</a>
        </li>
      ))}
    </ul>
  );
}

export function Footer({ traits }: TraitProps) {
  const isSignedIn = traits.includes("participant");
  const others = menuPages().filter((it) => !isShownTo(traits, it) && (isSignedIn || it.isPublic));
  const open = others.filter((it) => it.isProminent);
  return (
    <footer class="content footer">
      <Links items={[...open, { href: "/privacy", label: "Privacy" }]} />
      <Disclosure summary="More">
        <Links items={others.filter((it) => !open.includes(it))} />
      </Disclosure>
    </footer>
  );
}
