import { ConfigSection } from "@touchmark/client";
import {
  Database,
  EventLog,
  INTEGRATIONS,
  openSharedDatabase,
  planServer,
  type Route,
  type ServerContext,
} from "@touchmark/integrations";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../packages/node/test/execution/threads.ts";
import { INTEGRATION_FLOODS } from "../support/flood-integration-requests.ts";

/** Starts the features of a company's server without a node, a listener or background tasks. */
async function companyRoutes(): Promise<readonly Route[]> {
  const dataDirectory = temporaryDirectory(onTestFinished);
  const config = ConfigSection.parse("integrations.yaml", "port: 7800", "");
  const { settings, features } = planServer(INTEGRATIONS, config, {
    nodeUrl: "http://127.0.0.1:1",
    dataDirectory,
  });
  const [db, shared] = [new Database(dataDirectory), await openSharedDatabase(settings)];
  onTestFinished(() => shared.close().then(() => db.close()));
  const routes: Route[] = [];
  const context = {
    ...{ settings, db, shared, events: new EventLog(db), organisation: new Uint8Array(20) },
    client: { options: {}, publicKey: () => Promise.resolve(new Uint8Array(32)) },
    route: (route: Route) => routes.push(route),
    log: { info: () => undefined },
    background: () => undefined,
    onStop: () => undefined,
  };
  for (const start of features) await start(context as unknown as ServerContext);
  return routes;
}

// The floods of the registrar and the issuer are built from the tables that declare their routes.
test("the flood benchmark has one request for every route of a company's integration server", async () => {
  // An OPTIONS route only returns fixed headers.
  const routes = (await companyRoutes()).filter((it) => it.method !== "OPTIONS");
  const names = routes.map(({ method, path }) => `${method} ${path.replaceAll(/:(\w+)/g, "{$1}")}`);
  const floods = INTEGRATION_FLOODS.filter((it) => it.server === "company").map((it) => it.name);
  expect(floods.sort()).toEqual([...names, "GET /health"].sort());
});
