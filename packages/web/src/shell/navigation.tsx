import type { Role } from "@touchmark/state";
import {
  Blocks,
  Box,
  Boxes,
  ClipboardList,
  Factory,
  Files,
  Gauge,
  Gift,
  Inbox,
  KeyRound,
  Landmark,
  ListChecks,
  Lock,
  type LucideIcon,
  MessageSquareQuote,
  Package,
  PencilRuler,
  ReceiptText,
  ScanLine,
  ShieldCheck,
  Tag,
  TrendingUp,
  TriangleAlert,
  UserCheck,
  Wallet,
  Wrench,
} from "lucide-preact";
import type { ComponentType } from "preact";
import { useLocation } from "preact-iso";
import { useMe } from "../account/account.ts";
import { InboxCount } from "../views/inbox-count.tsx";

interface Item {
  readonly href: string;
  readonly label: string;
  readonly icon: LucideIcon;
  /** Another path under which the item is the current one. */
  readonly alsoAt?: string;
  /** Shows the item to visitors too. */
  readonly isPublic?: boolean;
  /** Shows the item only to participants with one of these roles. */
  readonly roles?: readonly Role[];
  readonly badge?: ComponentType;
}

/** A visitor sees only the public items, and no empty group. */
const GROUPS: Readonly<Record<string, readonly Item[]>> = {
  Marketplace: [
    { href: "/", alsoAt: "/designs", label: "Designs", icon: Box, isPublic: true },
    { href: "/makers", alsoAt: "/participants", label: "Makers", icon: Factory, isPublic: true },
    { href: "/rfqs", label: "Requests for quotes", icon: MessageSquareQuote, isPublic: true },
    { href: "/rewards", label: "Rewards", icon: Gift, isPublic: true },
  ],
  Workspace: [
    { href: "/inbox", label: "Inbox", icon: Inbox, badge: InboxCount },
    { href: "/orders", label: "Orders", icon: ClipboardList },
    { href: "/my/designs", alsoAt: "/publish", label: "My designs", icon: PencilRuler, roles: ["designer"] },
    // An inspector needs the workshop too, and has no role.
    { href: "/workshop", label: "Workshop", icon: Wrench },
    { href: "/assemblies", label: "Assemblies", icon: Boxes, roles: ["maker"] },
    { href: "/labels", label: "Codes and markets", icon: Tag },
    { href: "/registrar", label: "Applications", icon: UserCheck, roles: ["registrar"] },
    { href: "/files", label: "Files", icon: Files },
    { href: "/tasks", label: "All tasks", icon: ListChecks },
  ],
  Products: [
    { href: "/units", label: "My products", icon: Package },
    { href: "/maintenance", label: "Maintenance", icon: Gauge },
    { href: "/contracts", label: "Contracts", icon: KeyRound },
    { href: "/warranties", label: "Warranties", icon: ShieldCheck },
    { href: "/recalls", label: "Recalls", icon: TriangleAlert, isPublic: true },
    { href: "/p/", label: "Check a product", icon: ScanLine, isPublic: true },
  ],
  Money: [
    { href: "/balances", label: "Balances", icon: Wallet },
    { href: "/invoices", label: "Invoices", icon: ReceiptText },
    { href: "/earnings", label: "Earnings", icon: TrendingUp },
  ],
  Network: [
    { href: "/channels", label: "Channels", icon: Lock },
    { href: "/governance", label: "Governance", icon: Landmark, isPublic: true },
    { href: "/explorer", label: "Explorer", icon: Blocks, isPublic: true },
  ],
};

function Group({ title, items }: { readonly title: string; readonly items: readonly Item[] }) {
  const { path } = useLocation();
  const isAt = (prefix: string | undefined) => path === prefix || path.startsWith(`${prefix}/`);
  if (items.length === 0) return null;
  return (
    <div>
      <p>{title}</p>
      <ul aria-label={title}>
        {items.map(({ href, alsoAt, label, icon: Icon, badge: Count }) => (
          <li key={href}>
            <a href={href} aria-current={isAt(href) || isAt(alsoAt) ? "page" : undefined}>
              <Icon size={17} />
              {label}
              {Count && <Count />}
            </a>
          </li>
        ))}
      </ul>
    </div>
  );
}

export function Navigation({ isOpen }: { readonly isOpen: boolean }) {
  const me = useMe();
  const isShown = ({ isPublic = false, roles }: Item) =>
    me === undefined ? isPublic : (roles?.some((it) => me.roles.includes(it)) ?? true);
  return (
    <nav id="navigation" class={isOpen ? "sidebar is-open" : "sidebar"} aria-label="Main">
      {Object.entries(GROUPS).map(([title, items]) => (
        <Group key={title} title={title} items={items.filter(isShown)} />
      ))}
    </nav>
  );
}
