/** The devnet's private channel. Its directory has the same layout as a devnet's. */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { genesisParameter, InputError } from "@touchmark/client";
import {
  CHANNEL_FILE,
  channelsDirectory,
  DEVNET_FILE,
  type NodeHost,
  nativeSignerOf,
  readKeyFile,
  saveChannel,
} from "@touchmark/client/native";
import { DAY, Duration, type Id } from "@touchmark/core";
import {
  chainSpace,
  channelJoinDigest,
  channels,
  participants,
  type Role,
  SINGLETON_KEY,
} from "@touchmark/state";
import { type ChannelGenesis, channelGenesisOf } from "@touchmark/tasks/channels";
import { Actors } from "./actors.ts";
import { relay } from "./channel-relayer.ts";
import type { Profile } from "./companies.ts";
import {
  apiUrl,
  CHANNEL_NAME,
  CURRENCY,
  CURRENCY_DECIMALS,
  channelPortBase,
  createChain,
  type Devnet,
  existingDevnet,
  nodeInitialiser,
  requireFreePorts,
} from "./devnet-home.ts";
import { readDomains } from "./enabled-domains.ts";
import { NodeProcesses } from "./node-processes.ts";
import { devnetParameters } from "./open-devnet.ts";
import { PARTICIPANTS } from "./participants.ts";

/** Each member operates a validator, and can arbitrate an order between the other two. None is a registrar. */
const MEMBERS: Readonly<Record<string, readonly Role[]>> = {
  mia: ["maker", "designer", "arbiter"],
  max: ["maker", "arbiter"],
  sue: ["supplier", "arbiter"],
};
/** Participants that the members have admitted. They run no node, and cannot deposit. */
const GUESTS = ["bureau", "certifier", "auditor", "ivo", "sealer"];

interface DevnetChannelOptions {
  /** The number of members that a new channel gets. The default is all three. */
  readonly size?: number;
  /** Whether a relayer runs while the nodes do. The default is true. */
  readonly relays?: boolean;
}

/** A participant has the same name and country in the channel as on the main chain. */
async function registeredProfile(main: Actors, key: string): Promise<Profile> {
  const client = await main.as(key);
  const { name = key, country } = await client.require(participants, main.account(key));
  return { name, country };
}

/**
 * Runs the channel's nodes and its relayer. Concurrent calls of `start` share one attempt, and the channel can
 * start again after `stop`.
 */
export class DevnetChannel {
  private readonly host: NodeHost;
  private readonly main: Actors;
  private readonly directory: string;
  private readonly members: readonly string[];
  private readonly relays: boolean;
  private readonly failure = new AbortController();
  private stopping = new AbortController();
  private relaying: Promise<void> | undefined;
  private nodes: NodeProcesses | undefined;
  private started: Promise<Actors> | undefined;

  constructor(host: NodeHost, main: Actors, { size, relays = true }: DevnetChannelOptions = {}) {
    this.relays = relays;
    this.host = host;
    this.main = main;
    this.directory = join(channelsDirectory(main.devnet.directory), CHANNEL_NAME);
    this.members = Object.keys(MEMBERS).slice(0, size);
  }

  /** Aborted with the error if a node or the relayer stops unexpectedly. */
  get failed(): AbortSignal {
    return this.failure.signal;
  }

  get exists(): boolean {
    return existsSync(join(this.directory, DEVNET_FILE));
  }

  /** Creates the channel if necessary, and starts its nodes. Returns the participants' clients in the channel. */
  start(): Promise<Actors> {
    this.started ??= this.open();
    return this.started;
  }

  async stop(): Promise<void> {
    const { nodes } = this;
    this.nodes = undefined;
    this.started = undefined;
    this.stopping.abort();
    this.stopping = new AbortController();
    await this.relaying;
    await nodes?.stop();
  }

  /** The id of a channel that exists. */
  get id(): Id<"chan"> {
    return this.genesis().id;
  }

  /** Clients in a channel that exists. Unlike `start`, this starts no node. */
  actors(): Actors {
    return new Actors(existingDevnet(this.directory), this.main.signal);
  }

