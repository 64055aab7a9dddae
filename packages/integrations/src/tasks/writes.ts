/** Renders a task as an endpoint. */
import { integerParameter, type JsonSchema, type Parameter, pascalCase, requiredText } from "@touchmark/api";
import { assert, propertiesOf } from "@touchmark/core";
import type { AnyTask } from "@touchmark/tasks";
import type { Requests, TaskRequest } from "../journal/requests.ts";
import { HttpError } from "../server/http-error.ts";
import type { Call, ServerContext } from "../server/integration.ts";
import { parseJson } from "../server/json-body.ts";
import type { ConcurrencyLimit } from "../server/rate-limit.ts";
import { INPUT_BYTES_MAX, inputOf } from "./input.ts";
import { PROBLEM } from "./openapi.ts";
import {
  arrayOf,
  type Operation,
  objectOf,
  operation,
  readParameters,
  scopesOf,
  TEXT,
  TIME,
} from "./operation.ts";
import { type PerformTask, resultSchema } from "./perform.ts";
import { taskProblem } from "./problems.ts";

const WAIT_SECONDS_MAX = 60;
/** Generated Java clients stop waiting for a response after 10 seconds. */
const DEFAULT_WAIT_SECONDS = 8;

const KEY_HEADER = "Idempotency-Key";
const HEADERS = {
  [KEY_HEADER]: requiredText(
    "A header of up to 255 ASCII characters that is unique to this request. A repeat returns the first result.",
    /^[ -~]{1,255}$/,
  ),
};

const DRY_RUN: Parameter<boolean> = {
  description: "If true, checks the first transaction and signs nothing.",
  schema: { type: "boolean" },
  isRequired: false,
  defaultValue: false,
  read: (text) => [true, false].find((it) => `${it}` === text.toLowerCase()),
  write: String,
};

function waitParameter(defaultValue: number) {
  const description = `How many seconds to wait for the result, at most ${WAIT_SECONDS_MAX}.`;
  return integerParameter(description, { max: WAIT_SECONDS_MAX, defaultValue });
}

const ANY_OBJECT = { type: "object", additionalProperties: true };
const REQUEST_PROPERTIES = {
  id: TEXT,
  url: TEXT,
  task: TEXT,
  status: {
    title: "RequestStatus",
    ...TEXT,
    enum: ["running", "succeeded", "failed", "awaiting_approval", "requires_signature", "dry_run"],
  },
  createdAt: TIME,
  message: TEXT,
  summary: { ...arrayOf(TEXT), description: "What a person would have been asked to confirm." },
  terms: { ...TEXT, description: "After a dry run, the digest of the other party's terms in `summary`." },
  warnings: arrayOf(TEXT),
  transactions: arrayOf(TEXT),
  approval: { ...TEXT, description: "The id of the approval for which the task waits." },
  unsigned: objectOf("UnsignedRequest", {
    chainId: TEXT,
    account: TEXT,
    operations: arrayOf(ANY_OBJECT),
  }),
  isChecked: { type: "boolean", description: "Whether the unsigned transaction is predicted to succeed." },
  error: PROBLEM,
};

function requestSchema(title: string, result: JsonSchema): JsonSchema {
  const described = {
    ...result,
    description: "Present if the task has succeeded. Each task has its own schema.",
  };
  return objectOf(title, { ...REQUEST_PROPERTIES, result: described }, ["task", "status"]);
}

function describe({ id, task, status, created, transactions, response }: TaskRequest) {
  const request = { id, url: `/v1/requests/${id}`, task, status, createdAt: created, transactions };
  const stored = propertiesOf(response);
  return { ...request, ...(status === "failed" ? { error: response } : stored) };
}

function respond({ reply }: Call, request: TaskRequest): unknown {
  const described = describe(request);
  reply.headers({ location: described.url, "idempotent-replayed": `${request.isReplay}` });
  if (request.status === "failed") {
    const { status } = propertiesOf(request.response);
    assert(typeof status === "number", "the response of a failed request has no status");
    reply.code(status).type("application/problem+json");
    return request.response;
  }
  reply.code(request.status === "succeeded" ? 200 : 202);
  return described;
}

