import { createServer, type Server } from "node:net";

/** Stays below the ephemeral port range (32,768 and up on Linux), where any port may be in use. */
const LOWEST = 12_000;
const HIGHEST = 32_000;
/** Enough for ten nodes. */
const RANGE_SIZE = 100;

function listenOn(port: number): Promise<Server | undefined> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}

/** The port of a server that is listening. */
export function listeningPort(server: Server): number {
  const address = server.address();
  if (address === null || typeof address === "string")
    throw new Error("the server does not listen on a port");
  return address.port;
}

async function isFree(port: number): Promise<boolean> {
  const server = await listenOn(port);
  if (server === undefined) return false;
  await new Promise((resolve) => server.close(resolve));
  return true;
}

const claims: Server[] = [];

/** A range stays unavailable for as long as a process listens on any of its ports. */
export function releasePorts(): void {
  for (const claim of claims.splice(0)) claim.close();
}

async function claimRange(base: number): Promise<boolean> {
  const claim = await listenOn(base);
  if (claim === undefined) return false;
  claim.unref();
  const others = Array.from({ length: RANGE_SIZE - 1 }, (_, i) => isFree(base + 1 + i));
  const isClaimed = (await Promise.all(others)).every(Boolean);
  if (isClaimed) claims.push(claim);
  else claim.close();
  return isClaimed;
}

/**
 * Reserves at least `count` free ports and returns the first, for use as `--port-base`. The reservation is a listener on
 * every hundredth port, which nodes do not use. It lasts until the test file or the thread ends.
 */
export async function claimPorts(count = RANGE_SIZE): Promise<number> {
  let first = LOWEST;
  for (let base = LOWEST; base < HIGHEST; base += RANGE_SIZE) {
    if (!(await claimRange(base))) first = base + RANGE_SIZE;
    else if (base + RANGE_SIZE - first >= count) return first;
  }
  throw new Error(`no range of ${count} free ports between ${LOWEST} and ${HIGHEST}`);
}
