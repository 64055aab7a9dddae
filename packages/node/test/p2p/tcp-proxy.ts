import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

interface Pair {
  readonly near: Socket;
  readonly far: Socket;
}

/** Stands between two nodes on the loopback, so that what joins them can be cut, with notice or without. */
export class TcpProxy {
  private readonly server: Server;
  private readonly port: number;
  private readonly toPort: number;
  private readonly pairs = new Set<Pair>();
  private isCut = false;
  /** Those who dialled and have to wait. */
  private held: Socket[] | undefined;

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

  /** Whoever dials from now on waits until it is released. */
  hold(): void {
    this.held = [];
  }

  /** How many were waiting. */
  release(): number {
    const held = this.held ?? [];
    this.held = undefined;
    for (const socket of held) this.join(socket);
    return held.length;
  }

  /** Nothing passes any more on what is connected now, and nobody is told, as where a cable is pulled. */
  freeze(): void {
    for (const { near, far } of this.pairs) {
      for (const socket of [near, far]) {
        socket.unpipe();
        socket.removeAllListeners("close");
        socket.pause();
      }
    }
  }

  /** Only whoever dialled is told that the connection is gone. */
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
    if (this.held !== undefined) {
      this.held.push(near);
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
