import { createConnection, createServer, type Server, type Socket } from "node:net";
import { quantile } from "@touchmark/report";
import type { TestNetwork } from "../../test/support/network.ts";
import { type Bench, type Context, type FigureKind, type Measured, measureIfWanted } from "../figure.ts";
import { type Setup, VERIFIED_BY_TWO, withNetwork } from "./baselines.ts";
import type { NetworkProxy } from "./load.ts";
import { viewChangesKind } from "./view-changes.ts";

/**
 * Measures validators with added network delay. Each node is reached through a TCP proxy that delays all
 * data, which needs no special privileges.
 */
const DELAYS_MS = [0, 20, 100] as const;
const P2P_PORT_OFFSET = 1;
const LOCAL = "127.0.0.1";
/** The number of consecutive messages needed for finality. */
const MESSAGES = 6;

export class DelayProxy implements NetworkProxy {
  /** A port offset that nodes do not use. */
  readonly port = 5;
  delayMs = 0;
  private readonly servers: Server[] = [];

  async open(network: Pick<TestNetwork, "portOf">, nodes: number): Promise<void> {
    for (let i = 0; i < nodes; i++) {
      const server = createServer((incoming) => {
        const outgoing = createConnection(network.portOf(i) + P2P_PORT_OFFSET, LOCAL);
        this.forward(incoming, outgoing);
        this.forward(outgoing, incoming);
      });
      this.servers.push(server);
      await new Promise<void>((resolve) => server.listen(network.portOf(i) + this.port, LOCAL, resolve));
    }
  }

  /** Timers of equal duration fire in order, so the bytes stay in order. */
  private forward(from: Socket, to: Socket): void {
    from.setNoDelay(true);
    from.on("data", (bytes) => {
      if (this.delayMs === 0) to.write(bytes);
      else setTimeout(() => to.write(bytes), this.delayMs);
    });
    from.on("close", () => to.destroy());
    from.on("error", () => to.destroy());
  }

  close(): void {
    for (const server of this.servers) server.close();
  }
}

async function measureLatency(
  { load, baselines }: Setup,
  delayMs: number,
  { inputs }: Context,
): Promise<readonly Measured[]> {
  const samples = Math.ceil(inputs / 128);
  const ours: number[] = [];
  const baselineMs: number[] = [];
  for (let i = 0; i < samples; i++) {
    ours.push(await load.submit(load.transfer(i), i));
    baselineMs.push(await baselines.finality());
  }
  return [{ value: quantile(ours, 0.5), baseline: quantile(baselineMs, 0.5) + MESSAGES * delayMs }];
}

async function measurePeak({ load, baselines }: Setup, { inputs }: Context): Promise<readonly Measured[]> {
  await load.sustain(Math.ceil(inputs / 2));
  return [{ value: (await load.findPeak(inputs)).rate, baseline: await baselines.verified() }];
}

function kindsOf(delayMs: number): readonly [latency: FigureKind, peak: FigureKind] {
  const name = `net.apart-${delayMs}ms`;
  return [
    {
      bench: `${name}.latency`,
      unit: "ms",
      baselineLabel: "six consecutive durable messages with the same delay",
    },
    {
      bench: `${name}.peak`,
      unit: "tx/s",
      baselineLabel: VERIFIED_BY_TWO,
    },
  ];
}

export const delayBench: Bench = {
  isOnce: true,
  kinds: [...DELAYS_MS.flatMap(kindsOf), viewChangesKind("net.apart")],
  run(context) {
    const proxy = new DelayProxy();
    const measure = async (setup: Setup) => {
      const measured: Measured[] = [];
      for (const delayMs of DELAYS_MS) {
        proxy.delayMs = delayMs;
        const [latency, peak] = kindsOf(delayMs);
        measured.push(
          ...(await measureIfWanted(context, [latency.bench], () => measureLatency(setup, delayMs, context))),
          ...(await measureIfWanted(context, [peak.bench], () => measurePeak(setup, context))),
        );
      }
      return measured;
    };
    return withNetwork(context, measure, { proxy }).finally(() => proxy.close());
  },
};
