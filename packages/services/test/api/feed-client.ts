import { get, type IncomingMessage } from "node:http";

export interface ReceivedEvent {
  readonly id: string;
  readonly data: Readonly<Record<string, unknown>>;
}

/** An event feed client that tracks its cursor like `EventSource`, by the last `id` received. */
export class FeedClient {
  readonly received: ReceivedEvent[] = [];
  lastId: string;
  private readonly url: string;
  private response: IncomingMessage | undefined;
  private text = "";

  constructor(url: string, lastId: string) {
    this.url = url;
    this.lastId = lastId;
  }

  /** Reads until the connection ends or `until` returns true after a chunk. */
  async read(until: () => boolean, { byHeader = false } = {}): Promise<void> {
    this.text = "";
    const path = byHeader ? "/v1/events" : `/v1/events?from=${this.lastId}`;
    const headers = byHeader ? { "last-event-id": this.lastId } : {};
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(`${this.url}${path}`, { headers, agent: false }, resolve).once("error", reject);
    });
    this.response = response;
    response.setEncoding("utf8");
    await new Promise<void>((resolve) => {
      response.once("close", resolve);
      response.once("error", () => resolve());
      response.on("data", (chunk: string) => {
        if (response.destroyed) return;
        this.parse(chunk);
        if (until()) this.disconnect();
      });
    });
  }

  disconnect(): void {
    this.response?.destroy();
  }

  /** Parses complete messages and buffers the rest. */
  private parse(chunk: string): void {
    const messages = `${this.text}${chunk}`.split("\n\n");
    this.text = messages.pop() ?? "";
    for (const message of messages) {
      const fields = new Map(
        message.split("\n").map((line) => {
          const at = line.indexOf(": ");
          return [line.slice(0, at), line.slice(at + 2)] as const;
        }),
      );
      const id = fields.get("id");
      const data = fields.get("data");
      if (id !== undefined) this.lastId = id;
      if (id !== undefined && data !== undefined) this.received.push({ id, data: JSON.parse(data) });
    }
  }
}
