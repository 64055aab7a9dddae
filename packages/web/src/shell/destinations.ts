/** The pages that the navigation and the footer link to, and who needs each one. */
import {
  contracts,
  employers,
  invoices,
  type ListedEntity,
  lots,
  machines,
  purchaseOrders,
  type Role,
  rfqs,
  shipments,
  warrantyClaims,
} from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import {
  Blocks,
  Boxes,
  Calculator,
  CircleUser,
  ClipboardList,
  Cog,
  EyeOff,
  Factory,
  Files,
  Gauge,
  Gift,
  KeyRound,
  Landmark,
  ListChecks,
  Lock,
  type LucideIcon,
  MessageSquare,
  MessageSquareQuote,
  Package,
  PencilRuler,
  ReceiptText,
  ScanLine,
  Settings,
  ShieldCheck,
  ShoppingCart,
  Store,
  Tag,
  TrendingUp,
  TriangleAlert,
  Truck,
  UploadCloud,
  UserCheck,
  Users,
  Wallet,
  Wrench,
} from "lucide-preact";
import type { Me } from "../account/account.ts";
import { isInChannel, savedChannels } from "../network/chains.ts";
import { cached } from "../records/cache.ts";

/** An inspector has no role, but owns an instrument, which is a machine. */
const HELD_RECORDS = [
  ["contracts", contracts],
  ["invoices", invoices],
  ["lots", lots],
  ["machines", machines],
  ["purchaseOrders", purchaseOrders],
  ["rfqs", rfqs],
  ["shipments", shipments],
  ["warrantyClaims", warrantyClaims],
] as const;

/** A role, a kind of record that mentions the participant, or another trait. "business" is any role. */
export type Trait =
  | Role
  | (typeof HELD_RECORDS)[number][0]
  | "visitor"
  | "participant"
  | "verified"
  | "staff"
  | "business"
  | "operator"
  | "channels";

export interface Destination {
  readonly href: string;
  readonly label: string;
  readonly icon: LucideIcon;
  /** Other paths under which this is the current page. */
  readonly alsoAt?: readonly string[];
  /** The navigation shows it to anyone with one of these traits. Others find it in the footer. */
  readonly shownTo: readonly Trait[];
  /** A visitor can open it. */
  readonly isPublic?: boolean;
}

/** The pages under Account. */
export const ACCOUNT_PAGES: readonly Destination[] = [
  { href: "/account", label: "Security", icon: Settings, shownTo: ["participant"] },
  { href: "/balances", label: "Money", icon: Wallet, shownTo: ["participant"] },
  { href: "/messages", label: "Messages", icon: MessageSquare, shownTo: ["participant"] },
  { href: "/account/staff", label: "Staff", icon: Users, shownTo: ["verified", "staff"] },
  { href: "/privacy", label: "Privacy", icon: EyeOff, shownTo: ["participant"] },
];

