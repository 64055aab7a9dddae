import { PROGRAM_VERSION, type StateView, unknownVersion } from "@touchmark/state";
import type { Log } from "../telemetry/log.ts";

const LOOK_EVERY_MS = 60_000;
const SAID_EVERY_LOOKS = 60;

/**
 * L-18: members have voted for a version of the state machines that this program doesn't have. At its height the node
 * stops (N-41), so its operator hears of it while there is time.
 */
export class VersionWatch {
  private readonly view: StateView;
  private readonly log: Pick<Log, "warn">;
  private readonly timer: NodeJS.Timeout;
  private looks = 0;

  constructor(view: StateView, log: Pick<Log, "warn">) {
    this.view = view;
    this.log = log;
    this.timer = setInterval(() => this.look(), LOOK_EVERY_MS);
    this.look();
  }

  close(): void {
    clearInterval(this.timer);
  }

  private look(): void {
    const next = unknownVersion(this.view);
    if (next !== undefined && this.looks % SAID_EVERY_LOOKS === 0)
      this.log.warn("a newer program is needed before this height, where this node stops", {
        height: next.from,
        needs: next.version,
        has: PROGRAM_VERSION,
      });
    this.looks = next === undefined ? 0 : this.looks + 1;
  }
}
