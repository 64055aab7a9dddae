import { open, rm, stat } from "node:fs/promises";
import { AwsV4Signer } from "aws4fetch";
import { parser as createParser } from "sax";
import { countBuffer } from "./buffer-collection.ts";
import { type ByteRange, type Chunks, type Content, nameOf, parseName } from "./content.ts";
import type { FileStore } from "./file-store.ts";
import type { CredentialSource } from "./s3-credentials.ts";

export interface S3Settings {
  /** The bucket in path style, with a key prefix: `https://s3.example.com/bucket/prefix`. */
  readonly url: string;
  readonly region: string;
  /** Keys per page of a listing. */
  readonly pageSize?: number;
}

interface S3Request {
  readonly method: "GET" | "HEAD" | "PUT" | "POST" | "DELETE";
  /** Undefined addresses the bucket. */
  readonly content?: Content;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array<ArrayBuffer> | string;
  /** Error statuses that are returned instead of thrown. */
  readonly accepts?: readonly number[];
}

/** The smallest part that S3 allows. */
const PART_BYTES = 5 * 1_048_576;
const PAGE_SIZE = 1_000;
/** Until the response headers. A body has only the idle timeout of `fetch`, because its reader may be slow. */
const TIMEOUT_MS = 60_000;
/** The signer caches a key for each day and secret. */
const SIGNING_KEYS_MAX = 8;
const NOT_FOUND = 404;
const RANGE_NOT_SATISFIABLE = 416;

/** The texts of a response's elements by path, such as `Error/Code`. It skips malformed XML. */
function parseXml(xml: string): (path: string) => readonly string[] {
  const found: { readonly path: string; readonly text: string }[] = [];
  const names: string[] = [];
  const parser = createParser(true);
  parser.onopentag = ({ name }) => void names.push(name);
  parser.onclosetag = () => void names.pop();
  parser.ontext = (text) => void found.push({ path: names.join("/"), text });
  parser.onerror = () => void parser.resume();
  parser.write(xml);
  return (path) => found.filter((it) => it.path === path).map((it) => it.text);
}

/** N-180: a bucket of Amazon S3 or a compatible server. */
export class S3Store implements FileStore {
  private readonly settings: S3Settings;
  private readonly credentials: CredentialSource;
  private readonly bucketUrl: string;
  /** Empty, or ends with a slash. */
  private readonly prefix: string;
  private readonly signingKeys = new Map<string, ArrayBuffer>();

  constructor(settings: S3Settings, credentials: CredentialSource) {
    const { origin, pathname } = new URL(settings.url);
    const [bucket, ...prefix] = pathname.split("/").filter((it) => it !== "");
    this.settings = settings;
    this.credentials = credentials;
    this.bucketUrl = `${origin}/${bucket}`;
    this.prefix = prefix.map((it) => `${it}/`).join("");
  }

  async has(content: Content): Promise<boolean> {
    const { ok, headers } = await this.send({ method: "HEAD", content, accepts: [NOT_FOUND] });
    return ok && headers.get("content-length") === `${content.size}`;
  }

  async *read(content: Content, { start, end }: ByteRange): Chunks {
    if (start >= end) return;
    const headers = { range: `bytes=${start}-${end - 1}` };
    const accepts = [NOT_FOUND, RANGE_NOT_SATISFIABLE];
    const { ok, body } = await this.send({ method: "GET", content, headers, accepts });
    if (!ok) return await body?.cancel();
    for await (const chunk of body ?? []) {
      countBuffer(chunk);
      yield chunk;
    }
  }

  async add(content: Content, path: string): Promise<void> {
    const { size } = await stat(path);
    const parts = partsOf(path, size);
    if (size > PART_BYTES) await this.addInParts(content, parts);
    else for await (const body of parts) await this.call({ method: "PUT", content, body });
    await rm(path);
  }

  async remove(content: Content): Promise<void> {
    const response = await this.send({ method: "DELETE", content, accepts: [NOT_FOUND] });
    await response.body?.cancel();
  }

