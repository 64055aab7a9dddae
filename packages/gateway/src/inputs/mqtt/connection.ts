/** One connection to a broker. A message is acknowledged only after it is on disk. */
import { InputError } from "@touchmark/client";
import { Nanos } from "@touchmark/core";
import { connect, type IConnackPacket, type IPublishPacket, type MqttClient } from "mqtt";
import { errorText } from "../../machine-data/error-text.ts";
import type { InputContext, Item } from "../../machine-data/input.ts";
import { now } from "../../machine-data/time.ts";
import { itemsOf } from "./payload.ts";
import {
  hasMessage,
  IN_FLIGHT_MAX,
  messageKey,
  NEW_SESSION,
  parseSession,
  positionOf,
  type Session,
  withMessage,
} from "./session.ts";
import { type MqttSettings, matchesTopic } from "./settings.ts";

const KEEP_ALIVE_SECONDS = 30;
const NEVER_EXPIRES = 0xffff_ffff;
const PROTOCOL_LEVELS = { "5": 5, "3.1.1": 4 } as const;
const CONNECTION_ADVICE =
  "Check that the broker is running, and check the input's credentials and TLS files.";

function openClient({ url, clientId, protocol, credentials, tls }: MqttSettings): MqttClient {
  const properties = { sessionExpiryInterval: NEVER_EXPIRES, receiveMaximum: IN_FLIGHT_MAX };
  return connect(url, {
    ...credentials,
    ...tls,
    ...(protocol === "5" && { properties }),
    clientId,
    protocolVersion: PROTOCOL_LEVELS[protocol],
    clean: false,
    keepalive: KEEP_ALIVE_SECONDS,
    // The gateway reconnects by itself, with the last committed position.
    reconnectPeriod: 0,
    resubscribe: false,
  });
}

export class Connection {
  private readonly settings: MqttSettings;
  private readonly context: InputContext;
  private session: Session;
  /** The commits so far, in order. After a failure every later one fails too, so nothing more is acknowledged. */
  private commits: Promise<void> = Promise.resolve();
  private lastReceivedAt = 0n;
  private hasWarnedOfQos = false;

  constructor(settings: MqttSettings, context: InputContext) {
    this.settings = settings;
    this.context = context;
    this.session = parseSession(context.position);
  }

  /** Resolves when the gateway stops, and throws when the connection ends. */
  async run(): Promise<void> {
    const { signal } = this.context;
    const { url } = this.settings;
    const client = openClient(this.settings);
    let stop: () => void = () => undefined;
    try {
      await new Promise<void>((resolve, reject) => {
        stop = () => resolve();
        signal.addEventListener("abort", stop);
        client.handleMessage = (packet, acknowledge) => {
          this.receive(packet).then(() => acknowledge(), reject);
        };
        // `connect` may be emitted after the first messages, which must not be compared with a lost session's.
        client.on("packetreceive", (packet) => {
          if (packet.cmd === "connack") this.checkSession(packet).catch(reject);
        });
        client.on("connect", () => this.subscribe(client).catch(reject));
        client.on("error", (error) =>
          reject(new InputError(`cannot use ${url}: ${errorText(error)}`, CONNECTION_ADVICE)),
        );
        client.on("close", () => reject(new Error(`the connection to ${url} was closed`)));
      });
    } finally {
      signal.removeEventListener("abort", stop);
      client.handleMessage = () => undefined;
      client.end(true);
      await this.commits.catch(() => undefined);
    }
  }

  private commit(items: readonly Item[], session: Session): Promise<void> {
    this.session = session;
    this.commits = this.commits.then(() => this.context.commit({ items, position: positionOf(session) }));
    return this.commits;
  }

  private async checkSession({ sessionPresent, reasonCode, returnCode }: IConnackPacket): Promise<void> {
    const isRefused = (reasonCode ?? returnCode ?? 0) !== 0;
    if (isRefused || sessionPresent || this.session.topics.length === 0) return;
    const reason = "the MQTT broker has lost the gateway's session and any messages that it held";
    await this.commit([{ kind: "gap", time: now(), reason }], NEW_SESSION);
  }

  /** Subscribes only to new topics, because a broker repeats its retained messages for each subscription. */
  private async subscribe(client: MqttClient): Promise<void> {
    const topics = this.settings.subscriptions.map((it) => it.topic);
    const removed = this.session.topics.filter((it) => !topics.includes(it));
    const added = topics.filter((it) => !this.session.topics.includes(it));
    if (removed.length > 0) await client.unsubscribeAsync(removed);
    for (const topic of added) {
      const [grant] = await client.subscribeAsync(topic, { qos: 1 }).catch(() => []);
      if (grant?.qos !== 1) {
        throw new InputError(
          `the broker did not grant a subscription to ${topic} with QoS 1`,
          "Check the broker's access rules for this user.",
        );
      }
    }
    await this.commit([], { ...this.session, topics });
    this.context.log.info(`subscribed to ${topics.join(", ")}`);
  }

  private async receive({ topic, payload: data, qos, dup, messageId = 0 }: IPublishPacket): Promise<void> {
    const payload = Buffer.from(data);
    const key = messageKey(messageId, topic, payload);
    if (dup && hasMessage(this.session, key)) return await this.commits;

    if (qos === 0 && !this.hasWarnedOfQos) {
      this.context.log.warn(
        `${topic} is published with QoS 0, so its messages are lost while the gateway is away`,
      );
    }
    this.hasWarnedOfQos ||= qos === 0;

    const subscription = this.settings.subscriptions.find((it) => matchesTopic(it.topic, topic));
    const items: readonly Item[] =
      subscription === undefined
        ? [{ kind: "malformed", reason: `${topic}: the topic is not in the configuration`, data: payload }]
        : itemsOf(subscription, { topic, payload, receivedAt: this.nextReceiveTime() });
    await this.commit(items, qos === 0 ? this.session : withMessage(this.session, key));
  }

  /** Strictly increases, because events are identified by their time. */
  private nextReceiveTime(): Nanos {
    const time = now();
    this.lastReceivedAt = time > this.lastReceivedAt ? time : this.lastReceivedAt + 1n;
    return Nanos.of(this.lastReceivedAt);
  }
}