function taskPath({ name }: AnyTask): string {
  return `/v1/tasks/${name.replaceAll(".", "/")}`;
}

export function taskRoute(domain: string, task: AnyTask, schema = inputOf(task).schema) {
  return {
    method: "POST",
    path: taskPath(task),
    id: pascalCase(task.name).replace(/^./, (it) => it.toLowerCase()),
    tag: domain,
    summary: task.summary,
    description: task.details,
    scopes: scopesOf(domain, "write"),
    headers: HEADERS,
    query: { dryRun: DRY_RUN, wait: waitParameter(DEFAULT_WAIT_SECONDS) },
    body: { schema, bytesMax: INPUT_BYTES_MAX },
    response: requestSchema(`${pascalCase(task.name)}Request`, resultSchema(task)),
    isAsynchronous: true,
  } as const;
}

/** A worker may take longer than a connection may be idle. The caller would then get no result and no error. */
async function withoutIdleTimeout<T>({ request }: Call, work: () => Promise<T>): Promise<T> {
  const { socket } = request.raw;
  const idleMs = socket.timeout ?? 0;
  socket.setTimeout(0);
  try {
    return await work();
  } finally {
    socket.setTimeout(idleMs);
  }
}

interface Services {
  readonly server: ServerContext;
  readonly requests: Requests;
  readonly performTask: PerformTask;
  /** The journal's limits do not apply to dry runs. */
  readonly dryRuns: ConcurrencyLimit;
}

export function taskOperation(
  { server, requests, performTask, dryRuns }: Services,
  domain: string,
  task: AnyTask,
): Operation {
  const input = inputOf(task);
  return operation({
    ...taskRoute(domain, task, input.schema),
    bodyWithout: (disabled) => inputOf(task, disabled).schema,
    async handle(call, { dryRun, wait }, caller) {
      if (call.client.options.for === undefined) {
        throw new HttpError(
          403,
          "DELEGATED_KEY_REQUIRED",
          "This server has a session key, so it runs no tasks. Use a server that is appointed to the company's staff.",
        );
      }

      const body = parseJson(call.body) ?? "";
      input.read(body, "");

      if (dryRun) {
        const leave = dryRuns.enter(caller.name);
        // A dry run never removes its encrypted files, so they must not reach the spool on disk.
        const client = server.clientWith({ dryRun, spool: undefined });
        const result = await withoutIdleTimeout(call, () =>
          performTask(client, { task, caller: caller.name, body }),
        )
          .catch((error: unknown) => Promise.reject(taskProblem(error, body) ?? error))
          .finally(leave);
        return { task: task.name, status: "dry_run", ...result };
      }

      const key = call.request.headers[KEY_HEADER.toLowerCase()];
      const headers = readParameters(HEADERS, new URLSearchParams(key ? { [KEY_HEADER]: `${key}` } : {}));
      const request = { idempotencyKey: headers[KEY_HEADER], task: task.name, body };
      return respond(call, await requests.submit(caller, request, wait * 1_000));
    },
  });
}

export function requestOperation(requests: Pick<Requests, "find">, scopes: Operation["scopes"]): Operation {
  return operation({
    method: "GET",
    path: "/v1/requests/{reference}",
    id: "getTaskRequest",
    tag: "requests",
    summary: "Get the status of a task that this API key has requested",
    scopes,
    query: { wait: waitParameter(0) },
    response: requestSchema("TaskRequest", ANY_OBJECT),
    async handle({ param }, { wait }, caller) {
      const request = await requests.find(caller, param("reference"), wait * 1_000);
      if (request !== undefined) return describe(request);
      throw new HttpError(404, "NOT_FOUND", "This API key has no request with this id.");
    },
  });
}
