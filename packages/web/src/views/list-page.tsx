/** The page `/lists/ROUTE`, where the route is an entity's path in the API. */
import { shortId, unitsOf } from "@touchmark/client/text";
import { type Id, type IdKind, idToText, isObject, toJson } from "@touchmark/core";
import { DOMAINS } from "@touchmark/importer/internal/catalog";
import { catalog, type ListedEntity } from "@touchmark/state";
import { kindOf } from "@touchmark/tasks/internal";
import { findStateRule } from "@touchmark/tasks/internal/domains";
import type { StateRule } from "@touchmark/tasks/internal/reads";
import { ListX } from "lucide-preact";
import type { ComponentType } from "preact";
import { useRoute } from "preact-iso";
import { findDeclared, isEnabled, registeredDomains } from "../declarations/registry.ts";
import { ANY, EVERYONE, type ListRow } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { RowLink } from "../lists/row-link.tsx";
import { useLoad } from "../network/use-load.ts";
import { Value } from "../records/field-list.tsx";
import { StateBadge } from "../ui/badge.tsx";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { capitalize, humanize } from "../ui/text.ts";
import { DisabledPage } from "./disabled-page.tsx";

type AnyColumn = Column<ListRow<IdKind, unknown>>;

function stateColumn(rule: StateRule): AnyColumn {
  return { header: "Status", cell: (it) => <StateBadge state={rule.of(it.record)} /> };
}

/** A kind without a declaration has the columns of its `list` command. */
function defaultPage(entity: ListedEntity<Id<IdKind>>, rule: StateRule | undefined): ComponentType {
  const kind = kindOf(entity);
  const { shape } = entity.value;
  const fields = shape.kind === "tuple" ? shape.fields : {};

  const detailColumn = (name: string, fieldShape: (typeof fields)[string]): AnyColumn => ({
    header: humanize(name),
    wideOnly: true,
    cell({ record }) {
      const json = toJson(entity.value, record);
      if (!isObject(json) || json[name] === undefined) return false;
      return <Value shape={fieldShape} json={json[name]} context={unitsOf(fields, json, {})} />;
    },
  });
  const details = Object.entries(fields)
    .filter(([name]) => name !== "status" && entity.columns.includes(name))
    .map(([name, fieldShape]) => detailColumn(name, fieldShape));

  const plural = entity.path.replaceAll("-", " ");
  return listPage({
    entity,
    title: capitalize(plural),
    badges: rule?.badges ?? {},
    roles: { [EVERYONE]: "All", [ANY]: "Yours" },
    columns: [
      {
        header: capitalize(entity.noun),
        cell: (it) => (
          <RowLink id={idToText(kind, it.id)}>{it.name ?? it.title ?? shortId(kind, it.id)}</RowLink>
        ),
      },
      ...(rule ? [stateColumn(rule)] : []),
      ...details,
    ],
    empty: { icon: ListX, title: `No ${plural} yet` },
  });
}

async function loadPage(route: string): Promise<ComponentType | undefined> {
  const entity = catalog.entities.find(
    (it): it is ListedEntity<Id<IdKind>> =>
      it.path === route && it.columns !== undefined && it.idKind !== undefined,
  );
  return (
    (await findDeclared((it) => it.lists, route)?.()) ??
    (entity && defaultPage(entity, await findStateRule(entity)))
  );
}

export function AnyListPage() {
  const { route = "" } = useRoute().params;
  const load = useLoad(() => loadPage(route), [route]);
  const owner =
    registeredDomains().find((it) => Object.hasOwn(it.lists ?? {}, route)) ??
    Object.values(DOMAINS).find((it) => it.entities?.includes(route));
  if (owner && !isEnabled(owner.name)) return <DisabledPage domain={owner.name} />;
  return (
    <Loaded load={load}>
      {(List) =>
        List ? <List /> : <Page title="List not found" description="Check that you copied the whole link." />
      }
    </Loaded>
  );
}
