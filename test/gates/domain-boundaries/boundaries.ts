import { loadTasks, DOMAINS as TASK_DOMAINS } from "@touchmark/importer/internal/catalog";
import { OPTIONAL_DOMAINS, registry } from "@touchmark/state";
import type { Boundary } from "./crossings.ts";

type Domain = (typeof OPTIONAL_DOMAINS)[number];

function ledgerNamesOf({ modules, manifests }: Domain): readonly string[] {
  const handlers = modules.flatMap((it) => [...Object.values(it.operations), ...it.timers]);
  const names = handlers.map((it) => it.name);
  const others = [...registry.operations, ...registry.timers].filter((it) => !names.includes(it.name));
  // An event that another domain also emits belongs to neither.
  const sharedEvents = others.flatMap((it) => it.events).map((it) => it.name);
  const events = handlers.flatMap((it) => it.events).filter((it) => !sharedEvents.includes(it.name));
  const keyspaces = manifests.flatMap((it) => it.keyspaces);
  const lists = keyspaces.flatMap((it) => ("path" in it ? String(it.path) : []));
  return [...names, ...[...events, ...keyspaces].map((it) => it.name), ...lists];
}

async function boundaryOf(domain: Domain): Promise<Boundary> {
  const declaration = Object.values(TASK_DOMAINS).find((it) => it.name === domain.name);
  const tasks = declaration === undefined ? [] : await loadTasks(declaration);
  return {
    domain: domain.name,
    dependents: OPTIONAL_DOMAINS.filter((it) => it.dependsOn.includes(domain.name)).map((it) => it.name),
    names: new Set([...ledgerNamesOf(domain), ...tasks.map((it) => it.name)]),
  };
}

/** The boundary of every domain that sets `isOptional`. */
export function loadBoundaries(): Promise<readonly Boundary[]> {
  return Promise.all(OPTIONAL_DOMAINS.map(boundaryOf));
}
