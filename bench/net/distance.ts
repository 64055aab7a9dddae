import { createConnection, createServer, type Server, type Socket } from "node:net";
import type { Network } from "../../test/support/network.ts";
import type { Bench, Context, FigureKind, Measured } from "../figure.ts";
import { Floors, type Measuring, VERIFIED_BY_TWO } from "./floors.ts";
import { type Between, Load, NODES } from "./load.ts";
import { quantile } from "./node-figures.ts";

/**
 * What distance costs: four validators as processes, each of which is reached through a port that hands everything on
 * so much later. It needs no rights and no help of the system, which few machines give to a bench.
 */
const DELAYS_MS = [0, 20, 100] as const;
const LISTENS_AT = 1;
const LOCAL = "127.0.0.1";
/** Finality takes as many messages in a row (`Floors`). */
const MESSAGES = 6;

class Distance implements Between {
  /** A free one. */
  readonly port = 5;
  delayMs = 0;
  private readonly servers: Server[] = [];

  async open(network: Network): Promise<void> {
    for (let i = 0; i < NODES; i++) {
      const server = createServer((near) => {
        const far = createConnection(network.portOf(i) + LISTENS_AT, LOCAL);
        this.join(near, far);
        this.join(far, near);
      });
      this.servers.push(server);
      await new Promise<void>((resolve) => server.listen(network.portOf(i) + this.port, LOCAL, resolve));
    }
  }

  /** Timers of one length end in their order, so the bytes stay in theirs. */
  private join(from: Socket, to: Socket): void {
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

async function measureAt(
  { load, floors }: Measuring,
  delayMs: number,
  { inputs }: Context,
): Promise<readonly Measured[]> {
  const lone = Math.ceil(inputs / 128);
  const [ours, least]: [number[], number[]] = [[], []];
  for (let i = 0; i < lone; i++) {
    ours.push(await load.end(load.transfer(i), i));
    least.push(await floors.finality());
  }
  const count = inputs;
  await load.sustain(Math.ceil(count / 2));
  return [
    { value: quantile(ours, 0.5), floor: quantile(least, 0.5) + MESSAGES * delayMs },
    { value: (await load.most(count)).rate, floor: await floors.verified() },
  ];
}

function kindsOf(delayMs: number): readonly FigureKind[] {
  const name = `net.apart-${delayMs}ms`;
  return [
    { bench: `${name}.latency`, unit: "ms", floorIs: "six durable messages in a row, each so late" },
    {
      bench: `${name}.most`,
      unit: "tx/s",
      floorIs: VERIFIED_BY_TWO,
    },
  ];
}

export const distanceBench: Bench = {
  isOnce: true,
  kinds: DELAYS_MS.flatMap(kindsOf),
  async run(context) {
    const distance = new Distance();
    const load = await Load.begin({ between: distance });
    const floors = new Floors(load.network.directory, context);
    try {
      const measured: Measured[] = [];
      for (const delayMs of DELAYS_MS) {
        distance.delayMs = delayMs;
        measured.push(...(await measureAt({ load, floors }, delayMs, context)));
      }
      return measured;
    } finally {
      floors.close();
      await load.stop();
      distance.close();
    }
  },
};
