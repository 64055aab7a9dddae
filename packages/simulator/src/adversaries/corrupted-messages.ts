import {
  batchDigest,
  type Chain,
  complaintDigest,
  customDigest,
  type Effect,
  type Message,
  messageDigest,
  message as messageSchema,
  pongDigest,
  viewChangeDigest,
} from "@touchmark/consensus";
import { type Digest, fromJson, isRejection, type Json, type Prng, toJson } from "@touchmark/core";
import { type Adversary, type AdversaryContext, isOutgoing, toEach } from "../world/adversary.ts";

/** The nth message of a kind is corrupted this many times divided by n, so that rare kinds get most attempts. */
const ATTEMPTS_PER_KIND = 6;
const REMEMBERED_PER_KIND = 16;
const UNSIGNED_SHARE = 0.15;
const RECOVERY_SHARE = 0.15;

/** A value inside a message, with a function that returns the message with another value in its place. */
interface Field {
  readonly name: string;
  readonly value: Json;
  readonly replace: (value: Json) => Json;
}

function isList(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}

function fieldsOf({ name, value, replace }: Field): readonly Field[] {
  if (typeof value !== "object" || value === null) return [];
  const children = isList(value)
    ? value.map(
        (it, i): Field => ({ name: `${name}[]`, value: it, replace: (by) => replace(value.with(i, by)) }),
      )
    : Object.entries(value).map(
        ([key, it]): Field => ({ name: key, value: it, replace: (by) => replace({ ...value, [key]: by }) }),
      );
  return children.flatMap((it) => [it, ...fieldsOf(it)]);
}

function allFieldsOf(json: Json): readonly Field[] {
  return fieldsOf({ name: "", value: json, replace: (it) => it }).filter((it) => it.name !== "kind");
}

function changedList(prng: Prng, list: readonly Json[]): Json {
  const at = prng.below(Math.max(1, list.length));
  const repeated = list[at - 1] ?? list.at(-1) ?? null;
  return prng.pick([
    list.toSpliced(at, 1),
    list.toSpliced(at, 1, repeated),
    list.toReversed(),
    list.slice(0, 1),
    [],
  ]);
}

export function digestToSign(chain: Chain, message: Message): Digest | undefined {
  switch (message.kind) {
    case "preprepare":
    case "prepare":
    case "commit":
    case "final":
    case "viewChange":
    case "newView":
      return messageDigest(chain, message);
    case "complaint":
      return complaintDigest(chain, message.epoch, message.view);
    case "pong":
      return pongDigest(chain, message);
    default:
      return undefined;
  }
}

/**
 * Changes one field of a message that it has sent or received, signs the result and sends it. It also replays
 * old messages. It knows nothing about the meaning of a field, so it tries inputs that no author of an attack
 * thought of.
 */
class Corrupter {
  private readonly context: AdversaryContext;
  private readonly counts = new Map<string, number>();
  private readonly remembered = new Map<string, readonly Message[]>();

  constructor(context: AdversaryContext) {
    this.context = context;
  }

  attack(message: Message): readonly Effect[] {
    const { prng } = this.context;
    const kind = message.kind === "custom" ? message.name : message.kind;
    const count = (this.counts.get(kind) ?? 0) + 1;
    this.counts.set(kind, count);
    const effects: Effect[] = [];
    for (let share = ATTEMPTS_PER_KIND / count; prng.chance(share); share--) {
      const kept = [message, ...(this.remembered.get(message.kind) ?? [])].slice(0, REMEMBERED_PER_KIND);
      if (kept[1] !== message) this.remembered.set(message.kind, kept);
      const corrupted = prng.chance(0.1) ? this.anyRemembered() : this.corrupt(message);
      if (corrupted === undefined) continue;
      const peers = this.context.peers();
      this.context.reportAttack(`sent a corrupted or old ${corrupted.kind}`);
      effects.push(...toEach(prng.shuffle(peers).slice(0, prng.between(1, peers.length)), corrupted));
    }
    return effects;
  }

  private anyRemembered(kind?: string): Message {
    const { prng } = this.context;
    return prng.pick(this.remembered.get(kind ?? "") ?? prng.pick([...this.remembered.values()]));
  }

  /** Returns undefined if the wire format cannot express the result. */
  private corrupt(message: Message): Message | undefined {
    const { prng } = this.context;
    // K-2: no running validator sends this field, so it cannot be copied from another message.
    if (message.kind === "preprepare" && prng.chance(RECOVERY_SHARE)) {
      const changes = [{ previous: this.context.key, next: undefined }];
      const recovery = { statements: message.cut.parent, changes };
      return this.signed({ ...message, cut: { ...message.cut, recovery } });
    }
    const fields = allFieldsOf(toJson(messageSchema, message));
    // Choosing the name first gives a single field the same chance as one that a long list repeats.
    const field = prng.pick(prng.pick([...Map.groupBy(fields, (it) => it.name).values()]));
    const corrupted = fromJson(messageSchema, field.replace(this.otherValue(field, message.kind)));
    if (isRejection(corrupted)) return undefined;
    return prng.chance(UNSIGNED_SHARE) ? corrupted : this.signed(corrupted);
  }

  private otherValue({ name, value }: Field, kind: string): Json {
    const { prng } = this.context;
    if (typeof value === "number") return value + prng.pick([-1, -1, 1, 1, 1, 2, 4]);
    if (isList(value) && prng.chance(0.7)) return changedList(prng, value);
    const donor = toJson(messageSchema, this.anyRemembered(prng.chance(0.5) ? kind : undefined));
    const others = allFieldsOf(donor).filter((it) => it.name === name && it.value !== value);
    if (others.length > 0 && prng.chance(0.8)) return prng.pick(others).value;
    // Bytes and large numbers are strings of digits.
    return typeof value === "string" ? value.slice(0, -1) + (value.endsWith("1") ? "2" : "1") : null;
  }

  private signed(message: Message): Message {
    const { chain, signer, key } = this.context;
    if (message.kind === "batch") {
      return {
        ...message,
        batch: { ...message.batch, signature: signer.sign(batchDigest(chain, message.batch)) },
      };
    }
    const own = this.context.committee().indexOf(key);
    if (message.kind === "custom" && own !== undefined) {
      return {
        ...message,
        signers: [{ validator: own, signature: signer.sign(customDigest(chain, message)) }],
      };
    }
    const body =
      message.kind === "newView"
        ? {
            ...message,
            viewChanges: message.viewChanges.map((it) =>
              it.validator === own ? { ...it, signature: signer.sign(viewChangeDigest(chain, it)) } : it,
            ),
          }
        : message;
    const digest = digestToSign(chain, body);
    if (digest === undefined || !("signature" in body)) return body;
    const signature = signer.sign(digest);
    // Most messages are claimed as its own, because they are rejected in the name of another validator.
    const isClaimed = "validator" in body && own !== undefined && !this.context.prng.chance(UNSIGNED_SHARE);
    return isClaimed ? { ...body, validator: own, signature } : { ...body, signature };
  }
}

export function createCorruptedMessages(context: AdversaryContext): Adversary {
  const corrupter = new Corrupter(context);
  return {
    intercept(input, effects) {
      const received = input.kind === "message" && input.from !== context.key ? [input.message] : [];
      const sent = effects.flatMap((it) => (isOutgoing(it) ? it.message : []));
      // The corrupted copies go first, because a replica keeps the first message of a kind from each validator.
      return [...[...received, ...sent].flatMap((it) => corrupter.attack(it)), ...effects];
    },
  };
}