  private async open(): Promise<Actors> {
    const { host, main } = this;
    const signal = AbortSignal.any([main.signal, this.failed, this.stopping.signal]);
    const devnet = this.exists ? existingDevnet(this.directory) : await this.create();
    await requireFreePorts(devnet, []);
    const credentials = { signer: await main.signer("mia") };

    // If `stop` has run in the meantime, nothing would stop these nodes.
    signal.throwIfAborted();
    const nodes = new NodeProcesses(host, devnet, { main: main.devnet, credentials });
    this.nodes = nodes;
    nodes.failed.addEventListener("abort", () => this.failure.abort(nodes.failed.reason));
    await Promise.all([nodes.waitUntilHealthy(signal), this.register(devnet)]);

    const urls = devnet.keys.map((_, index) => apiUrl(devnet, index));
    saveChannel(this.directory, urls, this.genesis().json);
    const actors = new Actors(devnet, signal);
    if (this.relays) {
      this.relaying = relay(new Actors(main.devnet, signal), actors, this.id).catch((error: unknown) => {
        if (!signal.aborted) this.failure.abort(error);
      });
    }
    return actors;
  }

  private async create(): Promise<Devnet> {
    const { main, members, directory } = this;
    if (existsSync(join(this.directory, CHANNEL_FILE))) {
      throw new InputError(
        `the devnet already has another channel named ${CHANNEL_NAME}`,
        "Use a new --home.",
      );
    }

    const client = await main.as("mia");
    const chain = await client.get(chainSpace, SINGLETON_KEY);
    if (chain === undefined) throw client.light.unproven("the state has no chain record");
    const people = await Promise.all(
      [...members, ...GUESTS].map(async (name) => ({
        name,
        profile: await registeredProfile(main, name),
        roles: MEMBERS[name] ?? PARTICIPANTS[name]?.roles ?? [],
        secret: await main.secret(name),
      })),
    );

    // An interrupted attempt has registered nothing, so its files are of no use.
    rmSync(directory, { recursive: true, force: true });
    const plan = {
      directory,
      portBase: channelPortBase(main.devnet),
      access: "members",
      operators: members,
    } as const;
    return await createChain(
      nodeInitialiser(this.host),
      { ...plan, people },
      {
        name: CHANNEL_NAME,
        domains: await readDomains(main),
        currencies: [],
        parameters: [...devnetParameters(), genesisParameter("fundBps", "0", true)],
        channel: {
          main: {
            name: chain.name,
            genesis: chain.genesis,
            epoch: main.trusted.epoch,
            validators: main.trusted.validators,
          },
          arbiter: main.account("arbiter"),
          anchorTimeout: Duration.of(DAY),
          currencies: [{ code: CURRENCY, decimals: CURRENCY_DECIMALS }],
          members: people.slice(0, members.length).map(({ name, secret }) => ({
            key: nativeSignerOf(secret).publicKey,
            account: main.account(name),
          })),
          modules: [],
        },
      },
    );
  }

  /** Registers the channel on the main chain, unless every member has joined already. */
  private async register({ validators }: Devnet): Promise<void> {
    const { main, id } = this;
    const mia = await main.as("mia");
    const record = await mia.get(channels, id);
    if (record !== undefined && record.status !== "PROPOSED") return;

    const registrant = await main.once("mia", CHANNEL_NAME);
    await registrant.submit("channel.register", id, () => ({
      kind: "channel.register",
      registration: this.genesis().registration,
    }));

    const joins = Object.keys(MEMBERS)
      .slice(0, validators)
      .map(async (name, index) => {
        const path = join(this.directory, "validators", `${index}.json`);
        const key = nativeSignerOf(await readKeyFile(path, () => Promise.resolve("")));
        const client = await main.once(name, `channel-join-${name}`);
        const proof = key.sign(channelJoinDigest(client.light.chain, id, main.account(name)));
        await client.submit("channel.join", id, () => ({
          kind: "channel.join",
          channel: id,
          validator: key.publicKey,
          proof,
        }));
      });
    await Promise.all(joins);
  }

  private genesis(): ChannelGenesis {
    const genesis = channelGenesisOf(JSON.parse(readFileSync(join(this.directory, "genesis.json"), "utf8")));
    if (genesis !== undefined) return genesis;
    throw new InputError(
      `the genesis in ${this.directory} is corrupt`,
      "Delete the devnet, or use a new --home.",
    );
  }
}
