import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { Amount, bytesToHex, idToText } from "@touchmark/core";
import { type Actors, accountId } from "./actors.ts";
import type { DevnetChannel } from "./channel.ts";
import { apiUrl, mailViewerUrl, serviceUrl } from "./devnet-home.ts";
import { giveMoney } from "./faucet.ts";
import { listenOnLoopback } from "./listen.ts";
import { emailedCode } from "./mail.ts";
import { listedParticipants } from "./participants.ts";
import type { DevnetServers } from "./servers.ts";
import { EQUIPMENT_ROUTES } from "./service-equipment.ts";

/** 1,000 EUR. */
const GIFT = Amount.of(100_000);
const LOOPBACK_ORIGIN = /^http:\/\/(?:127\.0\.0\.1|localhost):\d+$/;

/** Returns the JSON of the response. */
type Handler = (actors: Actors, query: URLSearchParams) => Promise<unknown>;

const ROUTES: Readonly<Record<string, Handler>> = {
  ...EQUIPMENT_ROUTES,
  "GET /participants": (actors) =>
    Promise.all(
      listedParticipants(actors.devnet.validators).map(async (participant) => ({
        ...participant,
        seed: bytesToHex((await actors.secret(participant.name)).bytes),
      })),
    ),
  "GET /emailed-code": async (actors, query) => ({
    code: await emailedCode(actors, query.get("email") ?? ""),
    mailbox: mailViewerUrl(actors.devnet),
  }),
  "POST /fund": async (actors, query) => {
    await giveMoney(actors, [accountId(query.get("account") ?? "")], GIFT);
    return {};
  },
};

/**
 * Gives the web app a devnet's test keys and test money. It runs in the devnet command, so that a node
 * has no code that serves keys. A second devnet command also calls it, to run a demo on this network.
 */
export class DevnetService {
  /** True once the setup and the first demos have finished. */
  isReady = false;
  private readonly routes: Readonly<Record<string, Handler>>;
  private readonly actors: Actors;
  private readonly channel: DevnetChannel;
  private channelActors: Actors | undefined;
  private readonly url: URL;
  private readonly server: Server;

  constructor(actors: Actors, channel: DevnetChannel, servers: DevnetServers) {
    this.routes = {
      ...ROUTES,
      "GET /status": () => Promise.resolve({ chainId: actors.devnet.chainId, isReady: this.isReady }),
      "GET /channels": () => Promise.resolve(this.listChannels()),
      "POST /channel/start": () => channel.start().then(() => ({})),
      "POST /servers/start": () => servers.start().then(() => ({})),
    };
    this.actors = actors;
    this.channel = channel;
    this.url = new URL(serviceUrl(actors.devnet));
    this.server = createServer((request, response) => void this.respond(request, response));
  }

  listen(): Promise<void> {
    return listenOnLoopback(this.server, Number(this.url.port));
  }

  close(): void {
    this.server.close().closeAllConnections();
  }

  private inChannel(): Actors {
    this.channelActors ??= this.channel.actors();
    return this.channelActors;
  }

  /** The main chain does not know the address of the channel's node. */
  private listChannels() {
    const { channel } = this;
    return channel.exists
      ? [{ id: idToText("chan", channel.id), url: apiUrl(this.inChannel().devnet, 0) }]
      : [];
  }

  private async respond({ method, url = "", headers }: IncomingMessage, response: ServerResponse) {
    const send = (status: number, json: unknown): void => {
      response.writeHead(status, { "content-type": "application/json", "cache-control": "no-store" });
      response.end(JSON.stringify(json));
    };
    // Every website can send requests to a loopback port, directly or by DNS rebinding.
    const { origin = "", host } = headers;
    if (host !== this.url.host || !LOOPBACK_ORIGIN.test(origin)) {
      return send(403, { error: "Only pages on this computer may use the devnet service." });
    }
    response.setHeader("access-control-allow-origin", origin);
    try {
      const { pathname, searchParams } = new URL(url, this.url);
      const handler = this.routes[`${method} ${pathname}`];
      if (handler === undefined) return send(404, { error: "The devnet service has no such route." });
      const actors = searchParams.get("chain") === "channel" ? this.inChannel() : this.actors;
      send(200, await handler(actors, searchParams));
    } catch (error) {
      send(400, { error: error instanceof Error ? error.message : String(error) });
    }
  }
}
