/** Y-1, M-2: invalid variants of a snapshot offer. Each breaks as few checks as possible, so that none hides another. */
import {
  Committee,
  type FinalityCertificate,
  finalVoteDigest,
  type Manifest,
  type Message,
  type MessageOf,
  manifestDigest,
  SET_CHANGES_PER_MESSAGE,
  type SetChange,
  validatorsHash,
} from "@touchmark/consensus";
import { Epoch, Height, Nanos } from "@touchmark/core";
import type { AdversaryContext } from "../world/adversary.ts";

type Offer = MessageOf<"snapshot">;
type Variants<Value> = Generator<readonly [description: string, value: Value]>;

function* manifests({ key }: AdversaryContext, it: Manifest): Variants<Manifest> {
  yield ["other validators", { ...it, validators: [key] }];
  yield ["another epoch end", { ...it, epochEnd: Height.of(it.epochEnd + 1) }];
  yield ["another version", { ...it, settings: { ...it.settings, version: it.settings.version + 1 } }];
  yield ["another block limit", { ...it, settings: { ...it.settings, blockBytesMax: 1 } }];
  yield ["another horizon", { ...it, horizon: Nanos.of(it.horizon + 1n) }];
  yield ["an invented joiner", { ...it, joiners: [{ from: it.height, keys: [key] }] }];
  yield ["dead lanes", { ...it, lanes: it.lanes.map((lane) => ({ ...lane, dead: true })) }];
  if (it.remembered.length > 0) yield ["no replay protection", { ...it, remembered: [] }];
}

/** The certificate as it would be if the adversary were the only validator. */
function signedAlone({ chain, key, signer }: AdversaryContext, it: FinalityCertificate): FinalityCertificate {
  const signature = signer.sign(finalVoteDigest(chain, it));
  return {
    ...it,
    signers: new Committee(it.epoch, [key]).indexes.map((validator) => ({ validator, signature })),
  };
}

function* certificates(context: AdversaryContext, it: FinalityCertificate): Variants<FinalityCertificate> {
  const { signers } = it;
  const altered = { ...it, stateRoot: it.blockHash };
  const signature = context.signer.sign(finalVoteDigest(context.chain, altered));
  if (signers.length > 1) {
    yield ["too few signers", { ...it, signers: signers.slice(1) }];
    yield ["a repeated signer", { ...it, signers: [...signers.slice(0, 1), ...signers.slice(0, -1)] }];
  }
  yield ["another state root", altered];
  yield ["signatures of another key", { ...altered, signers: signers.map((by) => ({ ...by, signature })) }];
}

function* chains(context: AdversaryContext, changes: readonly SetChange[]): Variants<readonly SetChange[]> {
  const last = changes.at(-1);
  if (last === undefined) return;
  yield ["no first set change", changes.slice(1)];
  yield ["no last set change", changes.slice(0, -1)];
  yield ["a repeated set change", Array.from({ length: SET_CHANGES_PER_MESSAGE }, () => last)];
  if (changes.length > 1) yield ["set changes in reverse", changes.toReversed()];
  yield ["an uncertified next set", changes.with(-1, { ...last, validators: [context.key] })];
  for (const [description, finality] of certificates(context, last.finality)) {
    yield [`${description} in a set change`, changes.with(-1, { ...last, finality })];
  }
}

/** Snapshots that only the adversary signs, after a change that supposedly made it the only validator. */
function* takeovers(context: AdversaryContext, offer: Offer): Variants<Offer> {
  const { chain, key } = context;
  const validators = [key];
  const end = offer.changes[0]?.finality ?? offer.finality;
  const epoch = Epoch.of(end.epoch + 1);
  const manifest = { ...offer.manifest, epoch, validators };
  const finality = signedAlone(context, {
    ...offer.finality,
    epoch,
    validatorsSince: offer.knownEpoch,
    liveHash: manifestDigest(chain, manifest),
  });

  const named = { ...end, nextValidatorsHash: validatorsHash(chain, end.epoch, validators) };
  const after = (...ends: readonly FinalityCertificate[]): Offer => ({
    ...offer,
    manifest,
    finality,
    changes: ends.map((it) => ({ finality: it, validators })),
  });

  yield ["no set change", after()];
  yield ["a real certificate", after(end)];
  yield ["an altered certificate", after(named)];
  yield ["its own certificate", after(signedAlone(context, named))];
}

/** `stale` is an earlier offer, whose signers may have retired since. */
export function* forgeriesOf(context: AdversaryContext, offer: Offer, stale: Offer): Variants<Message> {
  const { knownEpoch, finality } = offer;
  for (const [description, manifest] of manifests(context, offer.manifest)) {
    yield [`a manifest with ${description}`, { ...offer, manifest }];
    const liveHash = manifestDigest(context.chain, manifest);
    yield [`a certificate for ${description}`, { ...offer, manifest, finality: { ...finality, liveHash } }];
  }
  for (const [description, forged] of certificates(context, finality)) {
    yield [`a snapshot with ${description}`, { ...offer, finality: forged }];
  }
  for (const [description, changes] of chains(context, offer.changes)) {
    yield [`a snapshot with ${description}`, { ...offer, changes }];
    if (changes.length > 0) yield [`a page with ${description}`, { kind: "setChanges", knownEpoch, changes }];
  }
  for (const [description, forged] of takeovers(context, offer)) {
    yield [`a takeover with ${description}`, forged];
  }

  if (stale.finality === finality) return;
  yield ["the certificate of another snapshot", { ...offer, finality: stale.finality }];
  yield ["a snapshot of an earlier set", { ...stale, knownEpoch, changes: offer.changes }];
}