/** The first group has no heading. */
export const GROUPS: Readonly<Record<string, readonly Destination[]>> = {
  "": [
    {
      href: "/",
      alsoAt: ["/designs", "/checkout"],
      label: "Shop",
      icon: Store,
      shownTo: ["visitor", "participant"],
      isPublic: true,
    },
    { href: "/upload", label: "Upload for a price", icon: UploadCloud, shownTo: ["visitor"], isPublic: true },
    { href: "/p/", label: "Check a product", icon: ScanLine, shownTo: ["visitor"], isPublic: true },
    { href: "/orders", label: "Orders", icon: ClipboardList, shownTo: ["participant"] },
    { href: "/units", label: "Products", icon: Package, shownTo: ["participant"] },
    {
      href: "/account",
      alsoAt: ACCOUNT_PAGES.map((it) => it.href),
      label: "Account",
      icon: CircleUser,
      shownTo: ["participant"],
    },
  ],
  Work: [
    {
      href: "/my/designs",
      alsoAt: ["/publish"],
      label: "My designs",
      icon: PencilRuler,
      shownTo: ["designer"],
    },
    { href: "/parts", label: "Parts", icon: Cog, shownTo: ["maker", "supplier"] },
    { href: "/workshop/rate-card", label: "Rate card", icon: Calculator, shownTo: ["maker"] },
    {
      href: "/workshop",
      label: "Workshop",
      icon: Wrench,
      shownTo: ["maker", "supplier", "sealIssuer", "machines", "lots"],
    },
    {
      href: "/rfqs",
      label: "Requests for quotes",
      icon: MessageSquareQuote,
      shownTo: ["maker", "rfqs"],
      isPublic: true,
    },
    {
      href: "/purchase-orders",
      label: "Purchase orders",
      icon: ShoppingCart,
      shownTo: ["maker", "supplier", "purchaseOrders"],
    },
    {
      href: "/shipments",
      alsoAt: ["/receive"],
      label: "Shipments",
      icon: Truck,
      shownTo: ["maker", "supplier", "shipments"],
    },
    { href: "/assemblies", label: "Assemblies", icon: Boxes, shownTo: ["maker"] },
    { href: "/labels", label: "Codes and markets", icon: Tag, shownTo: ["maker"] },
    { href: "/registrar", label: "Applications", icon: UserCheck, shownTo: ["registrar"] },
    { href: "/files", label: "Files", icon: Files, shownTo: ["business"] },
    { href: "/tasks", label: "All tasks", icon: ListChecks, shownTo: ["business", "operator"] },
    {
      href: "/makers",
      alsoAt: ["/participants"],
      label: "Makers",
      icon: Factory,
      shownTo: [],
      isPublic: true,
    },
  ],
  Service: [
    { href: "/maintenance", label: "Maintenance", icon: Gauge, shownTo: ["maker", "certifier", "contracts"] },
    { href: "/contracts", label: "Contracts", icon: KeyRound, shownTo: ["contracts"] },
    { href: "/warranties", label: "Warranties", icon: ShieldCheck, shownTo: ["maker", "warrantyClaims"] },
    {
      href: "/recalls",
      label: "Recalls",
      icon: TriangleAlert,
      shownTo: ["designer", "maker", "certifier"],
      isPublic: true,
    },
  ],
  Finance: [
    { href: "/earnings", label: "Earnings", icon: TrendingUp, shownTo: ["designer"] },
    { href: "/invoices", label: "Invoices", icon: ReceiptText, shownTo: ["maker", "financier", "invoices"] },
    { href: "/rewards", label: "Rewards", icon: Gift, shownTo: [], isPublic: true },
  ],
  Network: [
    { href: "/channels", label: "Channels", icon: Lock, shownTo: ["channels", "operator"] },
    { href: "/governance", label: "Governance", icon: Landmark, shownTo: ["operator"], isPublic: true },
    { href: "/explorer", label: "Explorer", icon: Blocks, shownTo: ["operator"], isPublic: true },
  ],
};

export function isShownTo(traits: readonly Trait[], { shownTo }: Destination): boolean {
  return shownTo.some((it) => traits.includes(it));
}

/** The destination with the longest path that contains `path`. */
export function currentOf(destinations: readonly Destination[], path: string): Destination | undefined {
  return destinations
    .filter(({ href, alsoAt = [] }) => [href, ...alsoAt].some((it) => `${path}/`.startsWith(`${it}/`)))
    .sort((a, b) => b.href.length - a.href.length)[0];
}

/** The traits that are known without a request. */
export function traitsOf(me: Me | undefined): readonly Trait[] {
  if (me === undefined) return ["visitor"];
  const traits: Trait[] = ["participant", ...me.roles];
  if (me.isVerified) traits.push("verified");
  if (me.roles.length > 0) traits.push("business");
  if (isInChannel() || savedChannels().length > 0) traits.push("channels");
  return traits;
}

/** The lists have no proofs. A node that omits a record only moves a link to the footer. */
export async function readTraits(client: TaskClient, me: Me | undefined): Promise<readonly Trait[]> {
  if (me === undefined) return [];
  const holds = async (entity: ListedEntity<unknown, unknown>) =>
    (await client.api.list(entity, { of: me.idText, limit: 1 })).items.length > 0;
  const isOperator = async () => (await import("@touchmark/tasks/overview")).isVoter(client);
  const checks: readonly (readonly [Trait, Promise<boolean> | boolean])[] = [
    ...HELD_RECORDS.map(([trait, entity]) => [trait, holds(entity)] as const),
    ["staff", !me.isVerified && client.get(employers, me.id).then((it) => it !== undefined)],
    ["operator", me.isVerified && cached(client, "is operator", isOperator)],
  ];
  const results = await Promise.allSettled(
    checks.map(async ([trait, check]) => ((await check) ? [trait] : [])),
  );
  return results.flatMap((it) => (it.status === "fulfilled" ? it.value : []));
}
