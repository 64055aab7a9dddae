/** Serves the credentials and nameplates of the organisation's own units, and its DID document. */
import { JSON_TYPE } from "@touchmark/api";
import { exportPassport, NodePassportSource } from "@touchmark/client/light";
import { equalBytes, type Id, idFromText, idToText, isRejection } from "@touchmark/core";
import {
  CREDENTIAL_MEDIA_TYPE,
  didDocument,
  didOfUrl,
  issueCredential,
  type Link,
  nameplateEnvironment,
  readProvenPassport,
} from "@touchmark/standards";
import { designVersions, publicUnits } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import pLimit from "p-limit";
import { HttpError } from "../server/http-error.ts";
import type { Call, ServerContext } from "../server/integration.ts";
import type { PassportsConfig } from "./config.ts";
import { addPublicRoute } from "./public-route.ts";

/** An export needs dozens of proofs. The limits keep the node and the server's public routes free for scans. */
const EXPORTS_RUNNING_MAX = 2;
const EXPORTS_WAITING_MAX = 16;

function notFound(detail: string): HttpError {
  return new HttpError(404, "NOT_FOUND", detail);
}

function unitOf({ param }: Call): Id<"unit"> {
  const unit = idFromText("unit", param("unit"));
  if (isRejection(unit)) throw new HttpError(400, "ID_INVALID", "The path must have a full unit id.");
  return unit;
}

const DID_MEDIA_TYPE = "application/did+json";
const CREDENTIAL = { summary: "UNTP Digital Product Passport", responses: { 200: [CREDENTIAL_MEDIA_TYPE] } };
const NAMEPLATE = {
  summary: "Asset Administration Shell digital nameplate",
  responses: { 200: [JSON_TYPE] },
};
const DID = { summary: "The key that signs passports", responses: { 200: [DID_MEDIA_TYPE] } };

export class PassportDocuments {
  private readonly server: ServerContext;
  private readonly config: PassportsConfig;
  private readonly limit = pLimit(EXPORTS_RUNNING_MAX);

  constructor(server: ServerContext, config: PassportsConfig) {
    this.server = server;
    this.config = config;
  }

  async addRoutes(): Promise<void> {
    const { server, config } = this;
    addPublicRoute(server, "/passports/:unit/untp", CREDENTIAL, (call) => this.credential(call));
    addPublicRoute(server, "/passports/:unit/aas", NAMEPLATE, (call) => this.nameplate(call));
    // Another DID has its document on another web site.
    if (config.did !== didOfUrl(server.settings.publicUrl)) return;
    const document = await didDocument(config.did, await server.client.publicKey());
    addPublicRoute(server, "/.well-known/did.json", DID, ({ reply }) => {
      reply.type(DID_MEDIA_TYPE);
      return document;
    });
  }

  /** The links to the documents that this server provides for a unit. */
  async linksOf(client: TaskClient, unit: Id<"unit">): Promise<readonly Link[]> {
    const role = await this.roleFor(client, unit);
    const url = `${this.server.settings.publicUrl}/passports/${idToText("unit", unit)}`;
    const credential = {
      linkType: "dpp",
      href: `${url}/untp`,
      title: CREDENTIAL.summary,
      mediaType: CREDENTIAL_MEDIA_TYPE,
    };
    const nameplate = {
      linkType: "masterData",
      href: `${url}/aas`,
      title: NAMEPLATE.summary,
      mediaType: JSON_TYPE,
    };
    if (role === undefined) return [];
    return role === "maker" && this.config.address !== undefined ? [credential, nameplate] : [credential];
  }

  private async roleFor(client: TaskClient, id: Id<"unit">): Promise<"maker" | "designer" | undefined> {
    const { organisation } = this.server;
    const unit = await client.get(publicUnits, id);
    if (unit === undefined) return undefined;
    if (equalBytes(unit.maker, organisation)) return "maker";
    const version = await client.get(designVersions, unit.version);
    return version?.confirmedAuthors.some((it) => equalBytes(it, organisation)) ? "designer" : undefined;
  }

  private async credential(call: Call): Promise<string> {
    const { client, reply } = call;
    const unit = unitOf(call);
    if ((await this.roleFor(client, unit)) === undefined) {
      throw notFound("This server issues passports only for units that its organisation made or designed.");
    }

    const { trusted, crypto } = client.options;
    const { publicUrl, endorsement } = this.server.settings;
    const issuer = { did: this.config.did, baseUrl: publicUrl, endorsement };
    const { jwt } = await this.queue(async () => {
      const proof = await exportPassport(client.api, trusted, { unit }, crypto);
      return await issueCredential({ proof, trusted, crypto, ...issuer }, await this.server.client.signer());
    });

    reply.type(CREDENTIAL_MEDIA_TYPE);
    return jwt;
  }

  private async nameplate(call: Call) {
    const { client } = call;
    const { address } = this.config;
    const unit = unitOf(call);
    if (address === undefined) {
      throw notFound("This server has no nameplates. Its operator must set passports.address.");
    }
    // The configured address is the organisation's, so it would be wrong for any other maker.
    if ((await this.roleFor(client, unit)) !== "maker") {
      throw notFound("This server has nameplates only for units that its organisation made.");
    }
    const source = new NodePassportSource(client.api, client.light);
    const passport = await this.queue(() => readProvenPassport(source, unit));
    return nameplateEnvironment(passport, { address, baseUrl: this.server.settings.publicUrl });
  }

  private queue<T>(run: () => Promise<T>): Promise<T> {
    if (this.limit.pendingCount >= EXPORTS_WAITING_MAX) {
      throw new HttpError(503, "BUSY", "The server is exporting too many passports. Try again later.");
    }
    return this.limit(run);
  }
}
