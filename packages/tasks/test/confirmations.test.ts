import { expect, test, vi } from "vitest";
import { Confirmations } from "../src/runtime/confirmations.ts";

const agree = () => vi.fn(() => Promise.resolve());

test("a step's question is asked after its preparation, and not at all if that fails", async () => {
  const [confirmations, question] = [new Confirmations(), agree()];
  const refused = confirmations.after(async () => {
    await confirmations.ask(question);
    throw new Error("refused");
  });
  await expect(refused).rejects.toThrow("refused");
  await confirmations.after(async () => {
    await confirmations.ask(question);
    expect(question).not.toHaveBeenCalled();
  });
  expect(question).toHaveBeenCalledOnce();
});

test("a question outside a step, or during two steps, is asked at once", async () => {
  const [confirmations, question] = [new Confirmations(), agree()];
  await confirmations.ask(question);
  await confirmations.after(() =>
    confirmations.after(async () => {
      await confirmations.ask(question);
      expect(question).toHaveBeenCalledTimes(2);
    }),
  );
});

test("a cancellation fails its step, even if another caller has asked the question and ignored the error", async () => {
  const confirmations = new Confirmations();
  const step = confirmations.after(async () => {
    await confirmations.ask(() => Promise.reject(new Error("cancelled")));
    await confirmations.flush().catch(() => undefined);
  });
  await expect(step).rejects.toThrow("cancelled");
});
