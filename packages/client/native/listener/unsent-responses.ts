import type { ServerResponse } from "node:http";

/** N-141: a response stays in memory until its client reads it, so their total size needs a limit. */
export class UnsentResponses {
  private readonly bytesMax: number;
  /** Oldest first, which is the order of insertion. */
  private readonly responses = new Map<ServerResponse, { readonly source: string; readonly bytes: number }>();
  private bytes = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  add(response: ServerResponse, source: string, bytes: number): void {
    if (response.req.socket.destroyed) return;
    // Space is made first, so that no response is too large to be sent.
    while (this.bytes > 0 && this.bytes + bytes > this.bytesMax) this.evictOne(new Map([[source, bytes]]));
    this.responses.set(response, { source, bytes });
    this.bytes += bytes;
    response.once("close", () => this.remove(response));
  }

  /** Drops the oldest response of the address with the most bytes. `totals` starts with the new response. */
  private evictOne(totals: Map<string, number>): void {
    const totalOf = (source: string) => totals.get(source) ?? 0;
    for (const { source, bytes } of this.responses.values()) totals.set(source, totalOf(source) + bytes);
    const [victim] = [...this.responses].reduce((a, b) =>
      totalOf(b[1].source) > totalOf(a[1].source) ? b : a,
    );
    this.remove(victim);
    victim.req.socket.destroy();
  }

  private remove(response: ServerResponse): void {
    this.bytes -= this.responses.get(response)?.bytes ?? 0;
    this.responses.delete(response);
  }
}
