/** The files of the web app with their headers, for a node and for the integration server. */
import { readdir, readFile } from "node:fs/promises";
import type { IncomingHttpHeaders } from "node:http";
import { dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { WEB_CONFIG_PATH, type WebConfig, webConfig } from "@touchmark/client/light";
import { toJson } from "@touchmark/core";
import { hasCode } from "@touchmark/light/native";

/** The web package is next to this package, in a clone and in an installation. */
const BUILT_APP = join(dirname(fileURLToPath(new URL("./web-app.ts", import.meta.url))), "../../web/dist");

const ASSETS = "/assets/";
const APP_PAGE = "/index.html";
const PASSPORT_PAGE = "/passport.html";

const WORKER = /^\/assets\/(?:model|barcode)-worker-[\w-]+\.js$/;

const MEDIA_TYPES: Readonly<Record<string, string>> = {
  ".css": "text/css; charset=utf-8",
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".json": "application/json",
  ".svg": "image/svg+xml",
  ".txt": "text/plain; charset=utf-8",
  ".wasm": "application/wasm",
  ".woff2": "font/woff2",
};

/** The name of an asset contains the hash of its content. */
const ASSET_CACHING = "public, max-age=31536000, immutable";

const HEADERS = {
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  vary: "accept, accept-encoding",
};

interface WebRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
}

interface WebResponse {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

interface WebFile {
  readonly bytes: Buffer;
  /** Compressed on first use. */
  gzipped?: Promise<Buffer>;
}

/** A server cannot list these hosts: it must not learn its users' channels, and tags name their verifiers (N-613). */
const OTHER_HOSTS = ["https:", "http://127.0.0.1:*", "http://localhost:*"];

/**
 * Both workers compile WebAssembly, and Open CASCADE also uses `eval`. A worker has its own policy, so the
 * page that holds keys allows neither. The worker cannot reach other hosts or start further workers.
 */
const WORKER_POLICY =
  "default-src 'none'; script-src 'self' 'unsafe-eval'; connect-src 'self'; worker-src 'none'";

/** Only the app's own files may run. Only the main chain's pages may connect to other hosts. */
function contentSecurityPolicy({ channel, devnetService }: WebConfig, path: string): string {
  if (WORKER.test(path)) return WORKER_POLICY;
  const hosts = channel === undefined && (path === APP_PAGE || path === PASSPORT_PAGE) ? OTHER_HOSTS : [];
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "font-src 'self'",
    "img-src 'self' blob: data:",
    ["connect-src 'self'", ...hosts, ...(devnetService === undefined ? [] : [devnetService])].join(" "),
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    // The app's only policies yield the URLs of its workers.
    `trusted-types ${path === APP_PAGE ? "model-worker barcode-worker" : "'none'"}`,
  ].join("; ");
}

/** The file that answers a request, or undefined if the request is not for the web app. */
export function webFileOf({ method, url, headers }: WebRequest): string | undefined {
  const [path = ""] = url.split("?");
  if (method !== "GET" || path === "/v1" || path.startsWith("/v1/")) return undefined;
  if (path === WEB_CONFIG_PATH || path.startsWith(ASSETS)) return path;
  // The page looks up the unit of a GS1 Digital Link itself, with a proof.
  if (path.startsWith("/p/") || path.startsWith("/01/")) return PASSPORT_PAGE;
  // The app routes its own paths. An API client with a wrong path still gets a problem document.
  return path === "/" || headers.accept?.includes("text/html") === true ? APP_PAGE : undefined;
}

export class WebApp {
  private readonly config: () => WebConfig;
  private readonly directory: string;
  private files: Promise<ReadonlyMap<string, WebFile> | undefined> | undefined;

  constructor(config: () => WebConfig, directory = BUILT_APP) {
    this.config = config;
    this.directory = directory;
  }

  async isBuilt(): Promise<boolean> {
    return (await this.load()) !== undefined;
  }

  /** `requested` comes from `webFileOf`. It is only a key into the loaded files, so it cannot reach another file. */
  async respond(requested: string, request: WebRequest): Promise<WebResponse | undefined> {
    const config = this.config();
    // A channel's passports need sign-in, which only the app has.
    const path = requested === PASSPORT_PAGE && config.channel !== undefined ? APP_PAGE : requested;
    const headers = {
      ...HEADERS,
      "content-security-policy": contentSecurityPolicy(config, path),
      "cache-control": path.startsWith(ASSETS) ? ASSET_CACHING : "no-cache",
      "content-type": MEDIA_TYPES[extname(path)] ?? "application/octet-stream",
    };

    if (path === WEB_CONFIG_PATH) {
      return { headers, body: Buffer.from(JSON.stringify(toJson(webConfig, config))) };
    }

    const file = (await this.load())?.get(path);
    if (file === undefined) return undefined;

    if (!/\bgzip\b/.test(request.headers["accept-encoding"] ?? "")) return { headers, body: file.bytes };
    file.gzipped ??= promisify(gzip)(file.bytes, { level: 9 });
    return { headers: { ...headers, "content-encoding": "gzip" }, body: await file.gzipped };
  }

  /** All files are read together, so that a later build cannot mix two versions of the app. */
  private load(): Promise<ReadonlyMap<string, WebFile> | undefined> {
    this.files ??= this.readFiles().catch((cause: unknown) => {
      this.files = undefined;
      if (hasCode(cause, "ENOENT")) return undefined;
      throw cause;
    });
    return this.files;
  }

  private async readFiles(): Promise<ReadonlyMap<string, WebFile>> {
    const assets = (await readdir(join(this.directory, ASSETS))).map((name) => ASSETS + name);
    const files = new Map<string, WebFile>();
    for (const path of [APP_PAGE, PASSPORT_PAGE, ...assets]) {
      files.set(path, { bytes: await readFile(join(this.directory, path)) });
    }
    return files;
  }
}
