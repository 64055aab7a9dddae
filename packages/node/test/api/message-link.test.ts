import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { MessageLink } from "../../src/api/message-link.ts";

test("N-70 a client has its answer while what another brought in the same turn still waits", async () => {
  const ids: number[] = [];
  const link = new MessageLink({
    post: (message) => message.kind === "request" && ids.push(message.request.id),
    timeoutMs: 60_000,
  });
  const [slow, quick] = [link.submit([Uint8Array.of(1)]), link.submit([Uint8Array.of(2)])];
  link.answered(must(ids[1], "a second request"), [{ status: "refused", code: "NO_TRANSACTION" }]);
  expect(await quick).toMatchObject([{ status: "refused" }]);
  link.answered(must(ids[0], "a request"), [{ status: "busy" }]);
  expect(await slow).toEqual([{ status: "busy" }]);
});
