import { expect, test } from "vitest";
import { Confirmations } from "../src/runtime/confirmations.ts";

/** The operations are numbers, and completing adds them as a summary. */
function start(show: (summary: string) => void = () => undefined) {
  const shown: string[] = [];
  const confirmations = new Confirmations<string, number>({
    show: (summary) => {
      show(summary);
      shown.push(summary);
      return Promise.resolve();
    },
    complete: async (waiting, ops) => [...waiting, `operations ${ops}`],
  });
  return { confirmations, shown };
}

test("a step's summary is shown after its preparation, and not at all if that fails", async () => {
  const { confirmations, shown } = start();
  const refused = confirmations.after(async () => {
    await confirmations.ask("refused");
    throw new Error("refused");
  });
  await expect(refused).rejects.toThrow("refused");
  await confirmations.after(async () => {
    await confirmations.ask("pay");
    expect(shown).toEqual([]);
    return { ops: 1 };
  });
  expect(shown).toEqual(["pay", "operations 1"]);
});

test("a summary outside a step, or during two steps, is shown at once", async () => {
  const { confirmations, shown } = start();
  await confirmations.ask("outside");
  await confirmations.after(() =>
    confirmations.after(async () => {
      await confirmations.ask("inside");
      expect(shown).toEqual(["outside", "inside"]);
      return { ops: 1 };
    }),
  );
});

test("a step that plans its operations before an upload is completed only once", async () => {
  const { confirmations, shown } = start();
  await confirmations.after(async () => {
    await confirmations.flush(1);
    return { ops: 2 };
  });
  expect(shown).toEqual(["operations 1"]);
});

test("a cancellation fails its step, even if another caller has shown the summary and ignored the error", async () => {
  const { confirmations } = start(() => {
    throw new Error("cancelled");
  });
  const step = confirmations.after(async () => {
    await confirmations.ask("pay");
    await confirmations.flush().catch(() => undefined);
    return { ops: 1 };
  });
  await expect(step).rejects.toThrow("cancelled");
});
