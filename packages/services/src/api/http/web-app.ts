/** Serves the files of the web app. */
import { readdir, readFile } from "node:fs/promises";
import { dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { Problem } from "@touchmark/api";
import { WEB_CONFIG_PATH, type WebConfig, webConfig } from "@touchmark/client/light";
import { isValidatorKey } from "@touchmark/consensus";
import { Epoch, toJson } from "@touchmark/core";
import { type OpenedHome, readForks } from "@touchmark/node/config/home";
import type { FastifyReply, FastifyRequest } from "fastify";

/** The web package is next to the node package, in a clone and in an installation. */
const BUILT_APP = join(
  dirname(fileURLToPath(new URL("./web-app.ts", import.meta.url))),
  "../../../../web/dist",
);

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

interface WebFile {
  readonly bytes: Buffer;
  /** Compressed on first use. */
  gzipped?: Promise<Buffer>;
}

export interface WebSettings {
  readonly config: WebConfig;
  /** The default is the build of the web package. */
  readonly directory?: string;
}

/** Undefined if the web app is disabled. */
export function webSettingsOf({
  config,
  genesis,
  paths,
}: Pick<OpenedHome, "config" | "genesis" | "paths">): WebSettings | undefined {
  if (!config["web.enabled"]) return undefined;
  const validators = genesis.validators.filter(isValidatorKey);
  const forks = readForks(paths);
  // N-157: the trust has no expiry, because this node also supplies the code that would enforce it.
  const trusted = {
    chainId: genesis.chainId,
    epoch: Epoch.of(0),
    validators,
    ...(forks.length > 0 && { forks }),
  };
  const devnetService = config["web.devnet-service"] || undefined;
  const channel = genesis.channel && genesis.name;
  return { config: { trusted, access: config["api.access"], channel, devnetService } };
}

/** The node cannot list these hosts: it must not learn its users' channels, and tags name their verifiers (N-613). */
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
export function webFileOf({ method, url, headers }: FastifyRequest): string | undefined {
  const [path = ""] = url.split("?");
  if (method !== "GET" || path === "/v1" || path.startsWith("/v1/")) return undefined;
  if (path === WEB_CONFIG_PATH || path.startsWith(ASSETS)) return path;
  // The page looks up the unit of a GS1 Digital Link itself, with a proof.
  if (path.startsWith("/p/") || path.startsWith("/01/")) return PASSPORT_PAGE;
  // The app routes its own paths. An API client with a wrong path still gets a problem document.
  return path === "/" || headers.accept?.includes("text/html") === true ? APP_PAGE : undefined;
}

export class WebApp {
  private readonly settings: WebSettings;
  private files: Promise<ReadonlyMap<string, WebFile>> | undefined;

  constructor(settings: WebSettings) {
    this.settings = settings;
  }

  /** `requested` comes from `webFileOf`. It is only a key into the loaded files, so it cannot reach another file. */
  async send(requested: string, request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const { config } = this.settings;
    // A channel's passports need sign-in, which only the app has.
    const path = requested === PASSPORT_PAGE && config.channel !== undefined ? APP_PAGE : requested;
    const file = (await this.load()).get(path);
    if (file === undefined) throw new Problem("ROUTE_NOT_FOUND", path);
    let { bytes } = file;
    if (/\bgzip\b/.test(request.headers["accept-encoding"] ?? "")) {
      file.gzipped ??= promisify(gzip)(bytes, { level: 9 });
      bytes = await file.gzipped;
      reply.header("content-encoding", "gzip");
    }
    reply
      .headers(HEADERS)
      .header("content-security-policy", contentSecurityPolicy(config, path))
      .header("cache-control", path.startsWith(ASSETS) ? ASSET_CACHING : "no-cache")
      .type(MEDIA_TYPES[extname(path)] ?? "application/octet-stream")
      .send(bytes);
  }

  /** All files are read together, so that a later build cannot mix two versions of the app. */
  private load(): Promise<ReadonlyMap<string, WebFile>> {
    this.files ??= this.readFiles().catch((cause: unknown) => {
      this.files = undefined;
      const isMissing = cause instanceof Error && "code" in cause && cause.code === "ENOENT";
      throw isMissing ? new Problem("WEB_APP_MISSING") : cause;
    });
    return this.files;
  }

  private async readFiles(): Promise<ReadonlyMap<string, WebFile>> {
    const { config, directory = BUILT_APP } = this.settings;
    const assets = (await readdir(join(directory, ASSETS))).map((name) => ASSETS + name);
    const files = new Map<string, WebFile>();
    for (const path of [APP_PAGE, PASSPORT_PAGE, ...assets])
      files.set(path, { bytes: await readFile(join(directory, path)) });
    return files.set(WEB_CONFIG_PATH, { bytes: Buffer.from(JSON.stringify(toJson(webConfig, config))) });
  }
}
