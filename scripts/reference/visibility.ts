/** Generates docs/reference/visibility.md from the declarations of the routes, keyspaces and events. */

import type { RouteVisibility } from "@touchmark/api";
import { ROUTES } from "@touchmark/services";
import { KEYSPACE_DEFINITIONS, registry, type Visibility } from "@touchmark/state";

const OPENING = `# Who can read what

This page lists who can read each route, record and event on a node with \`api.access = members\`. An operator's API key reads everything. On a channel's node, "anyone" means any key that can sign in.`;

const READERS: Readonly<Record<RouteVisibility, string>> = {
  public: "Anyone",
  filtered: "Anyone, without the records and events that the caller may not read",
  members: "Any signed-in participant",
  parties: "A signed-in participant, for the records that it may read",
  operator: "The operator only",
};

interface Subject {
  readonly name: string;
  readonly visibility: RouteVisibility | Visibility<never>;
}

/** One row per group of readers, with the general groups first. */
function table(heading: string, subjects: readonly Subject[]): string {
  const groups = Map.groupBy(subjects, ({ visibility: it }) =>
    typeof it === "string" ? READERS[it] : it.who,
  );
  const rows = [...new Set([...Object.values(READERS), ...groups.keys()])].flatMap((who) => {
    const names = groups.get(who)?.map((it) => `\`${it.name}\``);
    return names === undefined
      ? []
      : [`| ${who.charAt(0).toUpperCase()}${who.slice(1)} | ${names.join(", ")} |`];
  });
  return [`| Readers | ${heading} |`, "|---|---|", ...rows].join("\n");
}

export function visibilityReference(): string {
  const routes = ROUTES.map(({ method, path, visibility }) => ({ name: `${method} ${path}`, visibility }));
  const sections = [
    OPENING,
    "## Routes",
    table("Routes", routes),
    "## Records",
    "The proof of a state entry has the same readers as the entry.",
    table("Keyspaces", KEYSPACE_DEFINITIONS),
    "## Events",
    "A name such as `payer` means the participant in that field of the event.",
    table("Events", registry.events),
  ];
  return `${sections.join("\n\n")}\n`;
}
