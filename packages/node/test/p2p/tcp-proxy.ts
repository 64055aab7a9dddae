import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

interface Pair {
  readonly near: Socket;
  readonly far: Socket;
}

/** A TCP proxy between two nodes, which can break their connection visibly or silently. */
export class TcpProxy {
  private readonly server: Server;
  private readonly port: number;
  private readonly toPort: number;
  private readonly pairs = new Set<Pair>();
  private isCut = false;
  /** Inbound sockets that wait for `release`. */
  private delayed: Socket[] | undefined;

  private constructor(server: Server, port: number, toPort: number) {
    this.server = server;
    this.port = port;
    this.toPort = toPort;
  }

  static async open(toPort: number): Promise<TcpProxy> {
    const server = createServer({ noDelay: true }, (socket) => proxy.join(socket));
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    const proxy = new TcpProxy(server, (server.address() as AddressInfo).port, toPort);
    return proxy;
  }

  get address(): string {
    return `/ip4/127.0.0.1/tcp/${this.port}`;
  }

  /** The open connections, including those that wait for `release`. */
  get connections(): number {
    return this.pairs.size + (this.delayed?.length ?? 0);
  }

  cut(): void {
    this.isCut = true;
    for (const { near, far } of this.pairs) {
      near.destroy();
      far.destroy();
    }
    this.pairs.clear();
  }

  heal(): void {
    this.isCut = false;
  }

  /** Delays new connections until `release`. */
  hold(): void {
    this.delayed = [];
  }

  /** Returns the number of connections that were waiting. */
  release(): number {
    const delayed = this.delayed ?? [];
    this.delayed = undefined;
    for (const socket of delayed) this.join(socket);
    return delayed.length;
  }

  /** Silently stops all traffic on the current connections, like a pulled cable. */
  freeze(): void {
    for (const { near, far } of this.pairs) {
      for (const socket of [near, far]) {
        socket.unpipe();
        socket.removeAllListeners("close");
        socket.pause();
      }
    }
  }

  /** Closes only the dialler's side. */
  dropNear(): void {
    this.freeze();
    for (const { near } of this.pairs) near.destroy();
  }

  async close(): Promise<void> {
    this.cut();
    this.server.close();
    await once(this.server, "close");
  }

  private join(near: Socket): void {
    if (this.delayed !== undefined) {
      this.delayed.push(near);
      return;
    }
    if (this.isCut) {
      near.destroy();
      return;
    }
    const far = connect({ port: this.toPort, host: "127.0.0.1", noDelay: true });
    const pair = { near, far };
    this.pairs.add(pair);
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      socket.on("error", () => {});
      socket.on("close", () => {
        this.pairs.delete(pair);
        other.destroy();
      });
      socket.pipe(other);
    }
  }
}
