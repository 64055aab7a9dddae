/** Single transfers at 100 per second, with the times at which the client sent them and saw them become final. */
import { atTurn } from "../figure.ts";
import type { Driver } from "../net/method.ts";
import { until } from "../until.ts";

const GAP_MS = 10;

interface Transfer {
  readonly sentAt: number;
  finalAt: number | undefined;
}

export class SteadyStream {
  /** The validators that receive new transfers, in turn. */
  receivers: readonly number[];
  private readonly driver: Driver;
  private readonly transfers: Transfer[] = [];
  private readonly requests: Promise<void>[] = [];
  private readonly waitMsMax: number;
  private isStopped = false;

  constructor(driver: Driver, receivers: readonly number[], waitMsMax: number) {
    this.driver = driver;
    this.receivers = receivers;
    this.waitMsMax = waitMsMax;
    void this.sendOnSchedule();
  }

  stop(): void {
    this.isStopped = true;
  }

  /** Waits until the transfers so far and the next one are final. Throws if one fails or takes too long. */
  async untilCaughtUp(): Promise<void> {
    const count = this.requests.length;
    while (!this.isStopped && this.requests.length === count) await until(performance.now() + GAP_MS);

    const deadline = Promise.withResolvers<never>();
    const problem = `The chain has stopped: transfers are not final after ${this.waitMsMax} ms.`;
    const timer = setTimeout(() => deadline.reject(new Error(problem)), this.waitMsMax);
    await Promise.race([Promise.all(this.requests), deadline.promise]).finally(() => clearTimeout(timer));
  }

  /** The number of transfers that were both sent and final within the interval. */
  countCompleted(from: number, to: number): number {
    return this.transfers.filter(({ sentAt, finalAt = to }) => sentAt >= from && finalAt < to).length;
  }

  /** The longest time without a final transfer, between `from` and the last final transfer. */
  longestPauseAfter(from: number): number {
    const times = this.transfers.flatMap((it) => it.finalAt ?? []).filter((it) => it > from);
    times.sort((a, b) => a - b);

    return Math.max(...times.map((time, at) => time - (times[at - 1] ?? from)));
  }

  private async sendOnSchedule(): Promise<void> {
    const startedAt = performance.now();
    for (let number = 0; !this.isStopped; number++) {
      const request = this.send(number);
      // `untilCaughtUp` throws the error.
      request.catch(() => undefined);
      this.requests.push(request);

      await until(startedAt + (number + 1) * GAP_MS);
    }
  }

  private async send(number: number): Promise<void> {
    // A batch of one, because CometBFT limits the number and the duration of waits for single transfers.
    const submit = this.driver.prepareBatch([number], atTurn(this.receivers, number));
    const transfer: Transfer = { sentAt: performance.now(), finalAt: undefined };
    this.transfers.push(transfer);

    await submit();
    transfer.finalAt = performance.now();
  }
}
