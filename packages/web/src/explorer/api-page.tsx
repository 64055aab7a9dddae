import { getOpenApi } from "@touchmark/api";
import { Download, SearchX } from "lucide-preact";
import { useState } from "preact/hooks";
import { useRead } from "../account/reads.tsx";
import { Badge } from "../ui/badge.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { CodeText } from "../ui/code-text.tsx";
import { Details } from "../ui/details.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { download } from "../ui/download.ts";
import { TextField } from "../ui/forms/fields.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { RequestForm } from "./api-request-form.tsx";
import { SchemaTree } from "./api-schema.tsx";
import { ExplorerPage } from "./explorer-page.tsx";
import {
  type ApiBody,
  type ApiReference,
  type ApiRoute,
  type JsonSchema,
  parseApiReference,
} from "./openapi.ts";
import "./api-page.css";

/** The title of each group, and the first path segments of its routes. */
const GROUPS: readonly (readonly [string, readonly string[]])[] = [
  ["Blocks and transactions", ["transactions", "blocks", "events"]],
  ["Node and validators", ["status", "activity", "validators", "peers", "clocks", "auth"]],
  ["Proofs", ["proofs"]],
  ["Search", ["search", "names", "inbox"]],
  ["Participants, money and governance", ["participants", "balances", "currencies", "proposals"]],
  ["Designs and files", ["designs", "versions", "kits", "licences", "files", "requests"]],
  ["Trade", ["offers", "orders", "rfqs", "bids"]],
  ["Production", ["machines", "lots", "jobs", "units", "seals"]],
  ["Certification", ["standards", "accreditations", "programmes", "audits", "certificates"]],
];
const OTHER_GROUP = "Other";

function groupOf({ path }: ApiRoute): string {
  const segment = path.split("/")[2] ?? "";
  return GROUPS.find(([, segments]) => segments.includes(segment))?.[0] ?? OTHER_GROUP;
}

function Body({
  title,
  body,
  schemas,
}: {
  readonly title: string;
  readonly body: ApiBody;
  readonly schemas: JsonSchema;
}) {
  return (
    <div class="stack-tight">
      <h3>{title}</h3>
      <p class="muted small">
        <CodeText text={body.description} /> <code>{body.types.join(", ")}</code>
      </p>
      {body.schema && <SchemaTree schema={body.schema} schemas={schemas} />}
    </div>
  );
}

function RouteDetails({ route, schemas }: { readonly route: ApiRoute; readonly schemas: JsonSchema }) {
  const isSuccess = ({ status }: { readonly status: string }) => status.startsWith("2");
  const errors = route.responses.filter((it) => !isSuccess(it));
  return (
    <div class="stack api-route-details">
      <p class="small">
        <CodeText text={route.description} />
      </p>
      {route.method === "GET" ? (
        <RequestForm route={route} />
      ) : (
        route.parameters.length > 0 && (
          <div class="stack-tight">
            <h3>Parameters</h3>
            <Details items={route.parameters.map((it) => [it.name, <CodeText text={it.description} />])} />
          </div>
        )
      )}
      {route.body && <Body title="Request body" body={route.body} schemas={schemas} />}
      {route.responses.filter(isSuccess).map((it) => (
        <Body title={`Response ${it.status}`} body={it} schemas={schemas} />
      ))}
      <Disclosure class="small" summary="Errors">
        <Details
          items={errors.map((it) => [
            it.status,
            it.description.split(/; (?=[A-Z_]+:)/).map((line) => <p>{line}</p>),
          ])}
        />
      </Disclosure>
    </div>
  );
}

function RouteEntry({ route, schemas }: { readonly route: ApiRoute; readonly schemas: JsonSchema }) {
  const summary = (
    <>
      <Badge tone={route.method === "GET" ? "info" : "success"}>{route.method}</Badge>{" "}
      <code>{route.path}</code>{" "}
      <span class="api-route-summary muted">
        {route.description.split(/(?<=\.) /)[0]?.replaceAll("`", "")}
      </span>
    </>
  );
  return (
    <Disclosure class="api-route" summary={summary}>
      <RouteDetails route={route} schemas={schemas} />
    </Disclosure>
  );
}

function Reference({ description, routes, schemas, json }: ApiReference & { readonly json: unknown }) {
  const [filter, setFilter] = useState("");

  const words = filter.toLowerCase().split(" ");
  const matches = routes.filter((route) => {
    const text = `${route.method} ${route.path} ${route.description}`.toLowerCase();
    return words.every((word) => text.includes(word));
  });
  const byGroup = Map.groupBy(matches, groupOf);
  const titles = [...GROUPS.map(([title]) => title), OTHER_GROUP].filter((it) => byGroup.has(it));

  return (
    <>
      <Card
        title="Conventions"
        actions={
          <Button small icon={Download} onClick={() => download("openapi.json", JSON.stringify(json))}>
            OpenAPI document
          </Button>
        }
      >
        <p class="muted small">{description}</p>
        <TextField type="search" label="Filter routes" example="orders" value={filter} onChange={setFilter} />
      </Card>
      {titles.map((title) => (
        <Card key={title} title={title}>
          <div>
            {byGroup.get(title)?.map((route) => (
              <RouteEntry key={`${route.method} ${route.path}`} route={route} schemas={schemas} />
            ))}
          </div>
        </Card>
      ))}
      {matches.length === 0 && <Empty icon={SearchX} title="No route matches the filter" />}
    </>
  );
}

export function ApiPage() {
  const load = useRead(async ({ api }) => {
    const json = await api.unvalidated({ path: getOpenApi.path });
    return { ...parseApiReference(json), json };
  });
  return (
    <ExplorerPage title="API reference" description="Every HTTP route of this node.">
      <Loaded load={load}>{(it) => <Reference {...it} />}</Loaded>
    </ExplorerPage>
  );
}