  async *list(): AsyncIterable<Content> {
    const { prefix, settings } = this;
    const base = { "list-type": "2", prefix, "max-keys": `${settings.pageSize ?? PAGE_SIZE}` };
    let token: string | undefined;
    do {
      const query = token === undefined ? base : { ...base, "continuation-token": token };
      const { textsAt } = await this.call({ method: "GET", query });
      const keys = textsAt("ListBucketResult/Contents/Key");
      yield* keys.flatMap((key) => parseName(key.slice(prefix.length)) ?? []);
      token = textsAt("ListBucketResult/NextContinuationToken")[0];
    } while (token !== undefined);
  }

  private async addInParts(content: Content, parts: AsyncIterable<Uint8Array<ArrayBuffer>>): Promise<void> {
    const { textsAt } = await this.call({ method: "POST", content, query: { uploads: "" } });
    const [uploadId = ""] = textsAt("InitiateMultipartUploadResult/UploadId");
    try {
      const elements: string[] = [];
      for await (const body of parts) {
        const partNumber = `${elements.length + 1}`;
        const { etag } = await this.call({ method: "PUT", content, query: { partNumber, uploadId }, body });
        elements.push(`<Part><PartNumber>${partNumber}</PartNumber><ETag>${etag}</ETag></Part>`);
      }
      const body = `<CompleteMultipartUpload>${elements.join("")}</CompleteMultipartUpload>`;
      await this.call({ method: "POST", content, query: { uploadId }, body });
    } catch (error) {
      // The parts of an unfinished upload are billed. A lifecycle rule must remove them if this fails too.
      await this.call({ method: "DELETE", content, query: { uploadId } }).catch(() => undefined);
      throw error;
    }
  }

  /** Reads the whole response. S3 can report an error in the body of a 200 response. */
  private async call(request: S3Request) {
    const response = await this.send(request);
    const textsAt = parseXml(await response.text());
    const [code] = textsAt("Error/Code");
    if (code !== undefined) throw this.failure(request, code);
    return { textsAt, etag: response.headers.get("etag") ?? "" };
  }

  private async send(request: S3Request): Promise<Response> {
    const { method, content, query = {}, body = null, accepts = [] } = request;
    const { accessKeyId, secretAccessKey, sessionToken } = await this.credentials().catch(
      (error: unknown) => {
        throw this.failure(request, `no credentials (${error})`);
      },
    );

    if (this.signingKeys.size > SIGNING_KEYS_MAX) this.signingKeys.clear();
    const key = content === undefined ? "" : `/${this.prefix}${nameOf(content)}`;
    const { url, headers } = await new AwsV4Signer({
      url: `${this.bucketUrl}${key}?${new URLSearchParams(query)}`,
      method,
      headers: { ...request.headers },
      service: "s3",
      region: this.settings.region,
      accessKeyId,
      secretAccessKey,
      ...(sessionToken !== undefined && { sessionToken }),
      cache: this.signingKeys,
    }).sign();
    // Unsigned, because `fetch` extends this header in a range request.
    headers.set("accept-encoding", "identity");

    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), TIMEOUT_MS);
    const response = await fetch(url, { method, headers, body, redirect: "error", signal: timeout.signal })
      .catch((error: unknown) => {
        throw this.failure(request, `${(error instanceof Error && error.cause) || error}`);
      })
      .finally(() => clearTimeout(timer));

    if (response.ok || accepts.includes(response.status)) return response;
    const code = parseXml(await response.text())("Error/Code");
    throw this.failure(request, [`status ${response.status}`, ...code].join(" "));
  }

  private failure({ method }: S3Request, reason: string): Error {
    return new Error(`${method} ${this.bucketUrl} failed: ${reason}`);
  }
}

/** At least one part. Each is valid only until the next one is requested. */
async function* partsOf(path: string, size: number): AsyncIterable<Uint8Array<ArrayBuffer>> {
  const buffer = new Uint8Array(Math.min(size, PART_BYTES));
  await using handle = await open(path, "r");
  for (let offset = 0; offset === 0 || offset < size; offset += PART_BYTES) {
    const length = Math.min(PART_BYTES, size - offset);
    const { bytesRead } = await handle.read(buffer, 0, length, offset);
    if (bytesRead !== length) throw new Error(`${path} is shorter than ${size} bytes`);
    yield buffer.subarray(0, length);
  }
}
