import { expect } from "vitest";
import type { Shell } from "./shell.ts";

/** The address in the shipped nginx file. */
export const SERVER_URL = "https://id.example.com";
const PRIVATE_URL = "http://127.0.0.1:7801";
/** An EPCIS query runs in a worker process, which the sandbox must allow. */
const PRIVATE_PATHS = ["/epcis/events", "/openapi.json"];
const DISGUISED_PATHS = ["//openapi.json", "/health/../openapi.json", "/%6fpenapi.json"];

interface Callers {
  /** Reaches the server's private port on loopback. */
  readonly inside: Shell;
  /** Reaches only the proxy. */
  readonly outside: Shell;
  /** The output of `integrations key create`, for the scope epcis:read. */
  readonly apiKey: string;
  /** The address of the server's host or pod, at which `outside` must not reach the private port. */
  readonly address: string;
}

export async function expectOnlyPublicRoutes({ inside, outside, apiKey, address }: Callers): Promise<void> {
  const signedIn = `-H "Authorization: Bearer ${/tmi_\S+/.exec(apiKey)?.[0]}"`;
  for (const path of PRIVATE_PATHS) {
    expect(await inside.statusOf(`${signedIn} ${PRIVATE_URL}${path}`), path).toBe(200);
    expect(await outside.statusOf(`${signedIn} ${SERVER_URL}${path}`), path).toBe(404);
  }
  for (const path of DISGUISED_PATHS) {
    expect(await outside.statusOf(`${signedIn} ${SERVER_URL}${path}`), path).toBeOneOf([400, 404]);
  }

  const { stderr } = await outside.attempt(`curl --silent --show-error http://${address}:7801/health`);
  expect(stderr).toContain("Failed to connect");
}
