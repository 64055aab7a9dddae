import { MODEL_BYTES_MAX } from "@touchmark/client/files";
import { toId } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { offlineClient } from "../../../../test/support/offline-client.ts";
import { downloadModel } from "../../src/shared/pricing/price-check.ts";

test("attack: a buyer's file that is too large to measure is not downloaded", async () => {
  const client = offlineClient();
  vi.spyOn(client, "require").mockResolvedValue({ status: "LIVE", size: 2 * MODEL_BYTES_MAX });
  await expect(downloadModel(client, toId("file", new Uint8Array(20)))).rejects.toThrow(
    "too large to measure",
  );
});
