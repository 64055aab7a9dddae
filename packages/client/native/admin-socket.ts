/**
 * The client side of a node's admin socket. A connection carries one request and one response, each a line of
 * JSON. The response is `{ result }` or `{ error: { code, at, detail } }`. Lines of `{ progress }` may precede it.
 */

import { existsSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import type { Json } from "@touchmark/core";
import { adminSocketPath } from "@touchmark/light/native";

const RESPONSE_BYTES_MAX = 64 * 1024 * 1024;
/** Admits no control characters, because the text is printed to a terminal. */
const PROGRESS_LINE = /^\{"progress":"([ -~]*)"\}$/;

/** The home of the node that runs as a systemd service. */
export const SERVICE_HOME = "/var/lib/touchmark";

/** Whether the directory is a node's home that this user can read. */
export function isNodeHome(home: string): boolean {
  return existsSync(join(home, "config", "config.toml"));
}

/** The node to examine if the user names none: the one in the default home, or else the service's. */
export function findNodeHome(defaultHome: string, serviceHome = SERVICE_HOME): string {
  return !isNodeHome(defaultHome) && existsSync(serviceHome) ? serviceHome : defaultHome;
}

/** The file to which a node writes the URL of its API when it starts. */
export function apiUrlPath(home: string): string {
  return join(home, "data", "api.url");
}

/** Reads the first line that `skip` does not consume, up to a newline, the end of the stream or the size limit. */
export function readLine(
  socket: Socket,
  maxBytes: number,
  skip?: (line: string) => boolean,
): Promise<string> {
  return new Promise((resolve, reject) => {
    let line = "";
    const finish = (): void => {
      socket.off("data", append);
      resolve(line);
    };
    const append = (chunk: string): void => {
      const [first, ...rest] = chunk.split("\n");
      line += first;
      while (rest.length > 0 && skip?.(line)) line = rest.shift() ?? "";
      if (rest.length > 0 || line.length > maxBytes) finish();
    };
    socket.setEncoding("utf8").on("data", append).once("end", finish).on("error", reject);
  });
}

/** Returns undefined if the socket cannot be opened, and null if the node closes it without a response. */
export async function sendAdminRequest(
  home: string,
  request: object,
  signal?: AbortSignal,
  onProgress?: (line: string) => void,
): Promise<Json | undefined> {
  const socket = connect({ path: adminSocketPath(home), ...(signal && { signal }) });
  const isConnected = await new Promise<boolean>((resolve) => {
    socket.once("connect", () => resolve(true)).once("error", () => resolve(false));
  });
  if (!isConnected) return undefined;
  socket.end(`${JSON.stringify(request)}\n`);
  const response = await readLine(socket, RESPONSE_BYTES_MAX, (line) => {
    const progress = PROGRESS_LINE.exec(line)?.[1];
    if (progress !== undefined) onProgress?.(progress);
    return progress !== undefined;
  });
  return JSON.parse(response || "null");
}
