import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";

interface Trigger {
  readonly text: string;
  readonly isDelivered: boolean;
  fire(): void;
}

/** Forwards connections to a local port, and simulates outages. */
export class TcpProxy {
  port = 0;
  private readonly server = createServer((client) => this.accept(client));
  private readonly clients = new Set<Socket>();
  private readonly target: number;
  private isCut = false;
  private trigger: Trigger | undefined;

  private constructor(target: number) {
    this.target = target;
  }

  static async start(target: number): Promise<TcpProxy> {
    const proxy = new TcpProxy(target);
    await once(proxy.server.listen(0, "127.0.0.1"), "listening");
    const address = proxy.server.address();
    proxy.port = typeof address === "object" ? (address?.port ?? 0) : 0;
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  /** Ends all connections, and refuses new ones until `restore`. */
  cut(): void {
    this.isCut = true;
    for (const client of this.clients) client.destroy();
  }

  /** Cuts the network when a client sends this text. With `isDelivered`, only the response is lost. */
  cutAt(text: string, { isDelivered }: { readonly isDelivered: boolean }): Promise<void> {
    return new Promise((fire) => {
      this.trigger = { text, isDelivered, fire };
    });
  }

  restore(): void {
    this.trigger = undefined;
    this.isCut = false;
  }

  async stop(): Promise<void> {
    this.cut();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private accept(client: Socket): void {
    if (this.isCut) {
      client.destroy();
      return;
    }
    const upstream = connect(this.target, "127.0.0.1");
    const cutOff = (trigger: Trigger) => {
      this.cut();
      upstream.destroy();
      trigger.fire();
    };
    let fired: Trigger | undefined;
    this.clients.add(client);
    client.on("data", (chunk) => {
      if (this.trigger !== undefined && chunk.includes(this.trigger.text))
        [fired, this.trigger] = [this.trigger, undefined];
      if (fired?.isDelivered === false) cutOff(fired);
      else upstream.write(chunk);
    });
    upstream.on("data", (chunk) => (fired === undefined ? client.write(chunk) : cutOff(fired)));
    client.on("error", () => undefined).on("close", () => this.clients.delete(client) && upstream.destroy());
    upstream.on("error", () => undefined).on("close", () => client.end());
  }
}
