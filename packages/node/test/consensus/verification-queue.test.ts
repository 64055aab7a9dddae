import { message } from "@touchmark/consensus";
import { expect, test } from "vitest";
import {
  GUARANTEED_BYTES,
  PENDING_BYTES_MAX,
  TOTAL_BYTES_MAX,
  VerificationQueue,
} from "../../src/consensus/verification-queue.ts";
import { keyOf } from "../p2p/nodes.ts";

test("N-623 a peer's pending bytes are limited, but its first message can have the largest size", () => {
  const queue = new VerificationQueue();
  const [peer, other] = [keyOf(1), keyOf(2)];

  expect(queue.reserve(peer, message.maxBytes)).toBe(true);
  expect(queue.reserve(peer, 1)).toBe(false);
  expect(queue.reserve(other, 1)).toBe(true);

  queue.release(peer, message.maxBytes);
  expect(queue.reserve(peer, message.maxBytes)).toBe(true);
});

test("N-623 many peers cannot exceed the total together, or block another peer's small messages", () => {
  const queue = new VerificationQueue();
  const flooders = Array.from({ length: 20 }, (_, i) => keyOf(i + 1));
  const honest = keyOf(flooders.length + 1);

  const accepted = flooders.filter((it) => queue.reserve(it, PENDING_BYTES_MAX));
  expect(accepted.length * PENDING_BYTES_MAX).toBe(TOTAL_BYTES_MAX);
  expect(queue.reserve(honest, GUARANTEED_BYTES)).toBe(true);
  expect(queue.reserve(honest, 1)).toBe(false);

  for (const peer of accepted) queue.release(peer, PENDING_BYTES_MAX);
  expect(queue.reserve(honest, PENDING_BYTES_MAX)).toBe(true);
});
