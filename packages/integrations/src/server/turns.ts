/** Shares the server's thread between API keys and anonymous addresses, with the scheduler of a node (N-100). */
import type { Fetch } from "@touchmark/client";
import { nodeFetch } from "@touchmark/client/native";
import {
  currentCharge,
  inTurn,
  type Payer,
  Scheduler,
  type SchedulerClock,
} from "@touchmark/client/native/scheduler";

/** An API key counts as active for this long after each of its requests. */
const ACTIVE_MS = 200;
/**
 * The part of the thread that a caller may use while another API key is active. Going first is not enough for
 * that key, because its request also needs the thread and the node after each wait.
 */
const CONTENDED_SHARE = 0.2;
/** The charges for receiving a request, which the scheduler cannot measure. */
const RECEIVE_MS = { request: 0.3, byte: 3e-6 };
/** The charge for a call to the node, whose socket the scheduler cannot measure either. */
const NODE_CALL_MS = 0.3;

/** Each call to the node waits for a turn, so that a caller's started requests also keep to its share. */
export const fetchInTurn: Fetch = async (url, options) => {
  // If the turn does not come in time, the call goes ahead, because the request may already have had effects.
  await inTurn("api", () => currentCharge()?.(NODE_CALL_MS)).catch(() => undefined);
  return await nodeFetch(url, options);
};

export interface Caller {
  /** The name of its valid API key. */
  readonly key: string | undefined;
  readonly network: string;
}

export class Turns {
  private readonly scheduler: Scheduler;
  /** When each active API key stops being active. */
  private readonly activeUntil = new Map<string, number>();

  constructor(clock?: SchedulerClock) {
    this.scheduler = new Scheduler(clock && { clock });
  }

  /** Waits for the caller's turn to send a body of this size. A request that is then refused has also paid. */
  async admit(caller: Caller, bodyBytes: number): Promise<void> {
    if (caller.key !== undefined) this.activeUntil.set(caller.key, this.scheduler.clock.now() + ACTIVE_MS);
    await this.run(caller, () => currentCharge()?.(RECEIVE_MS.request + RECEIVE_MS.byte * bodyBytes));
  }

  /** Starts `work` in the caller's turn, and charges for its time on this thread. Its waits are free. */
  async run({ key, network }: Caller, work: () => unknown): Promise<void> {
    const payer: Payer =
      key === undefined ? { group: "anonymous", id: network } : { group: `key ${key}`, id: key };
    await this.scheduler.run(payer, work, this.isOtherKeyActive(key) ? CONTENDED_SHARE : 1);
  }

  private isOtherKeyActive(key: string | undefined): boolean {
    for (const [other, until] of this.activeUntil) {
      if (until <= this.scheduler.clock.now()) this.activeUntil.delete(other);
      else if (other !== key) return true;
    }
    return false;
  }
}
