/** N-157, N-163: the nodes of other organisations that confirm validator sets and old state roots. */

import type { Digest, Height } from "@touchmark/core";
import { ApiError, ClientError } from "./errors.ts";
import type { LightSource } from "./set-changes.ts";
import type { Witnesses } from "./trust-point.ts";

/** A witness's unsigned statement about one of its blocks. */
export interface BlockReport {
  readonly height: Height;
  readonly stateRoot: Digest;
  readonly isFinal: boolean;
}

export interface WitnessSource extends LightSource {
  /** Returns up to `count` blocks, from `highest` downwards. A witness without this method confirms no file. */
  blocks?(highest: Height, count: number): Promise<readonly BlockReport[]>;
}

/** One address for each host and port, so that another spelling of an address does not count twice. */
export function distinctWitnesses({ urls }: Witnesses): readonly string[] {
  const hosts = urls.map(hostOf);
  return urls.filter((url, index) => hosts.indexOf(hostOf(url)) === index);
}

function hostOf(url: string): string {
  const host = URL.canParse(url) ? new URL(url).host : "";
  return host === "" ? url : host;
}

/** Whether a request failed or its response was rejected, as opposed to an internal error. */
export function isNodeFailure(error: unknown): error is ClientError | ApiError {
  return error instanceof ClientError || error instanceof ApiError;
}
