/** Generates docs/reference/visibility.md from the declarations of the routes, keyspaces and events. */

import { posix } from "node:path";
import type { RouteVisibility } from "@touchmark/api";
import { must } from "@touchmark/core";
import { loadRoutes } from "@touchmark/services";
import {
  AUDIT_AREAS,
  type Audience,
  auditRights,
  manufacturingLedger,
  registry,
  type Visibility,
} from "@touchmark/state";
import { RELATIVE_LINK, readPage } from "../site/pages.ts";

const ROUTES = await loadRoutes();
const OPENING = `# Who can read what

This page says what each kind of reader can learn from a node with \`api.access = members\`. On a channel's node, "anyone" means any key that can sign in.`;

const READERS: Readonly<Record<RouteVisibility | Audience, string>> = {
  public: "Anyone",
  filtered: "Anyone, without the records and events that the caller may not read",
  label: "Anyone who knows the key",
  members: "Verified businesses and their staff",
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

function namesOf(subjects: readonly Pick<Subject, "name">[]): string {
  return subjects.map((it) => `\`${it.name}\``).join(", ");
}

/** The records and events that an audience reads without being a party, grouped by their condition. */
function sharedWith(audience: Audience): string {
  const conditionOf = ({ visibility: it }: Subject) => {
    if (typeof it === "string") return it === audience ? "" : undefined;
    return it.shared?.when[audience];
  };
  const rows = (kind: string, subjects: readonly Subject[]) =>
    [...Map.groupBy(subjects, conditionOf)].flatMap(([when, group]) =>
      when === undefined ? [] : [`| ${kind}${when && `, ${when}`} | ${namesOf(group)} |`],
    );
  return [
    "| Reads | Names |",
    "|---|---|",
    ...rows("Records", manufacturingLedger.keyspaces),
    ...rows("Events", registry.events),
  ].join("\n");
}

function auditAreas(): string {
  const rows = AUDIT_AREAS.map((area) => {
    const { reads, events } = auditRights([area], undefined);
    const lists = [reads, events.map((it) => `${it}.*`)].map((it) => namesOf(it.map((name) => ({ name }))));
    return `| ${[area, ...lists].join(" | ")} |`;
  });
  return ["| Area | Records | Events |", "|---|---|---|", ...rows].join("\n");
}

/** No declaration states what a reader can infer, so this section comes from the specification. */
function exceptions(): string {
  const directory = "spec/manufacturing";
  const section = readPage(`docs/${directory}/visibility.md`)
    .split(/^## /m)
    .find((it) => it.startsWith("What stays visible"));
  return must(section, "the exceptions")
    .trim()
    .replaceAll(RELATIVE_LINK, (link, path) => (path === "" ? link : posix.join("..", directory, link)));
}

function hasParties({ visibility }: Subject): boolean {
  return typeof visibility !== "string" || visibility === "operator";
}

export function visibilityReference(): string {
  const routes = ROUTES.map(({ method, path, visibility }) => ({ name: `${method} ${path}`, visibility }));
  const sections = [
    OPENING,
    "## A visitor",
    "Without an account, anyone reads the shop, the participants, reviews, recall notices and the network's settings.",
    sharedWith("public"),
    "## A customer",
    "An admitted customer or an unverified account reads what a visitor reads, and the records of which it is a [party](#the-parties).",
    "## A rival",
    "A verified business and its staff also read what other businesses offer, and their track records. They read no orders, jobs, lots, units or measurements of others.",
    sharedWith("members"),
    "## A label holder",
    "A label holds an unguessable id, which leads to the records of that item's passport. No list, search or feed shows these records to others.",
    sharedWith("label"),
    "## An auditor",
    "Until a company's grant ends, its auditor reads what the company can read in the granted areas.",
    auditAreas(),
    "## A validator",
    "Anyone who runs a validator or a follower, or has its API key, reads the whole ledger, **including quantities and trading partners**. A company can [encrypt](../guide/files.md) its files and measurements. To keep quantities and partners from the validators, use a [private channel](../guide/channels.md).",
    `## ${exceptions()}`,
    "## The parties",
    "The proof of a state entry has the same readers as the entry.",
    table("Records", manufacturingLedger.keyspaces.filter(hasParties)),
    "A name such as `payer` means the participant in that field of the event.",
    table("Events", registry.events.filter(hasParties)),
    "## Routes",
    table("Routes", routes),
  ];
  return `${sections.join("\n\n")}\n`;
}
