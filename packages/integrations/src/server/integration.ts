/** The interface between the server and its features. */
import type { Parameters } from "@touchmark/api";
import type { ConfigSection } from "@touchmark/client";
import type { WebApp } from "@touchmark/client/native";
import type { Id, Schema } from "@touchmark/core";
import type { TaskClient, TaskClientOptions } from "@touchmark/tasks";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { ApiKey, ApiKeys } from "./api-keys.ts";
import type { Database } from "./database.ts";
import type { EventLog } from "./event-log.ts";
import type { ServerSettings } from "./settings.ts";
import type { SharedDatabase } from "./shared-database.ts";

export interface Call {
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
  /** The decoded value of a `:name` in the path. */
  param(name: string): string;
  readonly query: URLSearchParams;
  /** The raw body, of any content type. */
  readonly body: Uint8Array;
  /** The address at which this caller reaches the server, for links in the response. */
  readonly baseUrl: string;
  /** The organisation's client if the route needs an API key. Otherwise it is anonymous. */
  readonly client: TaskClient;
  /** Stops counting an anonymous request whose caller has been identified, because a whole office can share one address. */
  liftLimits(): void;
}

/** The schema of a JSON body, or the media type of any other body. */
export type Content = Schema<unknown> | string;

/** A route's entry in `/openapi.json`. Pass the schemas that the handler uses, so that the two cannot differ. */
export interface RouteDescription {
  readonly summary?: string;
  readonly query?: Parameters;
  readonly request?: Schema<unknown> | undefined;
  /** The value that the request signs and encodes in its field `body`. */
  readonly signed?: Schema<unknown> | undefined;
  /** The possible bodies, by status. Problem details are implied for errors. */
  readonly responses: Readonly<Record<string, readonly Content[]>>;
}

interface RouteBase {
  /** A GET route also serves HEAD. */
  readonly method: "GET" | "POST" | "DELETE" | "OPTIONS";
  /** In Fastify's syntax, such as `/webhooks/:id`. */
  readonly path: string;
  /** A string names the other OpenAPI document that has the route. */
  readonly description: RouteDescription | "/v1/openapi.json" | "GS1 EPCIS";
  /** The default is `private`. The public port serves only public routes, and the private port serves all. */
  readonly listener?: "public" | "private";
  /** The default is 64 KiB. */
  readonly bodyBytesMax?: number;
  /** Each request holds a whole file in memory, so an API key can have only a few open. */
  readonly holdsFile?: boolean;
  /** The problem `type` of errors that have none, such as a missing API key. */
  readonly problemType?: (status: number) => string;
}

export interface ScopedAccess {
  readonly scope: string;
  /** Other scopes that also give access. */
  readonly alternatives?: readonly string[];
}

/** A handler returns the response body. An object is sent as JSON. It throws `HttpError` for a bad request. */
export type Route = RouteBase &
  (
    | {
        readonly access: "anonymous";
        /** Lets pages of any origin call the route. Its responses are not cached. */
        readonly cors?: true;
        handle(call: Call): unknown;
      }
    | { readonly access: ScopedAccess; handle(call: Call, caller: ApiKey): unknown }
  );

export interface Logger {
  info(message: string): void;
  warn(message: string): void;
}

export interface ServerContext {
  readonly settings: ServerSettings;
  readonly shared: SharedDatabase;
  readonly keys: ApiKeys;
  /** Only the primary replica has the data of `db` and `events`. */
  readonly db: Database;
  readonly events: EventLog;
  readonly log: Logger;
  readonly organisation: Id<"acct">;
  /** Reads and signs as the organisation. Its tasks resume after a crash. */
  readonly client: TaskClient;
  /** Like `client`, with options such as an idempotency key or a timeout. */
  clientWith(options: Partial<TaskClientOptions>): TaskClient;
  route(route: Route): void;
  /** The routes that all features have added so far. */
  readonly routes: readonly Route[];
  host(app: WebApp): void;
  /** The address of a page in this server's web app or, without one, in the node's. */
  pageUrl(path: string): string;
  /** Releases a resource after the listeners and the background tasks have stopped. */
  onStop(release: () => void): void;
  /** Runs a task until the signal is aborted. A task that throws is logged, shown by `/health` and restarted. */
  background(name: string, task: (signal: AbortSignal) => Promise<void>): void;
}

export interface Integration {
  /** The key of its section in the configuration file. */
  readonly name: string;
  /** The API key scopes that it defines, each with a description. */
  readonly scopes: Readonly<Record<string, string>>;
  /** The feature keeps all its data in `shared`, so secondary replicas run it too. */
  readonly isReplicated?: true;
  /** Reads the section, which may be empty, without side effects. Returns the function that starts the feature. */
  configure(config: ConfigSection, settings: ServerSettings): (server: ServerContext) => void | Promise<void>;
}
