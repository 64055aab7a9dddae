import { once } from "node:events";
import type { Server } from "node:net";
import { hasCode } from "@touchmark/client/native";
import { DevnetError } from "./errors.ts";

export async function listenOnLoopback(server: Server, port: number): Promise<void> {
  await once(server.listen(port, "127.0.0.1"), "listening").catch((error: unknown) => {
    const reason = hasCode(error, "EADDRINUSE") ? "another devnet or program uses it" : `${error}`;
    const advice = "Free the port, or create a separate devnet with --home DIRECTORY --port-base PORT.";
    throw new DevnetError("DEVNET_PORT", `cannot listen on port ${port}: ${reason}`, advice, error);
  });
}
