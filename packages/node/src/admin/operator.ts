import { bytesToHex } from "@touchmark/core";
import type { NodeStatus } from "../api/ports.ts";
import type { HomePaths } from "../config/home.ts";
import type { ExecutorThread } from "../execution/executor-thread.ts";
import type { Log } from "../telemetry/log.ts";
import { dumpOf } from "./dump.ts";
import { OperatorLink } from "./operator-link.ts";
import { UpkeepThreads } from "./upkeep-thread.ts";

export interface OperatorParts {
  readonly paths: HomePaths;
  readonly executor: ExecutorThread;
  readonly log: Log;
  status(): NodeStatus;
  metrics(): string;
}

/** N-111: what the programs of a home's owner ask of the node that runs there. */
export class Operator {
  private readonly threads: UpkeepThreads;
  private readonly link: OperatorLink | undefined;

  private constructor(threads: UpkeepThreads, link: OperatorLink | undefined) {
    this.threads = threads;
    this.link = link;
  }

  /** A node that can't be asked so runs all the same. */
  static async start({ paths, executor, log, status, metrics }: OperatorParts): Promise<Operator> {
    const threads = new UpkeepThreads();
    const listening = OperatorLink.listen(paths.operatorLink, (ask) => {
      if (ask.kind !== "dump")
        return threads.run({ ...ask, home: paths.home }, (question) => executor.serve(question));
      const { key, genesis, ...rest } = status();
      const told = { ...rest, key: bytesToHex(key), genesis: bytesToHex(genesis) };
      const running = { status: told, metrics: metrics(), lines: log.lines };
      return Promise.resolve(dumpOf(paths, executor.reader, running));
    });
    const link = await listening.catch((error: unknown) => {
      log.warn("the operator's programs can't reach this node", { what: `${error}` });
      return undefined;
    });
    return new Operator(threads, link);
  }

  async close(): Promise<void> {
    await this.link?.close();
    await this.threads.stop();
  }
}
