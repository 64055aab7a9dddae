import type { ConsensusLoop } from "../consensus/loop.ts";
import type { ExecutorThread } from "../execution/executor-thread.ts";
import type { Log } from "../telemetry/log.ts";

interface TreePauseOptions {
  readonly executor: Pick<ExecutorThread, "onWaitingForTree" | "whenDurable">;
  readonly loop: Pick<ConsensusLoop, "isRunning" | "stop">;
  readonly log: Pick<Log, "warn">;
  restart(reason: string): void;
}

/**
 * T-18: a block can wait for hours for the tree of a new ledger secret. The replica cannot vote meanwhile, and would
 * queue every later block in memory, so it stops until the tree is durable.
 */
export function pauseForTree({ executor, loop, log, restart }: TreePauseOptions): void {
  executor.onWaitingForTree = (entries, total) => {
    log.warn("paused to build the state tree of the new ledger secret", { entries, total });
    // A node that has halted must not restart.
    if (!loop.isRunning) return;
    loop.stop();
    executor.whenDurable(() => restart("the state tree of the new ledger secret is complete; restarting"));
  };
}
