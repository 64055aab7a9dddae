/** Limits the open connections of one port, so that no client can lock out the others. */
import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { ListenerLimits } from "./limits.ts";
import { ReceiveBudgets } from "./receive-budgets.ts";

/** The requests of one connection that may await a response. One read can hold thousands. */
const PIPELINE_MAX = 4;

export interface ConnectionOptions {
  readonly limits: ListenerLimits;
  /** Groups the addresses that share one limit, such as those of an IPv6 /64 network. */
  readonly sourceOf: (address: string) => string;
  readonly isProxy: (address: string) => boolean;
  readonly clientTimePercent?: number | undefined;
}

interface Connection {
  /** The TCP socket. Destroying it also ends a TLS session or handshake. */
  readonly socket: Socket;
  readonly endpoints: string;
  readonly source: string;
  readonly isProxy: boolean;
  /** False for a trusted proxy and for this host. */
  readonly isCharged: boolean;
  /** The requests whose response has not been sent. */
  pending: number;
  /** The response to the latest request. */
  response: ServerResponse | undefined;
  /** The value of a counter when the connection opened or last sent a request. */
  lastUsed: number;
}

/** The same for a TCP socket and the TLS socket on top of it. */
function endpointsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}

/**
 * Whether the client waits for the server. Otherwise the connection is idle, or the client is still sending
 * or reading.
 */
function isBusy({ response }: Connection): boolean {
  return response?.req.complete === true && !response.writableEnded;
}

/**
 * N-141: Accepts a connection, and then closes one if there are too many. The closed connection belongs to
 * the address with the most connections, so an attacker loses its own connections first.
 */
export class ConnectionLimiter {
  private readonly options: ConnectionOptions;
  readonly budgets: ReceiveBudgets;
  private readonly byEndpoints = new Map<string, Connection>();
  private readonly bySource = new Map<string, Set<Connection>>();
  /** Keyed by the socket that requests arrive on, which is the TLS socket if there is one. */
  private readonly bySocket = new WeakMap<Socket, Connection>();
  private uses = 0;

  constructor(options: ConnectionOptions) {
    const { limits, clientTimePercent = 100 } = options;
    this.budgets = new ReceiveBudgets(clientTimePercent / 100, limits.receiveBurstMs);
    this.options = options;
  }

  get size(): number {
    return this.byEndpoints.size;
  }

  /** Call this for each TCP connection, before any TLS handshake. */
  add(socket: Socket, isTls: boolean): void {
    const { limits, sourceOf } = this.options;
    const { remoteAddress } = socket;
    if (remoteAddress === undefined) {
      // The client has already reset the connection.
      socket.destroy();
      return;
    }

    const endpoints = endpointsOf(socket);
    // A client can reuse its port before the close event of its previous connection is delivered.
    const previous = this.byEndpoints.get(endpoints);
    if (previous !== undefined) this.close(previous);

    const source = sourceOf(remoteAddress);
    const isProxy = this.options.isProxy(remoteAddress);
    const isCharged = !isProxy && remoteAddress !== socket.localAddress;
    if (isCharged && !this.budgets.admit(source, isTls)) {
      socket.destroy();
      return;
    }

    const connection = {
      socket,
      endpoints,
      source,
      isProxy,
      isCharged,
      pending: 0,
      response: undefined,
      lastUsed: this.uses,
    };
    this.uses++;

    const ofSource = this.bySource.getOrInsertComputed(source, () => new Set());
    ofSource.add(connection);
    this.byEndpoints.set(endpoints, connection);
    socket.once("close", () => this.close(connection));

    if (!isProxy && ofSource.size > limits.connectionsPerClient) this.evictOneOf(ofSource);
    else if (this.size > limits.connections) this.evictOneOf(this.byEndpoints.values());
  }

  /** Call this with the socket that requests will arrive on, after any TLS handshake. */
  onReady(socket: Socket): void {
    const connection = this.byEndpoints.get(endpointsOf(socket));
    if (connection === undefined) return;
    this.bySocket.set(socket, connection);
    if (!connection.isCharged) return;
    // Each other connection of the address may have as much input waiting.
    this.budgets.meter(connection.source, socket, () => {
      for (const it of this.bySource.get(connection.source) ?? []) this.close(it);
    });
  }

  /** Call this when the headers of a request have arrived. Returns false if it has closed the connection. */
  admit(response: ServerResponse): boolean {
    const { socket } = response.req;
    const connection = this.bySocket.get(socket);
    if (connection === undefined || ++connection.pending > PIPELINE_MAX) {
      if (connection?.isCharged) this.budgets.chargeDropped(connection.source);
      socket.destroy();
      return false;
    }
    response.on("finish", () => connection.pending--);
    connection.response = response;
    connection.lastUsed = this.uses++;
    return true;
  }

  closeAll(): void {
    for (const connection of this.byEndpoints.values()) this.close(connection);
  }

  private evictOneOf(candidates: Iterable<Connection>): void {
    let victim: Connection | undefined;
    for (const it of candidates) if (victim === undefined || this.compare(it, victim) < 0) victim = it;
    if (victim !== undefined) this.close(victim);
  }

  /** Negative if `a` is evicted before `b`. */
  private compare(a: Connection, b: Connection): number {
    return (
      this.shareOf(b) - this.shareOf(a) || Number(isBusy(a)) - Number(isBusy(b)) || a.lastUsed - b.lastUsed
    );
  }

  /** The number of connections from the same client. Each connection of a proxy counts as a separate client. */
  private shareOf({ source, isProxy }: Connection): number {
    return isProxy ? 1 : (this.bySource.get(source)?.size ?? 0);
  }

  /** Safe to call twice. */
  private close(connection: Connection): void {
    const { socket, endpoints, source } = connection;
    const ofSource = this.bySource.get(source);
    if (ofSource?.delete(connection) !== true) return;
    if (ofSource.size === 0) this.bySource.delete(source);
    this.byEndpoints.delete(endpoints);
    socket.destroy();
  }
}
