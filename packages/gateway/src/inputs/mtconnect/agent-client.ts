/** The requests of the MTConnect REST protocol: `probe`, `current` and `sample`. */
import { childAt, descendants, parseXml, type XmlElement } from "@touchmark/standards";
import { chooseDevice, type Device, readDevices } from "./devices.ts";
import { readStreams, type SequencedReading, type Streams } from "./streams.ts";

export const DOCUMENT_BYTES_MAX = 16 * 1024 * 1024;
const REQUEST_TIMEOUT_MS = 30_000;
const PAGE_SIZE_MAX = 1_000;
const ERROR_LENGTH_MAX = 200;

/** The agent's buffer does not hold the requested sequence number. */
export class OutOfRangeError extends Error {}

/** The observations of one device. */
export interface Page extends Omit<Streams, "devices"> {
  readonly readings: readonly SequencedReading[];
}

async function download(
  url: string,
  stop: AbortSignal,
): Promise<{ readonly status: number; readonly body: Buffer }> {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(REQUEST_TIMEOUT_MS)]);
  try {
    const headers = { accept: "application/xml, text/xml" };
    // A redirect would let a machine send requests to services that only the gateway can reach.
    const response = await fetch(url, { signal, headers, redirect: "error" });
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of response.body ?? []) {
      size += chunk.length;
      if (size > DOCUMENT_BYTES_MAX) {
        throw new Error(`the response is larger than ${DOCUMENT_BYTES_MAX} bytes`);
      }
      chunks.push(chunk);
    }
    return { status: response.status, body: Buffer.concat(chunks) };
  } catch (error) {
    const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
    throw new Error(`cannot read ${url}: ${cause instanceof Error ? cause.message : cause}`, {
      cause: error,
    });
  }
}

/** Agents differ in the HTTP status that they send with an MTConnectError, so the document decides. */
async function request(url: string, signal: AbortSignal): Promise<XmlElement> {
  const { status, body } = await download(url, signal);
  if (status !== 200 && !body.includes("MTConnectError")) {
    throw new Error(`${url} answered with HTTP status ${status}`);
  }
  const root = parseXml(url, body);
  if (root.name !== "MTConnectError") return root;
  const error = descendants(root, "Error")[0] ?? childAt(root, "Errors")?.children[0];
  const code = error?.attributes.get("errorCode") ?? error?.name;
  const message = `${url} answered with the error ${`${code}: ${error?.text}`.slice(0, ERROR_LENGTH_MAX)}`;
  throw code === "OUT_OF_RANGE" || code === "OutOfRange" ? new OutOfRangeError(message) : new Error(message);
}

export class AgentClient {
  private readonly url: string;
  private readonly device: Device;
  private readonly pageSize: number;
  private readonly signal: AbortSignal;

  private constructor(url: string, device: Device, pageSize: number, signal: AbortSignal) {
    this.url = `${url}/${encodeURIComponent(device.name)}`;
    this.device = device;
    this.pageSize = pageSize;
    this.signal = signal;
  }

  static async probe(url: string, deviceName: string | undefined, signal: AbortSignal): Promise<AgentClient> {
    const source = `${url}/probe`;
    const root = await request(source, signal);
    const device = chooseDevice(source, readDevices(source, root), deviceName);
    // An agent rejects a count that is larger than its buffer.
    const bufferSize = Number(childAt(root, "Header")?.attributes.get("bufferSize"));
    const pageSize = bufferSize > 1 ? Math.min(PAGE_SIZE_MAX, Math.floor(bufferSize) - 1) : PAGE_SIZE_MAX;
    return new AgentClient(url, device, pageSize, signal);
  }

  /** The latest observation of each data item. */
  current(): Promise<Page> {
    return this.page("current");
  }

  /** Without `from`, the page starts at the oldest observation in the agent's buffer. */
  sample(from?: bigint): Promise<Page> {
    return this.page(`sample?${from === undefined ? "" : `from=${from}&`}count=${this.pageSize}`);
  }

  private async page(path: string): Promise<Page> {
    const url = `${this.url}/${path}`;
    const { devices, ...header } = readStreams(url, await request(url, this.signal), this.device);
    return { ...header, readings: devices.find((it) => it.name === this.device.name)?.readings ?? [] };
  }
}
