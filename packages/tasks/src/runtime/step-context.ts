/** The part of `TaskClient` that previews, approvals and the explanations of refusals use. */

import type { Api } from "@touchmark/client";
import type { LightClient, LightCrypto } from "@touchmark/client/light";
import type { Id, Nanos } from "@touchmark/core";
import type { Entity, Keyspace, ParameterName, ParameterValue } from "@touchmark/state";
import type { Summary } from "./summary.ts";

export interface Progress {
  /** The current activity, for example "Uploading hub.stl". */
  readonly message: string;
  readonly done?: number;
  readonly total?: number;
}

/** `TaskClient` and `TaskClientOptions` document the members. */
export interface StepContext {
  readonly api: Api;
  readonly light: LightClient;
  readonly signal: AbortSignal;
  readonly options: {
    readonly crypto?: LightCrypto | undefined;
    readonly for?: Id<"acct"> | undefined;
    readonly preview?: boolean | undefined;
    readonly onWarning?: ((message: string) => void) | undefined;
  };

  publicKey(): Promise<Uint8Array>;
  me(): Promise<Id<"acct">>;
  holderOf(key: Uint8Array): Promise<Id<"acct"> | undefined>;

  get<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined>;
  require<K, V>(entity: Entity<K, V>, key: K): Promise<V>;
  parameter<Name extends ParameterName>(name: Name): Promise<ParameterValue<Name>>;
  money(minorUnits: number, currency: string): Promise<string>;

  now(): Nanos;
  sleep(ms: number): Promise<void>;
  checkAborted(): void;

  confirm(summary: Summary): Promise<void>;
  progress(progress: Progress): void;
  warn(message: string): void;
}
