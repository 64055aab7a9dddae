/** The pages that the navigation and the footer link to, and who needs each one. */
import { employers, type ListedEntity, type StaffRole } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { Blocks, CircleUser, House, ListChecks } from "lucide-preact";
import type { Me } from "../account/account.ts";
import { DEPARTMENTS, type Destination, MENU_GROUPS, type Trait } from "../declarations/destination.ts";
import { allDeclared } from "../declarations/registry.ts";
import { isInChannel, savedChannels } from "../network/chains.ts";
import { cached } from "../records/cache.ts";

/** The pages that span domains. */
const SHARED: readonly Destination[] = [
  {
    href: "/home",
    alsoAt: ["/inbox"],
    label: "Home",
    icon: House,
    menu: ["Main", 10],
    shownTo: ["home", "staff"],
    departments: "all",
  },
  {
    href: "/tasks",
    label: "Tasks",
    icon: ListChecks,
    menu: ["Main", 15],
    shownTo: ["business", "operator"],
    departments: "all",
  },
  {
    href: "/explorer",
    label: "Explorer",
    icon: Blocks,
    menu: ["Network", 30],
    shownTo: ["operator"],
    isPublic: true,
    isProminent: true,
  },
];

function inGroup(
  destinations: readonly Destination[],
  group: Destination["menu"][0],
): readonly Destination[] {
  return destinations.filter((it) => it.menu[0] === group).sort((a, b) => a.menu[1] - b.menu[1]);
}

export function accountPages(): readonly Destination[] {
  const declared = allDeclared((it) => it.destinations);
  return inGroup(declared, "Account");
}

/** In the order of the navigation. One entry stands for all pages under Account. */
export function menuPages(): readonly Destination[] {
  const account: Destination = {
    href: "/account",
    alsoAt: accountPages().map((it) => it.href),
    label: "Account",
    icon: CircleUser,
    menu: ["Main", 70],
    shownTo: ["participant"],
    departments: "all",
  };
  const all = [...SHARED, account, ...allDeclared((it) => it.destinations)];
  return MENU_GROUPS.flatMap((group) => inGroup(all, group));
}

export function isShownTo(traits: readonly Trait[], destination: Destination): boolean {
  const { href, menu, shownTo, departments = [] } = destination;
  if (traits.includes("department") && menu[0] !== "Account") {
    return departments === "all" || departments.some((it) => traits.includes(`department ${it}`));
  }
  return traits.includes(`party ${href}`) || shownTo.some((it) => traits.includes(it));
}

/** Whether the viewer is a factory that has no record for this page yet. */
export function isUnusedBy(traits: readonly Trait[], { href, usedWith }: Destination): boolean {
  return usedWith !== undefined && traits.includes("factory") && !traits.includes(`uses ${href}`);
}

/** The destination with the longest path that contains `path`. */
export function currentOf(destinations: readonly Destination[], path: string): Destination | undefined {
  return destinations
    .filter(({ href, alsoAt = [] }) => [href, ...alsoAt].some((it) => `${path}/`.startsWith(`${it}/`)))
    .sort((a, b) => b.href.length - a.href.length)[0];
}

function isFactory({ roles }: Me): boolean {
  return !roles.includes("designer") && roles.some((it) => it === "maker" || it === "supplier");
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
  if (isFactory(me)) traits.push("factory");
  if (me.roles.length > 0 || staffRoles !== undefined) traits.push("home");
  if (staffRoles?.every((role) => DEPARTMENTS.some((it) => it === role))) {
    traits.push("department", ...staffRoles.map((it) => `department ${it}` as const));
  }
  if (isInChannel() || savedChannels().length > 0) traits.push("channels");
  return traits;
}

/** The lists have no proofs. A node that omits a record only moves a link. */
export async function readTraits(client: TaskClient, me: Me | undefined): Promise<readonly Trait[]> {
  if (me === undefined) return [];

  const answers = new Map<string, Promise<boolean>>();
  const findOne = (entity: ListedEntity<unknown, unknown>, role: string | undefined) =>
    role === undefined
      ? client.api.list(entity, { of: me.idText, limit: 1 })
      : client.api.search(entity, { party: me.id, roles: [role], limit: 1 });
  const holds = (entity: ListedEntity<unknown, unknown>, role?: string) => {
    const key = `${entity.name} ${role}`;
    const answer = answers.get(key) ?? findOne(entity, role).then((it) => it.items.length > 0);
    answers.set(key, answer);
    return answer;
  };

  const isOperator = async () => (await import("@touchmark/tasks/internal/overview")).isVoter(client);
  const partyChecks = allDeclared((it) => it.partyPages).map(
    ({ entity, pages }) => [pages.map((it) => `party ${it}` as const), holds(entity)] as const,
  );
  const usageChecks = (isFactory(me) ? menuPages() : []).flatMap(({ href, usedWith = [], usedAs }) =>
    usedWith.map((entity) => [[`uses ${href}` as const], holds(entity, usedAs)] as const),
  );
  const checks: readonly (readonly [readonly Trait[], Promise<boolean> | boolean])[] = [
    ...partyChecks,
    ...usageChecks,
    [["staff"], !me.isVerified && client.get(employers, me.id).then((it) => it !== undefined)],
    [["operator"], me.isVerified && cached(client, "is operator", isOperator)],
  ];

  const results = await Promise.allSettled(
    checks.map(async ([traits, check]) => ((await check) ? traits : [])),
  );
  return results.flatMap((it) => (it.status === "fulfilled" ? it.value : []));
}
