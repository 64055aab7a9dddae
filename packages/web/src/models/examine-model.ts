/** Reads model files in a worker, so that no file can freeze the page. */
import { InputError } from "@touchmark/client";
import {
  type FileInput,
  type FileSource,
  formatOf,
  MODEL_BYTES_MAX,
  MODEL_FORMATS,
  MODEL_READ_SECONDS_MAX,
  type Model,
  type ModelReader,
  readModel,
  requireMeasured,
} from "@touchmark/client/files";
import { formatSize } from "@touchmark/client/text";
import { useEffect, useMemo } from "preact/hooks";
import { type Load, useLoad } from "../network/use-load.ts";
import { workerFactory } from "../network/workers.ts";
import type { ExaminedModel, ModelRequest, ModelResponse } from "./model-messages.ts";
import workerUrl from "./model-worker.ts?worker&url";

const ADVICE = "Export the part again from your CAD program, as STL, 3MF or STEP.";

const startWorker = workerFactory("model-worker", workerUrl);

/** A task measures the file that its page has already shown. */
const examined = new WeakMap<FileSource, Model>();

interface ExamineOptions {
  readonly wantsPicture?: boolean;
  readonly signal?: AbortSignal;
}

function runWorker(request: ModelRequest, signal: AbortSignal | undefined): Promise<ModelResponse> {
  const worker = startWorker();
  const { promise, resolve, reject } = Promise.withResolvers<ModelResponse>();
  const reason = `reading it took more than ${MODEL_READ_SECONDS_MAX} seconds`;
  const timer = setTimeout(() => resolve({ model: { reason } }), MODEL_READ_SECONDS_MAX * 1_000);
  signal?.addEventListener("abort", () => reject(signal.reason));
  worker.onmessage = ({ data }) => resolve(data);
  worker.onerror = () =>
    reject(new InputError("the file reader stopped or could not start", "Reload the page and try again."));
  worker.postMessage(request);
  return promise.finally(() => {
    clearTimeout(timer);
    worker.terminate();
  });
}

async function examine(file: FileInput, options: ExamineOptions = {}): Promise<ExaminedModel> {
  const { name, source } = file;
  if (!MODEL_FORMATS.includes(formatOf(name))) return { model: await readModel(file) };
  if (source.size > MODEL_BYTES_MAX) {
    return {
      model: { reason: `it has ${formatSize(source.size)}, and the limit is ${formatSize(MODEL_BYTES_MAX)}` },
    };
  }

  const blob = await new Response(source.stream(0)).blob();
  options.signal?.throwIfAborted();
  const response = await runWorker(
    { name, blob, wantsPicture: options.wantsPicture ?? false },
    options.signal,
  );

  if ("error" in response) throw new InputError(response.error, ADVICE, "MODEL_INVALID");
  examined.set(source, response.model);
  return response;
}

export const readModelInWorker: ModelReader = async (file) =>
  examined.get(file.source) ?? (await examine(file)).model;

/** Reads `file`, which is compared by identity. Replacing or removing the file terminates the worker. */
export function useModel(
  file: FileInput | undefined,
  { wantsPicture = false, mustMeasure = false } = {},
): Load<ExaminedModel | undefined> {
  const controller = useMemo(() => new AbortController(), [file]);
  useEffect(() => () => controller.abort(), [controller]);
  return useLoad(async () => {
    if (file === undefined) return undefined;
    const result = await examine(file, { wantsPicture, signal: controller.signal });
    if (mustMeasure) requireMeasured(file.name, result.model);
    return result;
  }, [file]);
}
