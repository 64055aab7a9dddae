/** The routes that accept partners' documents and report on their capture jobs. */
import { STATUS_CODES } from "node:http";
import type { Json } from "@touchmark/core";
import { EPCIS_CONTEXT, isJsonObject, timeAt } from "@touchmark/standards";
import type { ApiKey } from "../server/api-keys.ts";
import { HttpError } from "../server/http-error.ts";
import type { Call } from "../server/integration.ts";
import { type Capture, captureContent } from "./capture-file.ts";
import type { CaptureJob } from "./capture-jobs.ts";
import { conflictsOf } from "./capture-worker.ts";
import { CAPTURE_SCOPE, type Endpoint, jsonBodyOf, problemTypeOf } from "./http.ts";
import type { Repository } from "./indexer.ts";
import { Paging } from "./paging.ts";
import type { EpcisContext } from "./pool.ts";

const RUNNING_JOBS_PER_KEY_MAX = 100;
/** How long POST /epcis/events waits for its job before it answers like POST /epcis/capture. */
const EVENT_WAIT_MS = 20_000;
const POLL_MS = 50;

function jobJson({ id, createdAt, finishedAt, file, errors }: CaptureJob) {
  return {
    captureID: id,
    createdAt,
    finishedAt,
    running: finishedAt === undefined,
    success: errors.length === 0,
    captureErrorBehaviour: "rollback",
    errors: errors.map((it) => ({
      type: problemTypeOf(it.status, CAPTURE_SCOPE),
      title: STATUS_CODES[it.status],
      ...it,
    })),
    "touchmark:file": file,
  };
}

/** The creation date comes from the event, so that a repeated request is the same capture. */
function documentOfEvent({ text, json }: { readonly text: string; readonly json: Json }): string {
  const date = new Date((isJsonObject(json) ? timeAt(json, "eventTime") : undefined) ?? 0).toISOString();
  const head = `"@context":"${EPCIS_CONTEXT}","type":"EPCISDocument","schemaVersion":"2.0"`;
  return `{${head},"creationDate":"${date}","epcisBody":{"eventList":[${text}]}}`;
}

class CaptureApi {
  private readonly server: EpcisContext;
  private readonly repository: Repository;

  constructor(server: EpcisContext, repository: Repository) {
    this.server = server;
    this.repository = repository;
  }

  async captureDocument(call: Call, caller: ApiKey) {
    const capture = await this.accept(caller, jsonBodyOf(call).text);
    return this.acknowledge(call, this.requireJob(capture.id, caller));
  }

  async captureEvent(call: Call, caller: ApiKey) {
    const { id, events } = await this.accept(caller, documentOfEvent(jsonBodyOf(call)));
    const { client } = this.server;
    const deadline = Date.now() + EVENT_WAIT_MS;
    while (this.requireJob(id, caller).finishedAt === undefined && Date.now() < deadline) {
      await client.sleep(POLL_MS);
    }
    const job = this.requireJob(id, caller);
    const [error] = job.errors;
    const [event] = events;
    if (job.finishedAt === undefined || event === undefined) return this.acknowledge(call, job);
    if (error !== undefined) throw new HttpError(error.status, "EVENT_CONFLICT", error.detail);
    call.reply.code(201).header("location", `${call.baseUrl}/epcis/events/${encodeURIComponent(event.id)}`);
    return { ...event.event, eventID: event.id };
  }

  listJobs(call: Call, caller: ApiKey) {
    const paging = new Paging(call).rejectParameters();
    const jobs = this.repository.jobs.list(caller.name, Number(paging.position ?? 0), paging.perPage + 1);
    return paging.cut(jobs, (it) => `${it.rowid}`).map(jobJson);
  }

  requireJob(id: string, caller: ApiKey): CaptureJob {
    const job = this.repository.jobs.find(id);
    if (job?.partner === caller.name) return job;
    throw new HttpError(
      404,
      "NOT_FOUND",
      "Your API key has no capture job with this id. See /epcis/capture.",
    );
  }

  /** The job is durable when this returns. Repeating a capture changes nothing, unless it has failed. */
  private async accept(caller: ApiKey, document: string): Promise<Capture> {
    const { jobs } = this.repository;
    const capture = await this.server.pool.run(
      caller.name,
      "parseCapture",
      captureContent(caller.name, document),
    );
    if (jobs.find(capture.id)?.errors.length === 0) return capture;
    jobs.checkQuota(caller, capture);
    if (jobs.countRunning(caller.name) >= RUNNING_JOBS_PER_KEY_MAX) {
      const detail = `Your API key has ${RUNNING_JOBS_PER_KEY_MAX} running capture jobs. Wait until some have finished.`;
      throw new HttpError(429, "TOO_MANY_CAPTURES", detail);
    }
    this.server.db.transaction(() => {
      jobs.add(capture, new Date().toISOString());
      // The worker checks again. A conflict that is known now should not cost a file.
      const errors = conflictsOf(this.repository, capture);
      if (errors.length > 0) jobs.finish(capture.id, errors);
    });
    return capture;
  }

  private acknowledge({ reply, baseUrl }: Call, job: CaptureJob) {
    reply.code(202).header("location", `${baseUrl}/epcis/capture/${job.id}`);
    return jobJson(job);
  }
}

export function captureEndpoints(server: EpcisContext, repository: Repository): readonly Endpoint[] {
  const api = new CaptureApi(server, repository);
  const scope = CAPTURE_SCOPE;
  return [
    { method: "POST", path: "/capture", scope, handle: (call, key) => api.captureDocument(call, key) },
    { method: "POST", path: "/events", scope, handle: (call, key) => api.captureEvent(call, key) },
    { method: "GET", path: "/capture", scope, handle: (call, key) => api.listJobs(call, key) },
    {
      method: "GET",
      path: "/capture/:id",
      scope,
      handle: (call, key) => jobJson(api.requireJob(call.param("id"), key)),
    },
  ];
}
