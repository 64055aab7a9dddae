/** The parts of OctoPrint's REST API that the gateway uses. */

import { InputError, inputErrorFrom } from "@touchmark/client";
import { parseJson } from "@touchmark/core";
import { field, listField, numberField, textField } from "../json-field.ts";

export interface PrinterStatus {
  /** `busy` includes a print that is paused, or is being started or cancelled. */
  readonly state: "offline" | "ready" | "busy";
  /** The file that is printing or printed last. OctoPrint forgets it when it restarts or loses the printer. */
  readonly selectedFile: string | undefined;
  readonly hasProgress: boolean;
  readonly error: string | undefined;
}

/** A file with its print history, which OctoPrint keeps on disk. */
export interface StoredFile {
  readonly name: string;
  readonly successes: number;
  readonly failures: number;
  /** In seconds, by OctoPrint's clock. */
  readonly lastEndedAt: number | undefined;
}

export interface TemperatureSample {
  /** In seconds, by OctoPrint's clock. */
  readonly time: number;
  /** In °C, by names such as `tool0.actual` and `bed.target`. */
  readonly values: readonly (readonly [string, number])[];
}

interface RequestOptions {
  readonly body?: FormData | Readonly<Record<string, unknown>>;
  /** An error status for which the result is undefined. */
  readonly tolerate?: number;
}

const REQUEST_TIMEOUT_MS = 30_000;
const UPLOAD_TIMEOUT_MS = 900_000;
const RESPONSE_BYTES_MAX = 32 * 2 ** 20;
const STATUS = { unauthorized: 401, forbidden: 403, notFound: 404, conflict: 409 } as const;
const BUSY_FLAGS = ["printing", "paused", "pausing", "resuming", "cancelling", "finishing"];
const HEATERS = ["bed", "chamber", ...Array.from({ length: 16 }, (_, at) => `tool${at}`)];

async function readBody({ body }: Response): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body ?? []) {
    size += chunk.length;
    if (size > RESPONSE_BYTES_MAX) throw new Error(`the response has more than ${RESPONSE_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function temperaturesOf(entry: unknown): TemperatureSample["values"] {
  return HEATERS.flatMap((heater) =>
    ["actual", "target"].flatMap((kind) => {
      const value = numberField(entry, heater, kind);
      return value === undefined ? [] : [[`${heater}.${kind}`, value] as const];
    }),
  );
}

export class OctoPrintApi {
  private readonly url: string;
  private readonly apiKey: string;
  private readonly signal: AbortSignal;

  constructor(url: string, apiKey: string, signal: AbortSignal) {
    this.url = url;
    this.apiKey = apiKey;
    this.signal = signal;
  }

  async status(): Promise<PrinterStatus> {
    const printer = await this.request("GET", "printer?exclude=temperature,sd", {
      tolerate: STATUS.conflict,
    });
    const job = await this.request("GET", "job");
    const has = (flag: string) => field(printer, "state", "flags", flag) === true;
    const isLocal = textField(job, "job", "file", "origin") === "local";
    const idleState = has("ready") ? "ready" : "offline";
    return {
      state: BUSY_FLAGS.some(has) ? "busy" : idleState,
      selectedFile: isLocal ? textField(job, "job", "file", "path") : undefined,
      hasProgress: (numberField(job, "progress", "filepos") ?? 0) > 0,
      error: textField(job, "error"),
    };
  }

  /** The newest samples, oldest first. There are none while the printer is offline. */
  async temperatures(limit: number): Promise<readonly TemperatureSample[]> {
    const path = `printer?exclude=state,sd&history=true&limit=${limit}`;
    const json = await this.request("GET", path, { tolerate: STATUS.conflict });
    return listField(json, "temperature", "history").flatMap((entry) => {
      const time = numberField(entry, "time");
      return time === undefined ? [] : [{ time: Math.floor(time), values: temperaturesOf(entry) }];
    });
  }

  /** The files in the top directory. */
  async files(): Promise<readonly StoredFile[]> {
    // Without `force`, the print history can come from an outdated cache.
    return listField(await this.request("GET", "files/local?force=true"), "files").map((file) => ({
      name: textField(file, "path") ?? "",
      successes: numberField(file, "prints", "success") ?? 0,
      failures: numberField(file, "prints", "failure") ?? 0,
      lastEndedAt: numberField(file, "prints", "last", "date"),
    }));
  }

  async upload(name: string, content: Blob): Promise<void> {
    const body = new FormData();
    body.set("file", content, name);
    await this.request("POST", "files/local", { body });
  }

  async select(name: string, { print }: { readonly print: boolean }): Promise<void> {
    await this.request("POST", `files/local/${encodeURIComponent(name)}`, {
      body: { command: "select", print },
    });
  }

  async delete(name: string): Promise<void> {
    await this.request("DELETE", `files/local/${encodeURIComponent(name)}`, { tolerate: STATUS.notFound });
  }

  private async request(method: string, path: string, options: RequestOptions = {}): Promise<unknown> {
    const { status, text } = await this.send(method, `${this.url}/api/${path}`, options.body);
    if (status === options.tolerate || status === 204) return undefined;
    const json = parseJson(text);
    if (status < 300 && json !== undefined) return json;
    const isDenied = status === STATUS.unauthorized || status === STATUS.forbidden;
    throw new InputError(
      `OctoPrint answered ${method} /api/${path} with status ${status}: ${textField(json, "error") ?? "not JSON"}`,
      isDenied
        ? "Check api-key-file. The key's user must be in OctoPrint's Operator group."
        : `Check that OctoPrint works at ${this.url}.`,
    );
  }

  private async send(method: string, url: string, body: RequestOptions["body"]) {
    const isUpload = body instanceof FormData;
    const isJson = body !== undefined && !isUpload;
    const timeout = AbortSignal.timeout(isUpload ? UPLOAD_TIMEOUT_MS : REQUEST_TIMEOUT_MS);
    try {
      const response = await fetch(url, {
        method,
        headers: { "x-api-key": this.apiKey, ...(isJson && { "content-type": "application/json" }) },
        body: isUpload ? body : (JSON.stringify(body) ?? null),
        // A redirect would send the key and the licensed file to another host.
        redirect: "error",
        signal: AbortSignal.any([this.signal, timeout]),
      });
      return { status: response.status, text: await readBody(response) };
    } catch (error) {
      const reason = textField(error, "cause", "message") ?? textField(error, "message");
      throw inputErrorFrom(
        error,
        `cannot reach OctoPrint at ${this.url}: ${reason}`,
        "Check url, and that OctoPrint is running.",
      );
    }
  }
}

export type Printer = Pick<OctoPrintApi, keyof OctoPrintApi>;
