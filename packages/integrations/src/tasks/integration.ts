/** Every task and record as a JSON endpoint. */

import { JSON_TYPE } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { must } from "@touchmark/core";
import { DOMAINS, findTask, loadTasks } from "@touchmark/importer/internal/catalog";
import { APPROVAL_PENDING } from "@touchmark/tasks";
import { listsOf, readsIn, readsOf } from "@touchmark/tasks/internal/reads";
import { loadSharedReads } from "@touchmark/tasks/internal/views";
import { Requests } from "../journal/requests.ts";
import { HttpError, problemOf } from "../server/http-error.ts";
import type { Call, Integration, Route, ServerContext } from "../server/integration.ts";
import { ConcurrencyLimit } from "../server/rate-limit.ts";
import { readOperation } from "./declared-reads.ts";
import { DisabledDomains } from "./disabled-domains.ts";
import { DOMAINS_WITH_READS } from "./domains.ts";
import { type FilePool, filePool, workerParsers } from "./file-parsers.ts";
import { importsInWorkers, isImport } from "./imports.ts";
import { LOCAL_REASONS } from "./local-tasks.ts";
import { openApiDocument } from "./openapi.ts";
import { BYTES, type Operation, PATH_PARAMETERS, readParameters } from "./operation.ts";
import { type PerformTask, perform } from "./perform.ts";
import { taskProblem } from "./problems.ts";
import { labelsOperation, readOperations } from "./reads.ts";
import { Uploads, uploadOperations } from "./uploads.ts";
import { requestOperation, taskOperation, taskRoute } from "./writes.ts";

const ANY_WRITE_SCOPE = ["tasks:write", ...Object.keys(DOMAINS).map((it) => `${it}:write`)] as const;

function routeOf(
  { method, path, tag, scopes: [scope, ...alternatives], query, body, response, handle }: Operation,
  domains: DisabledDomains,
): Route {
  return {
    method,
    path: path.replace("{reference}", ":reference"),
    access: { scope, alternatives },
    description: "/v1/openapi.json",
    ...(body && { bodyBytesMax: body.bytesMax }),
    holdsFile: body?.schema === BYTES || response === BYTES,
    async handle(call, caller) {
      if (path.includes("{")) {
        readParameters(PATH_PARAMETERS, new URLSearchParams({ reference: call.param("reference") }));
      }
      try {
        await domains.requireEnabled(tag);
        return await handle(call, readParameters(query, call.query), caller);
      } catch (error) {
        throw taskProblem(error, Object.fromEntries(call.query)) ?? error;
      }
    },
  };
}

async function servedReads(passportUrl: string, pool: FilePool): Promise<readonly Operation[]> {
  const domains = Object.values(DOMAINS);
  const operations = [
    ...readOperations(DOMAINS_WITH_READS, await listsOf(domains)),
    labelsOperation(passportUrl, pool),
  ];
  for (const domain of domains) {
    for (const read of await readsOf(domain)) {
      if (!read.isLocal) operations.push(readOperation(domain.name, read));
    }
  }
  for (const read of readsIn(await loadSharedReads())) {
    if (!read.isLocal) operations.push(readOperation("tasks", read));
  }
  return operations;
}

/** The routes of all domains, for a caller that has no server. */
export async function taskAndReadRoutes(): Promise<readonly Omit<Operation, "handle">[]> {
  const writes = Object.values(DOMAINS).map(async (domain) =>
    (await loadTasks(domain))
      .filter((it) => it.localReason === undefined)
      .map((it) => taskRoute(domain.name, it)),
  );
  const writeRoutes = await Promise.all(writes);
  const readRoutes = await servedReads("", filePool(AbortSignal.abort()));
  return [...writeRoutes.flat(), ...readRoutes];
}

function refuseRead(): Promise<never> {
  const detail =
    "This server has no such read. It serves none that shows a secret, needs the participant's own key or has no bound. For records and their lists, use /v1/records/{kind}. /v1/openapi.json has all routes.";
  return Promise.reject(new HttpError(404, "NOT_FOUND", detail));
}

