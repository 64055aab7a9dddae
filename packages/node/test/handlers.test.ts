import { expect, test } from "vitest";
import { handlersOf } from "../src/app/protocol.ts";
import { SUBMIT_REQUEST } from "../src/mempool/forwarder.ts";
import { keyOf } from "./p2p/nodes.ts";

test("N-56, N-67 a node without a seat is blamed for nothing where it asks a validator that isn't ready, or has left", async () => {
  const faults: string[] = [];
  for (const [isAtWork, hasLane] of [
    [false, true],
    [true, false],
  ] as const) {
    const handlers = handlersOf(
      {
        loop: { isAtWork, book: { hasLane }, receive: () => undefined },
        ingress: {
          receiveBundle: () => true,
          answer: () => undefined,
          submit: () => Promise.resolve({ status: "busy" }),
        },
        pace: { took: () => undefined },
      },
      { serve: () => Promise.reject(new Error("no state")) },
      { refused: () => undefined, fault: (_, fault) => faults.push(fault) },
      () => undefined,
    );
    await expect(handlers.request(keyOf(1), SUBMIT_REQUEST, new Uint8Array())).rejects.toThrow("no lane");
    expect(faults).toEqual([]);
    await expect(handlers.request(keyOf(1), "nonsense", new Uint8Array())).rejects.toThrow("no such request");
    expect(faults.splice(0)).toEqual(["MALFORMED"]);
  }
});
