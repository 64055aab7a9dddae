/** Bugs that the simulation must find. Each disables one check of the real module. */
import { certificateVerifier } from "@touchmark/client/light";
import { type Fields, must, Nanos, type TupleOf } from "@touchmark/core";
import {
  type Context,
  channelAnchors,
  channelPools,
  createRegistry,
  MODULES,
  type Operation,
  receivedTransfers,
  sentTransfers,
} from "@touchmark/state";
import { NATIVE_CRYPTO } from "../../support/memory-chain.ts";
import { simulateChannels } from "./simulation.ts";
import type { Mode, PlantedFault } from "./world.ts";

const channelsModule = must(
  MODULES.find((it) => it.name === "channels"),
  "the channels module",
);
const { operations } = channelsModule;

/** Runs `tamper` before the operation. */
function tampered<F extends Fields>(
  operation: Operation<F>,
  tamper: (ctx: Context, fields: TupleOf<F>) => void,
): PlantedFault {
  const run = (ctx: Context, fields: TupleOf<F>) => {
    tamper(ctx, fields);
    operation.run(ctx, fields);
  };
  const faulty = {
    ...channelsModule,
    operations: { ...operations, [operation.name]: { ...operation, run } },
  };
  return { registry: createRegistry(MODULES.map((it) => (it === channelsModule ? faulty : it))) };
}

/** Verifies the signatures, but takes the signers for the whole set. */
function shortQuorum(): PlantedFault {
  const real = certificateVerifier(NATIVE_CRYPTO);
  const isSigned: typeof real.isSigned = ({ chainId, epoch, validators }, certificate) => {
    const signing = validators.filter((_, i) => certificate.signers.some((it) => it.validator === i));
    const signers = certificate.signers.map((it, validator) => ({ ...it, validator }));
    return real.isSigned({ chainId, epoch, validators: signing }, { ...certificate, signers });
  };
  return { certificates: { ...real, isSigned } };
}

interface Planted {
  readonly name: string;
  readonly mode: Mode;
  readonly plant: () => PlantedFault;
  /** The violation that the checker must report. */
  readonly violation: RegExp;
  /** Whether CI plants it too. `pnpm test:long` plants every fault. */
  readonly isQuick: boolean;
}

export const PLANTED_FAULTS: readonly Planted[] = [
  {
    name: "delivery ignores the marker",
    mode: "minority",
    plant: () =>
      tampered(operations["channel.receive"], (ctx, { channel, seq }) =>
        ctx.remove(receivedTransfers, { channel, seq }),
      ),
    violation: /applied twice/,
    isQuick: true,
  },
  {
    name: "a refund ignores the destination's time",
    mode: "minority",
    plant: () =>
      tampered(operations["channel.refund"], (ctx, { channel, seq }) => {
        const key = { channel, seq };
        ctx.put(sentTransfers, key, { ...ctx.require(sentTransfers, key), deadline: Nanos.of(0n) });
      }),
    violation: /both applied and refunded/,
    isQuick: true,
  },
  {
    name: "a withdrawal ignores the size of the pool",
    mode: "all",
    plant: () =>
      tampered(operations["channel.receive"], (ctx, { channel, transfer: { currency, amount } }) => {
        const pool = ctx.get(channelPools, { channel, currency });
        if (pool !== undefined && pool.amount < amount)
          ctx.put(channelPools, { channel, currency }, { ...pool, amount });
      }),
    violation: /the pool of supply was exceeded/,
    isQuick: true,
  },
  {
    name: "a certificate needs no quorum",
    mode: "minority",
    plant: shortQuorum,
    violation: /violation: a forged|never sent|never applied|falsely closed|both applied and refunded/,
    isQuick: true,
  },
  {
    name: "a request to close ignores the anchor's time",
    mode: "minority",
    plant: () =>
      tampered(operations["channel.requestClose"], (ctx, { channel }) =>
        ctx.put(channelAnchors, channel, { ...ctx.require(channelAnchors, channel), time: Nanos.of(0n) }),
      ),
    violation: /closure of a channel with a recent anchor/,
    isQuick: false,
  },
];

const SEEDS_MAX = 20;

/** Runs one seed after another with the fault. Rejects with the first violation. */
export async function simulateWithFault({ mode, plant }: Planted, steps: number): Promise<void> {
  const fault = plant();
  for (let seed = 1; seed <= SEEDS_MAX; seed++) await simulateChannels({ seed, mode, steps, fault });
}
