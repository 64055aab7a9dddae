/** The pages that the navigation and the footer link to, and who needs each one. */
import { accreditations, employers, invoices, type ListedEntity, lots, machines, purchaseOrders, type Role, rfqs, type StaffRole, shipments, warrantyClaims } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import {
  Award,
  BadgeCheck,
  Blocks,
  Boxes,
  Calculator,
  CircleUser,
  ClipboardCheck,
  ClipboardList,
  Cog,
  EyeOff,
  Factory,
  Files,
  Gauge,
  Gift,
  House,
  KeyRound,
  Landmark,
  Layers,
  ListChecks,
  Lock,
  type LucideIcon,
  MessageSquare,
  MessageSquareQuote,
  Package,
  PencilRuler,
  ReceiptText,
  ScanLine,
  ScrollText,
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
import { contracts } from "@touchmark/state/contracts";

/** An inspector has no role, but owns an instrument, which is a machine. */
const HELD_RECORDS = [
  ["accreditations", accreditations],
  ["contracts", contracts],
  ["invoices", invoices],
  ["lots", lots],
  ["machines", machines],
  ["purchaseOrders", purchaseOrders],
  ["rfqs", rfqs],
  ["shipments", shipments],
  ["warrantyClaims", warrantyClaims],
] as const;

/** The menus of staff who have only these roles. Other staff get the company's menu. */
const DEPARTMENT_PAGES: Readonly<Partial<Record<StaffRole | "auditor", readonly string[]>>> = {
  buyer: ["/", "/orders", "/units", "/parts", "/rfqs", "/purchase-orders", "/shipments"],
  production: ["/orders", "/parts", "/lists/lots", "/workshop", "/rfqs", "/purchase-orders", "/shipments"],
  finance: ["/orders", "/purchase-orders", "/contracts", "/earnings", "/invoices"],
  warehouse: ["/orders", "/lists/lots", "/purchase-orders", "/shipments"],
  quality: ["/units", "/parts", "/lists/lots", "/shipments", "/warranties", "/recalls"],
  administrator: [],
};
const STAFF_PAGES = ["/home", "/tasks"];

/** A role, a kind of record that mentions the participant, or another trait. "business" is any role. */
export type Trait =
  | Role
  | (typeof HELD_RECORDS)[number][0]
  | `page ${string}`
  | "department"
  | "home"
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
    { href: "/home", alsoAt: ["/inbox"], label: "Home", icon: House, shownTo: ["home", "staff"] },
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
  Certification: [
    { href: "/certify", label: "Certify a batch", icon: BadgeCheck, shownTo: ["certifier"] },
    {
      href: "/lists/certificates",
      label: "Certificates",
      icon: Award,
      shownTo: ["certifier", "accreditations"],
    },
    {
      href: "/lists/programmes",
      label: "Programmes",
      icon: Factory,
      shownTo: ["certifier", "auditor", "standards"],
    },
    { href: "/lists/audits", label: "Audits", icon: ClipboardCheck, shownTo: ["certifier", "auditor"] },
    { href: "/lists/standards", label: "Standards", icon: ScrollText, shownTo: ["standards"] },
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
    {
      href: "/lists/lots",
      alsoAt: ["/trace"],
      label: "Lots",
      icon: Layers,
      shownTo: ["maker", "supplier", "lots"],
    },
    { href: "/workshop/rate-card", label: "Rate card", icon: Calculator, shownTo: ["maker"] },
    {
      href: "/workshop",
      label: "Workshop",
      icon: Wrench,
      shownTo: ["maker", "sealIssuer", "machines"],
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
    { href: "/assemblies", label: "Assemblies", icon: Boxes, shownTo: [] },
    { href: "/labels", label: "Codes and markets", icon: Tag, shownTo: [] },
    { href: "/registrar", label: "Applications", icon: UserCheck, shownTo: ["registrar"] },
    { href: "/files", label: "Files", icon: Files, shownTo: ["designer"] },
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
    { href: "/maintenance", label: "Maintenance", icon: Gauge, shownTo: ["contracts"] },
    { href: "/contracts", label: "Contracts", icon: KeyRound, shownTo: ["contracts"] },
    { href: "/warranties", label: "Warranties", icon: ShieldCheck, shownTo: ["warrantyClaims"] },
    {
      href: "/recalls",
      label: "Recalls",
      icon: TriangleAlert,
      shownTo: ["designer", "maker", "supplier", "certifier"],
      isPublic: true,
    },
  ],
  Finance: [
    { href: "/earnings", label: "Earnings", icon: TrendingUp, shownTo: ["designer", "maker", "supplier"] },
    { href: "/invoices", label: "Invoices", icon: ReceiptText, shownTo: ["financier", "invoices"] },
    { href: "/rewards", label: "Rewards", icon: Gift, shownTo: [], isPublic: true },
  ],
  Network: [
    { href: "/channels", label: "Channels", icon: Lock, shownTo: ["channels", "operator"] },
    { href: "/governance", label: "Governance", icon: Landmark, shownTo: ["operator"], isPublic: true },
    { href: "/explorer", label: "Explorer", icon: Blocks, shownTo: ["operator"], isPublic: true },
  ],
};

export function isShownTo(traits: readonly Trait[], { href, shownTo }: Destination): boolean {
  if (traits.includes("department") && !ACCOUNT_PAGES.some((it) => it.href === href))
    return traits.includes(`page ${href}`);
  return shownTo.some((it) => traits.includes(it));
}

/** The destination with the longest path that contains `path`. */
export function currentOf(destinations: readonly Destination[], path: string): Destination | undefined {
  return destinations
    .filter(({ href, alsoAt = [] }) => [href, ...alsoAt].some((it) => `${path}/`.startsWith(`${it}/`)))
    .sort((a, b) => b.href.length - a.href.length)[0];
}

/** The traits that are known without a request. */
export function traitsOf(
  me: Me | undefined,
  staffRoles?: readonly (StaffRole | "auditor")[],
): readonly Trait[] {
  if (me === undefined) return ["visitor"];
  const traits: Trait[] = ["participant", ...me.roles];
  if (me.isVerified) traits.push("verified");
  if (me.roles.length > 0) traits.push("business");
  if (me.roles.length > 0 || staffRoles !== undefined) traits.push("home");
  if (staffRoles?.every((it) => it in DEPARTMENT_PAGES)) {
    const pages = [...STAFF_PAGES, ...staffRoles.flatMap((it) => DEPARTMENT_PAGES[it] ?? [])];
    traits.push("department", ...pages.map((it) => `page ${it}` as const));
  }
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
