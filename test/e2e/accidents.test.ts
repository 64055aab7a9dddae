import { chmodSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NODES, PARTIES, Story } from "./story.ts";

/** The tests go on with what those before them have left. */
let story: Story;

beforeAll(async () => {
  story = await Story.begin();
  await story.mint();
});

afterAll(() => Story.endAll());

/** The one that has the accident. */
const VICTIM = NODES - 1;

/** No file can grow beyond so many KiB: to whoever writes, the disk is full. */
const FULL_DISK = ["bash", "-c", 'ulimit -f 128; exec "$0" "$@"'];

/** What may write anywhere is told nothing by a folder's mode. */
const BOUND_BY_MODES =
  process.getuid?.() === 0 ? ["setpriv", "--bounding-set", "-dac_override,-dac_read_search"] : [];

/** The machine's wall clock is set back by an hour at SIGUSR2, or from the start on. */
function clockBack(fromStart: boolean): Readonly<Record<string, string>> {
  const code = [
    'import { isMainThread } from "node:worker_threads";',
    `const now = Date.now; let back = ${fromStart ? 3_600_000 : 0};`,
    "Date.now = () => now() - back;",
    'if (isMainThread) process.on("SIGUSR2", () => { back = 3_600_000; });',
  ];
  return { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(code.join("\n"))}` };
}

async function payAll(count: number, node: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    expect(await story.endAnywhere(story.payment(i % PARTIES, (i + 1) % PARTIES, 1), node)).toBe("ok");
  }
}

test("N-13, N-32 a full disk stops the node with its message, and nothing that was acknowledged is missing", async () => {
  const { network } = story;
  await network.kill(VICTIM, "SIGTERM");
  network.startIn(VICTIM, { by: FULL_DISK });
  const ended = network.ended(VICTIM);
  let isOver = false;
  void ended.then(() => {
    isOver = true;
  });
  await network.healthy(VICTIM);
  while (!isOver) await Promise.all([1, 2, 3, 4, 5, 6, 7, 8].map(() => payAll(4, VICTIM)));
  expect(await ended).toBe(4);
  expect(network.outputOf(VICTIM)).toMatch(/STORE_IO: .*can't be read or written/);
  network.start(VICTIM);
  await network.healthy(VICTIM);
  await payAll(1, VICTIM);
  await story.expectOneChain();
});

test("N-13 data that can't be written is named, and the node goes on once it can", async () => {
  const { network } = story;
  await network.kill(VICTIM, "SIGTERM");
  for (const directory of ["wal", "chain"]) {
    const path = join(network.homeOf(VICTIM), "data", directory);
    chmodSync(path, 0o500);
    network.startIn(VICTIM, { by: BOUND_BY_MODES });
    expect(await network.ended(VICTIM)).toBe(4);
    expect(network.outputOf(VICTIM)).toMatch(new RegExp(`STORE_IO: .*${path}`));
    chmodSync(path, 0o700);
  }
  network.startIn(VICTIM, { by: BOUND_BY_MODES });
  await network.healthy(VICTIM);
  await payAll(1, VICTIM);
  await story.expectOneChain();
});

test("N-20, S-7 a clock that is set back by an hour is told and not followed, and after a restart the others lead it", async () => {
  const { network } = story;
  await network.kill(VICTIM, "SIGTERM");
  network.startIn(VICTIM, { env: clockBack(false) });
  await network.healthy(VICTIM);
  network.signal(VICTIM, "SIGUSR2");
  await story.until("the clock's alarm", () =>
    Promise.resolve(network.outputOf(VICTIM).includes("the machine's clock was set")),
  );
  expect(await story.end(story.payment(0, 1, 1), VICTIM)).toBe("ok");
  await network.kill(VICTIM);
  network.startIn(VICTIM, { env: clockBack(true) });
  await network.healthy(VICTIM);
  await payAll(4, 0);
  await story.expectOneChain();
});