async function refuseTask({ param }: Call): Promise<never> {
  const reason = (await findTask(param("*").replaceAll("/", ".")))?.localReason;
  if (reason === undefined) {
    throw new HttpError(404, "NOT_FOUND", "This server has no such task. /v1/openapi.json has all routes.");
  }
  const detail = `This task has no route. ${LOCAL_REASONS[reason]}. Run it in the web app or the CLI.`;
  throw new HttpError(404, "TASK_NOT_SERVED", detail);
}

function startRequests(server: ServerContext, performTask: PerformTask) {
  return Requests.start(server, {
    async perform(client, request) {
      const task = must(await findTask(request.task), "the request's task");
      const response = await performTask(client, { ...request, task });
      return { status: "unsigned" in response ? "requires_signature" : "succeeded", response };
    },
    describe(error, { id, body, transactions }) {
      // The task's own advice is to start again, but the server runs the remaining steps itself.
      if (error instanceof InputError && error.code === APPROVAL_PENDING) {
        return {
          message: "The task continues when an approver agrees. Do not send a new request.",
          approval: must(error.fix?.record, "the approval's id"),
        };
      }

      const known = taskProblem(error, body);
      if (known === undefined) {
        server.log.warn(`${id} failed: ${error instanceof Error ? error.stack : error}`);
      }
      return { ...problemOf(known), request: id, transactions };
    },
  });
}

function addDocumentRoute(
  server: ServerContext,
  operations: readonly Operation[],
  domains: DisabledDomains,
): void {
  let document: { readonly key: string; readonly text: string } | undefined;
  server.route({
    method: "GET",
    path: "/v1/openapi.json",
    access: "anonymous",
    cors: true,
    description: { summary: "The document of tasks, reads and records", responses: { 200: [JSON_TYPE] } },
    async handle({ reply, baseUrl }) {
      const disabled = await domains.read();
      const key = [baseUrl, ...disabled].join();
      if (document?.key !== key) {
        document = {
          key,
          text: JSON.stringify(openApiDocument(operations, baseUrl, disabled)),
        };
      }
      reply.type(JSON_TYPE);
      return document.text;
    },
  });
}

async function start(server: ServerContext): Promise<void> {
  const uploads = await Uploads.open(server.shared);
  const pool = filePool(server.client.signal);
  const files = { uploads, parsersOf: workerParsers(pool) };
  const performImport = importsInWorkers(uploads, server.client.signal);
  const performTask: PerformTask = (client, call) =>
    isImport(call.task) ? performImport(client, call) : perform(client, files, call);
  const requests = await startRequests(server, performTask);

  const operations = [
    requestOperation(requests, ANY_WRITE_SCOPE),
    ...uploadOperations(uploads, ANY_WRITE_SCOPE),
    ...(await servedReads(server.settings.nodeUrl, pool)),
  ];
  const dryRuns = new ConcurrencyLimit("dry runs");
  for (const [domain, declaration] of Object.entries(DOMAINS)) {
    for (const task of await loadTasks(declaration)) {
      if (task.localReason === undefined) {
        operations.push(taskOperation({ server, requests, performTask, dryRuns }, domain, task));
      }
    }
  }

  const domains = new DisabledDomains(server.client);
  for (const operation of operations) server.route(routeOf(operation, domains));

  const description = { summary: "Explains why there is no such route", responses: {} };
  server.route({ method: "POST", path: "/v1/tasks/*", access: "anonymous", description, handle: refuseTask });
  server.route({ method: "GET", path: "/v1/reads/*", access: "anonymous", description, handle: refuseRead });
  addDocumentRoute(server, operations, domains);
}

export const tasks: Integration = {
  name: "tasks",
  isReplicated: true,
  scopes: Object.fromEntries([
    ["tasks:read", "Read the records of all domains, but no delivery address"],
    ["tasks:write", "Run the tasks of all domains"],
    ["labels:read", "Download labels"],
    ...Object.entries(DOMAINS).flatMap(([name, { title }]) => [
      [`${name}:read`, `${title}: read records`],
      [`${name}:write`, `${title}: run tasks`],
    ]),
  ]),
  configure: () => start,
};
