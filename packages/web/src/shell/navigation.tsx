import type { Role } from "@touchmark/client";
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
import { InboxCount } from "../trade/inbox-count.tsx";

interface Item {
  readonly href: string;
  readonly label: string;
  readonly icon: LucideIcon;
  /** Another path under which the item is the current one. */
  readonly alsoAt?: string;
  /** Shows the item only to participants with one of these roles. */
  readonly roles?: readonly Role[];
  readonly badge?: ComponentType;
}

const MARKETPLACE: readonly Item[] = [
  { href: "/", alsoAt: "/designs", label: "Designs", icon: Box },
  { href: "/makers", alsoAt: "/participants", label: "Makers", icon: Factory },
  { href: "/rfqs", label: "Requests for quotes", icon: MessageSquareQuote },
  { href: "/rewards", label: "Rewards", icon: Gift },
];
const WORKSPACE: readonly Item[] = [
  { href: "/inbox", label: "Inbox", icon: Inbox, badge: InboxCount },
  { href: "/orders", label: "Orders", icon: ClipboardList },
  { href: "/contracts", label: "Contracts", icon: KeyRound },
  { href: "/assemblies", label: "Assemblies", icon: Boxes, roles: ["maker"] },
  { href: "/units", label: "My products", icon: Package },
  { href: "/maintenance", label: "Maintenance", icon: Gauge },
  { href: "/warranties", label: "Warranties and returns", icon: ShieldCheck },
  { href: "/my/designs", alsoAt: "/publish", label: "My designs", icon: PencilRuler, roles: ["designer"] },
  // An inspector needs the workshop too, and has no role.
  { href: "/workshop", label: "Workshop", icon: Wrench },
  { href: "/labels", label: "Codes and markets", icon: Tag },
  { href: "/registrar", label: "Applications", icon: UserCheck, roles: ["registrar"] },
  { href: "/invoices", label: "Invoices", icon: ReceiptText },
  { href: "/balances", label: "Balances", icon: Wallet },
  { href: "/earnings", label: "Earnings", icon: TrendingUp },
  { href: "/files", label: "Files", icon: Files },
];
const NETWORK: readonly Item[] = [
  { href: "/p/", label: "Check a product", icon: ScanLine },
  { href: "/recalls", label: "Recalls", icon: TriangleAlert },
  { href: "/governance", label: "Governance", icon: Landmark },
  { href: "/explorer", label: "Explorer", icon: Blocks },
];

function Group({ title, items }: { readonly title: string; readonly items: readonly Item[] }) {
  const { path } = useLocation();
  const isAt = (prefix: string | undefined) => path === prefix || path.startsWith(`${prefix}/`);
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
  const workspace = WORKSPACE.filter(({ roles }) => roles?.some((it) => me?.roles.includes(it)) ?? true);
  return (
    <nav id="navigation" class={isOpen ? "sidebar is-open" : "sidebar"} aria-label="Main">
      <Group title="Marketplace" items={MARKETPLACE} />
      {me && <Group title="Workspace" items={workspace} />}
      <Group title="Network" items={NETWORK} />
    </nav>
  );
}
