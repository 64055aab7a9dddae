/** Reads one model file. The node serves this script with its own content security policy, which allows `eval`. */
import {
  blobSource,
  type OpenCascadeFactory,
  readModel,
  renderThumbnail,
  tessellate,
} from "@touchmark/client/files";
import scriptUrl from "occt-import-js/dist/occt-import-js.js?url";
import wasmUrl from "occt-import-js/dist/occt-import-js.wasm?url";
import type { ModelRequest, ModelResponse } from "./model-messages.ts";

/** The worker shares the origin that stores keys, and Open CASCADE is C++ that parses untrusted files. */
const SHARED_WITH_THE_PAGE = ["indexedDB", "caches", "navigator", "BroadcastChannel"];

for (let scope: object | null = globalThis; scope !== null; scope = Reflect.getPrototypeOf(scope)) {
  for (const name of SHARED_WITH_THE_PAGE) Reflect.deleteProperty(scope, name);
}

async function download(url: string): Promise<Response> {
  const response = await fetch(url).catch(() => undefined);
  if (response?.ok) return response;
  throw new Error("the STEP reader could not be downloaded, so check your connection and reload the page");
}

/** Open CASCADE is under the LGPL, so its two files are served unchanged and can be replaced. */
async function tessellateStep(bytes: Uint8Array) {
  const [script, wasm] = await Promise.all([download(scriptUrl), download(wasmUrl)]);
  // The script is not a module. It declares one variable.
  const factory: OpenCascadeFactory = new Function(`${await script.text()}; return occtimportjs;`)();
  return await tessellate(factory, bytes, await wasm.arrayBuffer());
}

async function examine({ name, blob, wantsPicture }: ModelRequest): Promise<ModelResponse> {
  try {
    const model = await readModel({ name, source: blobSource(blob) }, tessellateStep);
    if (!wantsPicture || model.mesh === undefined) return { model };
    // A valid model can be too complex to draw.
    const png = await renderThumbnail(model.mesh).catch(() => undefined);
    return { model, picture: png && new Blob([new Uint8Array(png)], { type: "image/png" }) };
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}

addEventListener("message", async ({ data }: MessageEvent<ModelRequest>) => postMessage(await examine(data)));
