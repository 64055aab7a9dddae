import type { ListedEntity, Role, StaffRole } from "@touchmark/state";
import type { LucideIcon } from "lucide-preact";

/** Staff who have only these roles get the menus of their departments. Other staff get the company's menu. */
export const DEPARTMENTS = [
  "buyer",
  "production",
  "finance",
  "warehouse",
  "quality",
  "administrator",
] as const satisfies readonly StaffRole[];

/** The first group has no heading. */
export const MENU_GROUPS = ["Main", "Certification", "Work", "Service", "Finance", "Network"] as const;

/** A role or another property of the viewer. "business" is any role. A "factory" makes or supplies goods, and is no designer. */
export type Trait =
  | Role
  | `department ${string}`
  | `party ${string}`
  | `uses ${string}`
  | "department"
  | "home"
  | "visitor"
  | "participant"
  | "verified"
  | "staff"
  | "business"
  | "factory"
  | "operator"
  | "channels";

/** A page that the navigation, the footer and the search dialog link to. */
export interface Destination {
  readonly href: string;
  readonly label: string;
  readonly icon: LucideIcon;
  /** The lowest position in a group comes first. The pages of "Account" are tabs. */
  readonly menu: readonly [group: (typeof MENU_GROUPS)[number] | "Account", position: number];
  /** Other paths under which this is the current page. */
  readonly alsoAt?: readonly string[];
  /** The navigation shows it to anyone with one of these traits. Others find it in the footer. */
  readonly shownTo: readonly Trait[];
  readonly departments?: "all" | readonly (typeof DEPARTMENTS)[number][];
  /** A factory's navigation has it under "More pages" until a record of one of these entities mentions the factory. */
  readonly usedWith?: readonly ListedEntity<unknown, unknown>[];
  /** Only the records of `usedWith` count in which the factory has this role of the search index. */
  readonly usedAs?: string;
  /** A visitor can open it. */
  readonly isPublic?: boolean;
  /** The footer shows it directly, instead of under "More". */
  readonly isProminent?: boolean;
}
