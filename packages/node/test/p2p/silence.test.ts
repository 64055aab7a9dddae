import { expect, test, vi } from "vitest";
import { SilenceDetector } from "../../src/p2p/silence.ts";

function quietConnection() {
  const pong = Promise.withResolvers<void>();
  const ping = vi.fn(() => pong.promise);
  const connection = new EventTarget();
  const detector = new SilenceDetector({ ping }, connection);

  const check = (times: number, isNeeded: boolean) => {
    for (let i = 0; i < times; i++) detector.check(isNeeded);
  };
  return { ping, pong, detector, check, receive: () => connection.dispatchEvent(new Event("message")) };
}

test("N-620 a peer that is not needed is pinged only after a keep-alive interval without data", () => {
  const { ping, detector, check } = quietConnection();

  check(8, false);
  expect(ping).not.toHaveBeenCalled();

  check(4, false);
  expect(ping).toHaveBeenCalledOnce();
  expect(detector.isSilent).toBe(true);
});

test("N-620 a needed peer that keeps sending is not pinged", () => {
  const { ping, check, receive } = quietConnection();

  for (let i = 0; i < 20; i++) {
    receive();
    check(1, true);
  }

  expect(ping).not.toHaveBeenCalled();
});

test("N-620 a peer that was quiet while it was not needed has three checks to respond", () => {
  const { ping, detector, check } = quietConnection();
  check(6, false);

  check(1, true);
  expect(ping).toHaveBeenCalledOnce();

  check(2, false);
  expect(detector.isSilent).toBe(false);
  check(1, true);
  expect(detector.isSilent).toBe(true);
});

test("N-620 any data that arrives in time counts as a response to the ping", () => {
  const { detector, check, receive } = quietConnection();
  check(4, true);

  receive();
  check(4, true);

  expect(detector.isSilent).toBe(false);
});

test("N-620 a silent connection works again only once the ping has its response", async () => {
  const { pong, detector, check, receive } = quietConnection();
  check(5, true);

  receive();
  expect(detector.isSilent).toBe(true);

  pong.resolve();
  await pong.promise;
  expect(detector.isSilent).toBe(false);
});

test("N-620 attack: a peer that sends data but never responds has one pending ping, and can become silent", () => {
  const { ping, detector, check, receive } = quietConnection();

  for (let i = 0; i < 5; i++) {
    check(2, true);
    receive();
  }
  expect(ping).toHaveBeenCalledOnce();

  check(5, true);
  expect(detector.isSilent).toBe(true);
});

test("N-620 a peer that has responded is pinged again", async () => {
  const { ping, pong, check } = quietConnection();
  check(2, true);
  pong.resolve();
  await pong.promise;

  check(1, true);

  expect(ping).toHaveBeenCalledTimes(2);
});
