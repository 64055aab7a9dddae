import { runNode } from "@touchmark/operator";
import { afterEach, expect, test } from "vitest";
import { RAISED_BUDGET, TestNetwork } from "../../support/network.ts";
import { prepareNetwork } from "./support/fault-network.ts";
import { expectNoLoss } from "./support/kills.ts";

const BREAK_API = new URL("./support/break-api.ts", import.meta.url);
const FAULTS = [
  { signal: "SIGUSR2", cause: "the thread exited" },
  { signal: "SIGURG", cause: "MiB of memory" },
] as const;

afterEach(() => TestNetwork.stopAll());

test("N-660 all API threads are killed and run out of memory under load, and return with no payment lost", async ({
  annotate,
}) => {
  // With two validators, every block needs the votes of both.
  const network = await prepareNetwork({ validators: 2, parameters: RAISED_BUDGET });
  const { validators } = network;
  const viewChanges = () =>
    Promise.all(validators.map((it) => network.metric(it, /events_total.*"viewChange"/)));
  await expectNoLoss(network, {
    clients: 4,
    errors: () => FAULTS.map((it) => it.cause),
    start(node) {
      network.startWith(
        node,
        { env: { NODE_OPTIONS: `--import=${BREAK_API}` } },
        "--index-enabled",
        `${node === 0}`,
      );
      return network.healthy(node);
    },
    async injectFaults(load) {
      await network.until("a payment", () => load.final.length > 0);
      const before = await viewChanges();
      for (const [at, { signal }] of FAULTS.entries()) {
        // A direct `terminate` and unlimited heap growth both skip the wait for a loading index thread.
        const height = await network.heightOf(0);
        const hasIndexed = async () => (await network.metric(0, /index_lag_blocks/)) < height;
        await network.until("the index thread", hasIndexed);
        for (const node of validators) network.signal(node, signal);
        for (const node of validators) {
          const restarts = () => network.metric(node, /service_restarts_total.*"api"/);
          await network.until(`the failure on node ${node}`, async () => (await restarts()) === at + 1);
          await network.until(`the API of node ${node}`, async () => (await network.heightOf(node)) > 0);
          await network.pay(node);
        }
      }
      // Only reported, because a busy host can cause a view change too.
      await annotate(
        `View changes by node: ${before} before the faults, and ${await viewChanges()} after them.`,
      );
    },
  });
  for (const node of validators) expect(network.historyOf(node).match(/"started"/g)).toHaveLength(1);

  const output: string[] = [];
  const write = (text: string): void => void output.push(text);
  await runNode(["doctor", "--home", network.homeOf(0)], {
    env: {},
    out: write,
    err: write,
    onSignal: () => undefined,
  });
  expect(output.join("")).toContain("The api thread has failed 2 times");
});
