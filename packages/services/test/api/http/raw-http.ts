/** Clients that control what `fetch` does not: the source address, the Host header and the bytes on the wire. */
import { get as httpGet } from "node:http";
import { get as httpsGet, type RequestOptions } from "node:https";
import { connect, type Socket } from "node:net";
import { onTestFinished } from "vitest";

/** Sends a GET request on a new connection. */
export function statusOf(url: string, options: RequestOptions = {}): Promise<number | undefined> {
  const get = url.startsWith("https:") ? httpsGet : httpGet;
  return new Promise((resolve, reject) => {
    get(url, { agent: false, ...options }, (response) => {
      response.resume();
      resolve(response.statusCode);
    }).on("error", reject);
  });
}

export interface RawConnection {
  readonly socket: Socket;
  received: string;
  /** True once the server has closed or reset the connection. */
  isClosed: boolean;
}

/** Connects from the given address and sends the text. Like an attacker, it never closes its own side. */
export function openRaw(port: number, localAddress: string, text = ""): Promise<RawConnection> {
  const socket = connect({ port, host: "127.0.0.1", localAddress, allowHalfOpen: true });
  const connection: RawConnection = { socket, received: "", isClosed: false };
  onTestFinished(() => void socket.destroy());
  socket.setEncoding("utf8").on("data", (chunk: string) => {
    connection.received += chunk;
  });
  return new Promise((resolve) => {
    const onClosed = (): void => {
      connection.isClosed = true;
      resolve(connection);
    };
    socket.on("end", onClosed).on("error", onClosed);
    socket.once("connect", () => socket.write(text, () => resolve(connection)));
  });
}

/** The request line and headers of a request. */
export function head(requestLine: string, ...headers: readonly string[]): string {
  return [`${requestLine} HTTP/1.1`, "host: localhost", ...headers, "", ""].join("\r\n");
}

/** The header of a TLS record that announces a handshake message of 512 bytes. */
export const TLS_RECORD_START = "\u0016\u0003\u0001\u0002\u0000";

/** Options for `expect.poll` under which the speed of the host does not decide a test. */
export const EVENTUALLY = { timeout: 20_000, interval: 5 };
