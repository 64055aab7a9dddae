import { causeOf, type NodeError } from "../runtime/errors.ts";
import { isOutOfSpace } from "../storage/disk-space.ts";
import type { Log } from "../telemetry/log.ts";

type Closable = { close(): Promise<void> | void } | { stop(): void };

/** N-3: one run of a node. It closes the node's resources in the reverse order of their registration. */
export class Lifecycle {
  private readonly outcome = Promise.withResolvers<NodeError | undefined>();
  /** Resolves when the node has stopped, to the error that stopped it if there was one. */
  readonly ended: Promise<NodeError | undefined> = this.outcome.promise;
  /** Set if the node stopped to be started again in this process, such as after state sync (N-47). */
  wantsRestart = false;
  isRunning = true;
  private readonly log: Log;
  private readonly resources: Closable[] = [];
  private readonly startup = Promise.withResolvers<void>();

  constructor(log: Log) {
    this.log = log;
  }

  add<T extends Closable>(resource: T): T {
    this.resources.unshift(resource);
    return resource;
  }

  /** A stop waits for the end of `start`. Otherwise the resources that open after it would stay open. */
  async start<T>(start: () => Promise<T>): Promise<T> {
    try {
      return await start().finally(this.startup.resolve);
    } catch (error) {
      this.stop();
      throw (await this.ended) ?? error;
    }
  }

  stop(error?: NodeError): void {
    if (!this.isRunning) return;
    this.isRunning = false;
    this.outcome.resolve(this.closeResources().then(() => error));
  }

  restart(): void {
    this.wantsRestart ||= this.isRunning;
    this.stop();
  }

  readonly fail = (error: NodeError): void => {
    const fields = { code: error.code, error: error.message, cause: causeOf(error) };
    // N-553: the supervisor logs a full disk, which is not fatal.
    if (!isOutOfSpace(error)) this.log.error("stopping after a fatal error", fields);
    this.stop(error);
  };

  private async closeResources(): Promise<void> {
    await this.startup.promise;
    for (const it of this.resources.splice(0)) await ("close" in it ? it.close() : it.stop());
  }
}
